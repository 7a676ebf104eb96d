package io.muster.controller.decide.need;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Owners;
import io.muster.controller.decide.need.Need.Purpose;
import io.muster.controller.decide.need.Need.Wait;
import io.muster.controller.placement.rules.Answer;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.Neighbours;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplacementDelay;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a partition needs. A method returns null if it needs nothing of that kind, or has a move or a hand-over in progress. Evenness
 * is no need of one partition: {@code ClusterPlan} proposes it. Not thread-safe; lives for one decision or query.
 */
public final class Needs {
    private final MetadataImage image;
    private final DecisionContext context;
    private final BrokerIndex brokers;
    private final Neighbours neighbours;
    private @Nullable Map<Integer, Wait> immovable;

    public Needs(DecisionContext context, BrokerIndex brokers, Neighbours neighbours) {
        this.image = neighbours.image();
        this.context = context;
        this.brokers = brokers;
        this.neighbours = neighbours;
    }

    /** The most urgent change of the replicas that can proceed, or else the most urgent one that waits. */
    public @Nullable Need first(PartitionState state) {
        List<Need> all = Stream.of(Purpose.values())
                .flatMap(purpose -> all(purpose, state))
                .toList();
        return all.stream().filter(Need::canProceed).findFirst().orElse(all.isEmpty() ? null : all.get(0));
    }

    /** The alternatives for one purpose. A partition has one move at a time, and some of them may have no destination. */
    public Stream<Need> all(Purpose purpose, PartitionState state) {
        Stream<@Nullable Need> moves = Arrays.stream(state.replicas()).mapToObj(id -> of(purpose, state, id));
        return Stream.concat(moves, Stream.of(of(purpose, state))).filter(Objects::nonNull);
    }

    /** A change of the replicas that has no single source. */
    public @Nullable Need of(Purpose purpose, PartitionState state) {
        int missing = state.resource().replicationFactor() - state.replicaCount();
        return !isAtRest(state)
                ? null
                : switch (purpose) {
                    case REPAIR -> missing <= 0 ? null : need(purpose, state, NONE, NONE, Wait.NOTHING);
                    case SURPLUS -> missing >= 0 ? null : surplus(state);
                    case COLOCATION -> colocation(state);
                    case EVACUATE, POLICY, PIN, PREFERRED_LEADER -> null;
                };
    }

    /** A move of the replica on broker {@code source}. */
    public @Nullable Need of(Purpose purpose, PartitionState state, int source) {
        if (!isAtRest(state) || !state.hasReplica(source)) {
            return null;
        }
        return switch (purpose) {
            case REPAIR -> repair(state, source);
            case EVACUATE -> evacuation(state, source);
            case POLICY -> policy(state, source);
            case PIN -> pin(state, source);
            case SURPLUS, COLOCATION, PREFERRED_LEADER -> null;
        };
    }

    private static boolean isAtRest(PartitionState state) {
        return !state.isMoving() && !state.isHandingOver();
    }

    private Need need(Purpose purpose, PartitionState state, int source, int destination, Wait own) {
        boolean isPlanned = purpose == Purpose.PIN || (destination == NONE && purpose != Purpose.SURPLUS);
        Wait wait = own;
        if (Blocker.blocksMoves(image, state) || brokers.hasLeaderWithoutData(state)) {
            wait = Wait.NO_SOURCE;
        } else if (purpose.waitsForHold() && context.hold().isActive()) {
            wait = Wait.FENCING_HOLD;
        } else if (own == Wait.NOTHING && purpose.waitsForPause() && isBalancePaused()) {
            wait = Wait.BALANCE_PAUSE;
        } else if (own == Wait.NOTHING && isPlanned && neighbours.anchor(state) == null) {
            wait = planWait(state);
        }
        return new Need(purpose, source, destination, wait);
    }

    private Wait planWait(PartitionState state) {
        // The partition's own copy of its resource does not follow a resize.
        if (!image.resource(state.resource().id())
                .map(resource -> resource.isComplete() || image.isDeletionWaiting(resource))
                .orElse(false)) {
            return Wait.RESIZE;
        }
        return state.replicaCount() > state.resource().replicationFactor() ? Wait.CONFIRMATION : Wait.NOTHING;
    }

    public boolean isBalancePaused() {
        return context.clockMs() < image.balancePausedUntilMs();
    }

    private @Nullable Need repair(PartitionState state, int id) {
        if (Blocker.runs(image, id)) {
            boolean hasFailed = brokers.isLost(state, id) && !state.isReady(id) && state.leader() != NONE;
            return hasFailed ? need(Purpose.REPAIR, state, id, NONE, Wait.NOTHING) : null;
        }
        Wait wait = state.dependsOn(id) ? Wait.NO_SOURCE : Wait.NOTHING;
        if (wait == Wait.NOTHING && !brokers.isLost(state, id)) {
            if (successor(state, id) != NONE) {
                return null;
            }
            boolean isDeferred = ReplacementDelay.isReplacementDeferred(image, brokers.broker(brokers.indexOf(id)));
            wait = isDeferred ? Wait.OPERATION : Wait.REPLACEMENT_DELAY;
        }
        return need(Purpose.REPAIR, state, id, NONE, wait);
    }

