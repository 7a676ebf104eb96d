package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.rules.Blocker;
import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.PartitionRefs;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * Replicas became ready, or are ready no longer. A partition that nobody leads is granted at once, a move goes on, and a leader
 * that is not ready hands over. What names no replica of the broker is passed over: the broker has not yet seen what changed. So is
 * all of it while the broker is fenced; it reports again when it is unfenced. A durable replica becomes ready only if it was prepared
 * at the current leader epoch, and a ready replica runs that it could copy from. True if something changed.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param ready replicas that became ready
 * @param unready replicas that are ready no longer
 */
public record ReportReady(int id, long epoch, List<PartitionRefs> ready, List<PartitionRefs> unready)
        implements Command<Boolean> {
    public ReportReady {
        ready = List.copyOf(ready);
        unready = List.copyOf(unready);
    }

    /** After a large creation there are as many as replicas; what becomes unready may be led by this broker. */
    @Override
    public boolean canWait() {
        return unready.isEmpty();
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        Broker broker = KnownBrokers.current(image, id, epoch);
        if (!broker.isLive()) {
            return Decision.nothing(false);
        }
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        int[] count = {0, 0};
        boolean allLost = forEach(unready, transitions, (state, preparedAt) -> {
            count[1] += mayLeave(transitions, state) && transitions.lostCopies().unready(state, id) ? 1 : 0;
        });
        boolean done = allLost
                && forEach(current(image), transitions, (state, preparedAt) -> {
                    // A process without the application prepares nothing.
                    boolean handles = transitions.brokers().handlers().handles(broker, state.resource());
                    count[0] += handles && gain(transitions, state, preparedAt) ? 1 : 0;
                });
        if (transitions.isEmpty()) {
            return Decision.nothing(false);
        }
        String sentence = Sentences.join(head(count[0], count[1]), transitions.summary());
        // A lost replica is a fault, not a step of an operation.
        Cause cause = count[1] > 0
                ? Decision.cause(CauseKind.READY_CHANGE, Decision.actor(id), sentence)
                : transitions.attribution().cause(CauseKind.READY_CHANGE, Decision.actor(id), sentence);
        return new Decision<>(cause, transitions.records(), offset -> true)
                .withRest(!done, allLost ? new ReportReady(id, epoch, ready, List.of()) : this);
    }

    /** A leader keeps retrying until the backoff allows another one, unless it can hand its data over to a complete replica. */
    private boolean mayLeave(PartitionTransitions transitions, PartitionState state) {
        if (state.leader() != id) {
            return state.isReady(id);
        }
        if (!state.resource().isDurable()) {
            return transitions.elections().mayRetryElsewhere(state);
        }
        return Integer.bitCount(state.readyMask() | state.eligibleMask()) > 1
                || transitions.evidence().recentFailures().leadFailures(state).isDue();
    }

    /** The ready reports without those of durable replicas that may have been removed and added again while the report waited. */
    private List<PartitionRefs> current(MetadataImage image) {
        long validFrom = image.work(id).reportsValidFrom();
        return ready.stream()
                .filter(ref -> !ref.hasAppliedOffset()
                        || ref.getAppliedOffset() >= validFrom
                        || image.resource(ref.getResourceId())
                                .filter(Resource::isDurable)
                                .isEmpty())
                .toList();
    }

    private String head(int gained, int lost) {
        if (gained == 0) {
            return Sentences.count(lost, "replica") + " of broker " + id + " became unready";
        }
        return Sentences.count(gained, "replica") + " of broker " + id + " became ready"
                + (lost == 0 ? "" : ", " + lost + " became unready");
    }

    /**
     * Passes each partition with the leader epoch at which it was prepared; a report without one counts as current.
     * False if the decision is full before all is done.
     */
    static boolean forEach(
            List<PartitionRefs> refs, PartitionTransitions transitions, ObjLongConsumer<PartitionState> action) {
        for (PartitionRefs ref : refs) {
            Resource resource =
                    transitions.image().resource(ref.getResourceId()).orElse(null);
            for (int i = 0; resource != null && i < ref.getPartitionsCount(); i++) {
                int p = ref.getPartitions(i);
                if (transitions.isFull()) {
                    return false;
                }
                if (p >= 0 && p < resource.partitions()) {
                    PartitionState state = transitions.now(resource.slotOf(p));
                    action.accept(state, i < ref.getLeaderEpochsCount() ? ref.getLeaderEpochs(i) : state.leaderEpoch());
                }
            }
        }
        return true;
    }

    private boolean gain(PartitionTransitions transitions, PartitionState state, long preparedAt) {
        if (!state.hasReplica(id) || state.isReady(id) || !isCaughtUp(transitions.image(), state, preparedAt)) {
            return false;
        }
        PartitionState now = state.edit().ready(id, true).build();
        if (now.leader() != NONE || now.isHandingOver() || !transitions.grants().grantLeaderless(now, false)) {
            transitions.moves().settle(now);
        }
        return true;
    }

    private static boolean isCaughtUp(MetadataImage image, PartitionState state, long preparedAt) {
        if (state.resource().isReplicated() && state.leaderEpoch() > 0) {
            return false; // only its leader knows
        }
        return !state.resource().isDurable()
                || (preparedAt == state.leaderEpoch() && Blocker.of(image, state) == Blocker.NONE);
    }
}
