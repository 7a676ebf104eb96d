package io.muster.controller.decide.handover;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.error.ErrorCode;
import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AdmittedReplica;
import io.muster.rpc.v1.EvictedReplica;
import io.muster.rpc.v1.ReadyChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader of replicated partitions admits followers to their ready sets, and evicts others (invariant 20). Each change stands for itself:
 * it is applied whole and gives its partition a new version, or it is refused and changes nothing. The reply has the refusals.
 *
 * @param id the leader's broker
 * @param epoch its broker epoch
 * @param changes at most one of each partition is applied
 */
public record ChangeReadySets(int id, long epoch, List<ReadyChange> changes)
        implements Command<List<ChangeReadySets.Refusal>> {
    /**
     * A change that was not applied.
     *
     * @param code STALE_EPOCH if it was overtaken, which the leader learns from its image; any other code shows a defect of the sender
     * @param why a clause
     */
    public record Refusal(long resourceId, int partition, ErrorCode code, String why) {}

    public ChangeReadySets {
        changes = List.copyOf(changes);
    }

    @Override
    public Decision<List<Refusal>> decide(MetadataImage image, DecisionContext context) {
        KnownBrokers.current(image, id, epoch);
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        ReadyChangeSummary summary = new ReadyChangeSummary(id);
        List<Refusal> refusals = new ArrayList<>();
        int done = 0;
        for (; done < changes.size() && !transitions.isFull(); done++) {
            ReadyChange change = changes.get(done);
            PartitionState state = transitions.partition(change.getResourceId(), change.getPartition());
            Refusal refusal =
                    state == null ? stale(change, "the partition does not exist") : check(image, state, change);
            if (refusal != null) {
                refusals.add(refusal);
            } else if (state != null) {
                transitions.moves().settle(applied(state, change));
                summary.add(state, change);
            }
        }
        if (transitions.isEmpty()) {
            return Decision.nothing(refusals);
        }
        String sentence = Sentences.join(summary.toString(), transitions.summary());
        // An eviction is a fault, not a step of an operation.
        Cause cause = changes.stream().anyMatch(change -> change.getEvictedCount() > 0)
                ? Decision.cause(CauseKind.READY_CHANGE, Decision.actor(id), sentence)
                : transitions.attribution().cause(CauseKind.READY_CHANGE, Decision.actor(id), sentence);
        return new Decision<>(cause, transitions.records(), offset -> refusals)
                .withRest(done < changes.size(), new ChangeReadySets(id, epoch, changes.subList(done, changes.size())));
    }

    private @Nullable Refusal check(MetadataImage image, PartitionState state, ReadyChange change) {
        if (!state.resource().isReplicated()) {
            return refused(change, ErrorCode.FAILED_PRECONDITION, "its resource is not replicated");
        }
        if (state.leader() != id || state.leaderEpoch() != change.getLeaderEpoch()) {
            return stale(change, "the sender does not lead it at that leader epoch");
        }
        if (change.getVersion() < 0 || change.getVersion() != state.version()) {
            return stale(change, "the partition version does not match");
        }
        int named = 1 << state.indexOf(id);
        for (EvictedReplica follower : change.getEvictedList()) {
            named = name(named, state, follower.getBrokerId());
        }
        for (AdmittedReplica follower : change.getAdmittedList()) {
            named = name(named, state, follower.getBrokerId());
        }
        if (Integer.bitCount(named) != 1 + change.getEvictedCount() + change.getAdmittedCount()) {
            return refused(
                    change,
                    ErrorCode.INVALID_ARGUMENT,
                    "it names the leader, a broker without a replica, or one broker twice");
        }
        for (AdmittedReplica follower : change.getAdmittedList()) {
            if (image.broker(follower.getBrokerId())
                    .filter(broker -> broker.isUnfenced() && broker.epoch() == follower.getBrokerEpoch())
                    .isEmpty()) {
                return stale(change, "the follower is fenced or has restarted");
            }
        }
        return null;
    }

    private static int name(int mask, PartitionState state, int broker) {
        return state.hasReplica(broker) ? mask | 1 << state.indexOf(broker) : mask;
    }

    private static PartitionState applied(PartitionState state, ReadyChange change) {
        PartitionEdit edit = state.edit().nextVersion();
        change.getAdmittedList().forEach(follower -> edit.ready(follower.getBrokerId(), true));
        change.getEvictedList().forEach(follower -> edit.ready(follower.getBrokerId(), false));
        return edit.build();
    }

    private static Refusal stale(ReadyChange change, String why) {
        return refused(change, ErrorCode.STALE_EPOCH, why);
    }

    private static Refusal refused(ReadyChange change, ErrorCode code, String why) {
        return new Refusal(change.getResourceId(), change.getPartition(), code, why);
    }
}