    private Need surplus(PartitionState state) {
        // A broker keeps the data of a replica that is removed in the batch of the first grant after a restore.
        boolean isRestored = Generation.isUnconfirmed(image.partitionAt(state.slot()), image.nextOffset());
        Wait wait = isRestored || Blocker.keepsReplicas(state) ? Wait.NO_SOURCE : Wait.NOTHING;
        return need(Purpose.SURPLUS, state, NONE, NONE, wait);
    }

    private @Nullable Need evacuation(PartitionState state, int id) {
        if (brokers.isLeaving(id)) {
            return need(Purpose.EVACUATE, state, id, NONE, Wait.NOTHING);
        }
        int successor = successor(state, id);
        if (successor == NONE) {
            return null;
        }
        Wait wait =
                brokers.answerAsSuccessor(successor, state.resource()) == Answer.YES ? Wait.NOTHING : Wait.DESTINATION;
        return need(
                Purpose.EVACUATE,
                state,
                id,
                successor,
                !brokers.isLiveId(id) && state.dependsOn(id) ? Wait.NO_SOURCE : wait);
    }

    /** The broker that an operator has named to replace {@code id}, unless it can never take this replica. */
    private int successor(PartitionState state, int id) {
        int successor = brokers.successor(id);
        return successor == NONE
                        || state.hasReplica(successor)
                        || brokers.answerAsSuccessor(successor, state.resource()) == Answer.NO
                ? NONE
                : successor;
    }

    private @Nullable Need policy(PartitionState state, int id) {
        PartitionState apart = neighbours.apartFrom(state);
        boolean isMisplaced = brokers.isMisplaced(id, state.resource())
                || (apart != null && apart.keeps(id) && brokers.mayRebalance(brokers.indexOf(id)));
        return isMisplaced && neighbours.anchor(state) == null
                ? need(Purpose.POLICY, state, id, NONE, immovable().getOrDefault(state.slot(), Wait.NOTHING))
                : null;
    }

    /** A replica that had to leave its pinned broker returns. */
    private @Nullable Need pin(PartitionState state, int id) {
        List<Integer> pinned = image.sets().pinnedBrokers(state.slot());
        int[] absent = pinned.stream()
                .mapToInt(each -> each)
                .filter(each -> !state.hasReplica(each))
                .toArray();
        if (absent.length == 0 || pinned.contains(id)) {
            return null;
        }
        OptionalInt free = Arrays.stream(absent)
                .filter(each -> brokers.indexOf(each) >= 0
                        && brokers.mayReceive(brokers.indexOf(each), state.resource())
                        && !brokers.recentFailures().avoids(each))
                .findFirst();
        Wait wait = immovable().getOrDefault(state.slot(), Wait.PINNED);
        Wait own = free.isPresent() ? Wait.NOTHING : Wait.DESTINATION;
        return need(Purpose.PIN, state, id, free.orElse(absent[0]), wait == Wait.PINNED ? own : wait);
    }

    private @Nullable Need colocation(PartitionState state) {
        PartitionState anchor = neighbours.anchor(state);
        List<Integer> held = state.replicaList();
        List<Integer> besideAnchor = anchor == null ? held : Colocation.replicas(state, anchor, brokers);
        if (besideAnchor.equals(held)) {
            return null;
        }
        List<Integer> wanted = nextStep(state, besideAnchor);
        boolean onlyDrops = held.containsAll(wanted);
        boolean dropsLastCopy = held.stream()
                .filter(id -> !wanted.contains(id))
                .anyMatch(id -> brokers.isLiveId(id) ? onlyDrops && state.mayOnlyBeOn(id) : state.dependsOn(id));
        Wait wait = wanted.equals(held) ? ownWait(state) : dropsLastCopy ? Wait.NO_SOURCE : Wait.NOTHING;
        return need(Purpose.COLOCATION, state, NONE, NONE, wait);
    }

    /** Where a co-located partition is to move now. */
    public List<Integer> colocatedReplicas(PartitionState state) {
        return nextStep(state, Colocation.replicas(state, Objects.requireNonNull(neighbours.anchor(state)), brokers));
    }

    /** A partition that should stay only gets its missing replicas, unless a broker is lost or leaving. */
    private List<Integer> nextStep(PartitionState state, List<Integer> wanted) {
        List<Integer> held = state.replicaList();
        if (ownWait(state) == Wait.NOTHING
                || held.stream().anyMatch(id -> brokers.isLeaving(id) || brokers.isLost(state, id))) {
            return wanted;
        }
        Stream<Integer> others = wanted.stream().filter(id -> !held.contains(id));
        return Stream.concat(held.stream(), others.limit(Math.max(0, wanted.size() - held.size())))
                .toList();
    }

    /** A hand-over to a broker that is tried again, to the leader of the anchor, or else to the preferred replica. */
    public @Nullable Need leader(PartitionState state) {
        int leader = state.leader();
        int besideAnchor = neighbours.leaderOfAnchor(state);
        int retry = brokers.recentFailures().retry(state);
        boolean isRetry = state.isReady(retry) && brokers.mayLead(state, retry);
        int next = isRetry ? retry : state.hasReplica(besideAnchor) ? besideAnchor : state.replica(0);
        if (leader == NONE || leader == next || state.isMoving()) {
            return null;
        }
        if (isRetry) {
            return need(Purpose.PREFERRED_LEADER, state, leader, next, Wait.NOTHING);
        }
        Purpose purpose = brokers.isLeaving(leader) ? Purpose.EVACUATE : Purpose.PREFERRED_LEADER;
        if (neighbours.anchor(state) != null) {
            Need move = colocation(state);
            return move != null && move.canProceed()
                    ? null
                    : need(Purpose.COLOCATION, state, leader, next, leaderWait(state, next, false));
        }
        return need(purpose, state, leader, next, leaderWait(state, next, purpose == Purpose.PREFERRED_LEADER));
    }

    private Wait leaderWait(PartitionState state, int next, boolean isOptional) {
        if (isOptional && immovable().get(state.slot()) == Wait.ELECTION) {
            return Wait.ELECTION;
        }
        RecentFailures failures = brokers.recentFailures();
        boolean hasFailed = failures.leadFailures(state).brokers().contains(next)
                || (isOptional && ownWait(state) == Wait.FAILURES);
        if (hasFailed || image.suspect(state.slot()).isPresent()) {
            return Wait.FAILURES;
        }
        if (!state.isReady(next)
                || !brokers.mayLead(state, next)
                || !failures.admitsOptionalWork(next)
                || !failures.trustsToLead(state, next)) {
            return Wait.DESTINATION;
        }
        if (neighbours.anchor(state) == null && brokers.versions().keepsLeader(state.leader(), next)) {
            return Wait.ROLLOUT;
        }
        boolean isBusy =
                isOptional ? immovable().get(state.slot()) == Wait.GUARDED_ACTION : isBusyAndCannotBeAsked(state);
        return isBusy ? Wait.GUARDED_ACTION : Wait.NOTHING;
    }

    /** By slot, the partitions that evenness and policies leave where they are. They still leave a broker that is lost or drained. */
    public Map<Integer, Wait> immovable() {
        if (immovable == null) {
            Map<Integer, Wait> found = new HashMap<>();
            RecentFailures failures = brokers.recentFailures();
            image.sets().pins().forEach(pin -> found.put(pin.getSlot(), Wait.PINNED));
            // The verdict on a cancelled replacement lasts until the next sample, and would cancel a new move too.
            failures.stalls().forEach((id, stall) -> {
                if (stall == RecentFailures.Stall.CANCEL) {
                    found.put(id.slot(), Wait.FAILURES);
                }
            });
            failures.busy().stream()
                    .filter(image::isUsed)
                    .map(neighbours.current()::apply)
                    .forEach(state -> {
                        // An anchor that left without its busy follower would be apart from it for as long as the
                        // action runs.
                        PartitionState anchor = neighbours.anchor(state);
                        if (anchor != null || isBusyAndCannotBeAsked(state)) {
                            found.put((anchor == null ? state : anchor).slot(), Wait.GUARDED_ACTION);
                        }
                    });
            failures.retries().keySet().forEach(slot -> found.put(slot, Wait.FAILURES));
            image.suspects().forEach(suspect -> found.put(suspect.slot(), Wait.FAILURES));
            failures.leads().keySet().forEach(slot -> found.put(slot, Wait.FAILURES));
            Candidacies.slots(image).forEach(slot -> found.put(slot, Wait.ELECTION));
            immovable = found;
        }
        return immovable;
    }

    private Wait ownWait(PartitionState state) {
        if (image.suspect(state.slot()).isPresent()
                || !brokers.recentFailures().leadFailures(state).brokers().isEmpty()) {
            return Wait.FAILURES;
        }
        return isBusyAndCannotBeAsked(state) ? Wait.GUARDED_ACTION : Wait.NOTHING;
    }

    /** True if a long guarded action runs, and its owner would not be asked. A revoke would leave the partition unserved until it ends. */
    private boolean isBusyAndCannotBeAsked(PartitionState state) {
        return brokers.recentFailures().busy().contains(state.slot())
                && image.operations().openOn(state.leader()).isEmpty()
                && context.evidence().owners().consent(state) == Owners.Consent.NOT_NEEDED;
    }
}
