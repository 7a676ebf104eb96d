package io.muster.controller.placement.election;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.controller.placement.rules.Neighbours;
import io.muster.controller.placement.rules.Question;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.VersionPreference;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Singleton;
import io.muster.metadata.record.Feature;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Elects partition leaders. Within one set of candidates, the broker with the fewest leaders for its capacity wins. The counts include the
 * choices of this decision, so the work of a dead broker is spread. Among brokers that have entered an election, the one that has waited longest wins. A method returns {@link PartitionState#NONE} if no broker qualifies. Not
 * thread-safe; lives for one decision.
 */
public final class Elections {
    private static final int INCOMING = 1;
    private static final int AVOIDED = 3;

    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final BooleanSupplier mayAdopt;
    private final Neighbours neighbours;
    private final boolean isHeld;

    /**
     * @param mayAdopt false while stateless partitions without a live replica must wait for their brokers
     * @param isHeld true during a fencing hold
     */
    public Elections(
            MetadataImage image, BrokerIndex brokers, BooleanSupplier mayAdopt, Neighbours neighbours, boolean isHeld) {
        this.image = image;
        this.neighbours = neighbours;
        this.brokers = brokers;
        this.mayAdopt = mayAdopt;
        this.isHeld = isHeld;
    }

    /** The best broker of the first candidate set that has one, other than {@code except}. */
    public int elect(Election election, PartitionState state, int except) {
        for (Election.Candidates candidates : election.order) {
            int next = best(candidates, state, except);
            if (next != NONE) {
                return next;
            }
        }
        return NONE;
    }

    private int best(Election.Candidates candidates, PartitionState state, int except) {
        int all = -1 >>> (32 - state.replicaCount());
        int stateless = state.resource().isDurable() ? 0 : all;
        Question lead = Question.LEAD;
        Question lastResort = Question.LEAD_AS_LAST_RESORT;
        return switch (candidates) {
            case READY_STAYING -> best(state, state.readyMask() & ~state.removingMask(), except, lead);
            case READY_LEAVING -> best(state, state.readyMask() & state.removingMask(), except, lead);
            case READY_LAST_RESORT -> best(state, state.readyMask(), except, lastResort);
            case ELIGIBLE -> best(state, state.eligibleMask(), except, lead);
            case ELIGIBLE_LAST_RESORT -> best(state, state.eligibleMask(), except, lastResort);
            case STATELESS -> best(state, stateless, except, lead);
            case STATELESS_LAST_RESORT -> best(state, stateless, except, lastResort);
            case STATELESS_NEW_HOST -> state.resource().isDurable() ? NONE : newHost(state, except);
            case ADOPTER -> state.resource().isDurable() || !mayAdopt.getAsBoolean() ? NONE : newHost(state, except);
            case ENTERED -> entered(state, except, lead);
            case ENTERED_LAST_RESORT -> entered(state, except, lastResort);
            case STALE -> best(state, all & ~state.addingMask(), except, lead);
            case STALE_LAST_RESORT -> best(state, all & ~state.addingMask(), except, lastResort);
            case PARTIAL -> best(state, state.addingMask(), except, lead);
            case PARTIAL_LAST_RESORT -> best(state, state.addingMask(), except, lastResort);
            case EMPTY_HOST -> newHost(state, except);
        };
    }

    /** The successor of a leader that is stopping or lost, or could not serve the partition. */
    public int successor(PartitionState state, int leader) {
        return brokers.recentFailures().hasLastLeaderFailed(state)
                ? afterFailure(state, leader)
                : elect(Election.FAILOVER, state, leader);
    }

    /** The leader after {@code former} has released the partition, or has lost its lease. */
    public int afterRelease(PartitionState state, int former) {
        if (isValidTarget(state, state.target(), former)) {
            return state.target();
        }
        int next = brokers.recentFailures().hasLastLeaderFailed(state)
                ? afterFailure(state, former)
                : elect(Election.CLEAN, state, former);
        if (next == NONE && state.isReady(former) && brokers.mayLeadAsLastResort(state, former)) {
            return orLongerWaiting(state, former); // the target has been lost since the revoke
        }
        next = next != NONE ? next : elect(Election.STATELESS, state, former);
        return next != NONE ? next : byUncleanPolicy(state, former);
    }

    /** The broker that has the replica of an election, unless another candidate is ahead of it in the queue. */
    public int orLongerWaiting(PartitionState state, int holder) {
        if (holder == NONE
                || !hasQueue(state)
                || state.isMoving()
                || image.sets().isPinned(state.slot())) {
            return holder;
        }
        Comparator<Integer> queue = Comparator.comparing((Integer id) -> !brokers.mayLead(state, id))
                .thenComparingInt(id -> rank(state, id, neighbours.leaderOfAnchor(state), NONE))
                .thenComparingLong(id -> waitsSince(state, brokers.indexOf(id)));
        return IntStream.of(
                        holder,
                        entered(state, holder, Question.LEAD),
                        entered(state, holder, Question.LEAD_AS_LAST_RESORT))
                .filter(id -> id != NONE)
                .boxed()
                .min(queue)
                .orElseThrow();
    }

    /** Where the only replica of an election moves; {@link PartitionState#NONE} for any other partition. */
    public int nextInQueue(PartitionState state) {
        return hasQueue(state) && state.replicaCount() == 1 && state.resource().replicationFactor() == 1
                ? entered(state, state.leader(), Question.LEAD)
                : NONE;
    }

    private boolean hasQueue(PartitionState state) {
        return Feature.ELECTION_QUEUE.isIn(image.formatLevel()) && isExclusive(state) && Singleton.is(state.resource());
    }

    /** An entry from before the queue has waited longest. A broker that only has the singleton's code comes after all candidates. */
    private long waitsSince(PartitionState state, int index) {
        Broker broker = brokers.broker(index);
        return broker.isCandidate(state.resource())
                ? broker.entryOffsets().getOrDefault(state.resource().name(), 0L)
                : Long.MAX_VALUE;
    }

    /** The successor of a leader whose replica a move removes: the leader of the anchor or the preferred replica, if possible. */
    public int afterMove(PartitionState state) {
        int[] wanted = FinalReplicas.of(state);
        int besideAnchor = neighbours.leaderOfAnchor(state);
        int first = state.keeps(besideAnchor) ? besideAnchor : wanted.length > 0 ? wanted[0] : NONE;
        return isValidTarget(state, first, state.leader())
                        && brokers.recentFailures().trustsToLead(state, first)
                ? first
                : elect(Election.CLEAN, state, state.leader());
    }

    /**
     * The winner of an unclean election, if the resource allows it. There is none during a fencing hold, because the data may be back soon.
     * A replicated partition is elected by the positions of its replicas instead.
     */
    public int byUncleanPolicy(PartitionState state, int except) {
        boolean isAllowed = state.resource().policy().failures().getUncleanElection()
                && !state.resource().isReplicated();
        return isAllowed && !isHeld ? elect(Election.UNCLEAN, state, except) : NONE;
    }

    /**
     * Another leader to copy from, if two replicas have stalled: a target of the current move, and an earlier target or an eligible
     * replica. That points to the leader's link. Below the minimum there are no writes, so the leader cannot detect it. If no other replica is
     * ready, an eligible one that has stalled becomes the leader.
     */
    public int otherCopySource(PartitionState state) {
        if (!state.isBelowMinReady() || state.leader() == NONE) {
            return NONE;
        }
        RecentFailures failures = brokers.recentFailures();
        boolean isSecondTarget =
                !failures.triedTargets().getOrDefault(state.slot(), List.of()).isEmpty();
        IntStream successors = state.readyCount() > 1
                ? Arrays.stream(state.readyBrokers()).filter(id -> isSecondTarget && failures.trustsToLead(state, id))
                : Arrays.stream(state.brokersIn(state.eligibleMask()))
                        .filter(id -> failures.stall(state, id) != null
                                && !failures.leadFailures(state).brokers().contains(id));
        return successors
                .filter(id -> id != state.leader() && brokers.mayLead(state, id))
                .findFirst()
                .orElse(NONE);
    }

    /** True if another broker can take over from the leader, at once or when it is ready. */
    public boolean hasSuccessor(PartitionState state) {
        return elect(Election.PLANNED, state, state.leader()) != NONE
                || elect(Election.WARM_UP, state, state.leader()) != NONE;
    }

    /** True if another broker could lead what its leader cannot serve, and the backoff allows trying it now. */
    public boolean mayRetryElsewhere(PartitionState state) {
        return brokers.recentFailures().leadFailures(state).isDue() && afterFailure(state, state.leader()) != NONE;
    }

    /** A target without a replica qualifies only for a stateless partition that has no standby to take over. */
    private boolean isValidTarget(PartitionState state, int target, int former) {
        if (target == NONE || target == former || !brokers.mayLead(state, target)) {
            return false;
        }
        return state.hasReplica(target)
                ? state.isReady(target)
                : !state.resource().isDurable()
                        && (isExclusive(state) || best(Election.Candidates.STATELESS, state, former) == NONE)
                        && brokers.mayHost(brokers.indexOf(target), state.resource());
    }

    /** True if the partition has one owner, no standby and no state. */
    public static boolean isExclusive(PartitionState state) {
        return state.resource().replicationFactor() == 1 && !state.resource().isDurable();
    }

    /**
     * Prefers a broker that has not been tried, and then the one that failed longest ago. A stateless partition leaves its replicas once
     * they have all failed. A broker that should not lead is preferred only to one that has reported a failure.
     */
    private int afterFailure(PartitionState state, int failed) {
        int next = elect(Election.CLEAN, state, failed);
        if (next == NONE
                || brokers.recentFailures().leadFailures(state).brokers().contains(next)) {
            int complete = state.readyMask() | state.eligibleMask();
            next = lessTried(state, next, best(state, complete, failed, Question.LEAD_AS_LAST_RESORT));
        }
        if (next != NONE && failureOrder(state, next) == 0) {
            return next;
        }
        next = lessTried(state, next, best(Election.Candidates.STATELESS, state, failed));
        next = lessTried(state, next, best(Election.Candidates.ADOPTER, state, failed));
        next = lessTried(state, next, best(Election.Candidates.ENTERED, state, failed));
        return lessTried(state, next, best(Election.Candidates.ENTERED_LAST_RESORT, state, failed));
    }

    private int lessTried(PartitionState state, int first, int second) {
        return first == NONE || (second != NONE && failureOrder(state, second) < failureOrder(state, first))
                ? second
                : first;
    }

    /**
     * 0 if the broker has not failed to serve the partition; otherwise higher for a more recent failure. A process that dies in {@code lead}
     * reports no failure, so the last such broker counts as the earliest one.
     */
    private int failureOrder(PartitionState state, int id) {
        List<Integer> failed = brokers.recentFailures().leadFailures(state).brokers();
        if (failed.isEmpty()) {
            return 0;
        }
        if (failed.contains(id)) {
            return failed.indexOf(id) + 2;
        }
        return image.suspect(state.slot())
                        .filter(suspect -> suspect.lastOwner() == id)
                        .isPresent()
                ? 1
                : 0;
    }

    /**
     * Lower is better: the anchor's leader, the incoming version of a rollout, other brokers, avoided ones, and then those that have failed
     * with this partition.
     */
    private int rank(PartitionState state, int id, int besideAnchor, int leaving) {
        int order = failureOrder(state, id);
        if (order > 0) {
            return AVOIDED + order;
        }
        if (id == besideAnchor) {
            return 0;
        }
        if (brokers.recentFailures().avoids(id) || brokers.recentFailures().stall(state, id) != null) {
            return AVOIDED;
        }
        return isIncoming(state, id, leaving) ? INCOMING : INCOMING + 1;
    }

    private boolean isIncoming(PartitionState state, int id, int leaving) {
        VersionPreference versions = brokers.versions();
        if (!versions.isDeparting(brokers.indexOf(leaving)) || !versions.prefers(brokers.indexOf(id))) {
            return false;
        }
        PartitionState avoided = neighbours.apartFrom(state);
        return avoided == null || !avoided.hasReplica(id);
    }

    /**
     * The incoming broker that takes the replica and the leadership of a leader that a deploy replaces. A standby would lead only until its
     * own broker stops. {@link PartitionState#NONE} for durable state, whose copy may outlast a shutdown, and if no broker fits.
     */
    public int incomingHost(PartitionState state) {
        int leader = state.leader();
        if (state.resource().isDurable() || !brokers.versions().isLeavingForGood(brokers.indexOf(leader))) {
            return NONE;
        }
        return newHost(
                state,
                leader,
                b -> brokers.mayHost(b, state.resource())
                        && rank(state, brokers.id(b), NONE, leader) == INCOMING
                        && keepsRacksApart(state, brokers.id(b)));
    }

    /** True if the leader waits for an incoming broker that is preparing to take its place. */
    public boolean awaitsIncomingHost(PartitionState state) {
        int leader = state.leader();
        return !state.resource().isDurable()
                && brokers.versions().isLeavingForGood(brokers.indexOf(leader))
                && state.isRemoving(leader)
                && Arrays.stream(state.brokersIn(state.addingMask() & ~state.readyMask()))
                        .anyMatch(id -> brokers.isLiveId(id)
                                && brokers.versions().isIncoming(brokers.indexOf(id))
                                && brokers.recentFailures().trustsToLead(state, id));
    }

    private boolean keepsRacksApart(PartitionState state, int host) {
        return brokers.isSameRack(host, state.leader())
                || Arrays.stream(state.replicas()).noneMatch(id -> brokers.isSameRack(host, id));
    }

    private int best(PartitionState state, int mask, int except, Question question) {
        if (mask == 0) {
            return NONE;
        }
        int besideAnchor = neighbours.leaderOfAnchor(state);
        int best = -1;
        int bestRank = Integer.MAX_VALUE;
        for (int i = 0; i < state.replicaCount(); i++) {
            if ((mask & (1 << i)) == 0 || state.replica(i) == except) {
                continue;
            }
            int index = brokers.indexOf(state.replica(i));
            if (index >= 0 && brokers.may(question, index, state.resource())) {
                int rank = rank(state, state.replica(i), besideAnchor, except);
                if (rank < bestRank || (rank == bestRank && brokers.leadsLess(index, best))) {
                    best = index;
                    bestRank = rank;
                }
            }
        }
        return best < 0 ? NONE : brokers.id(best);
    }

    private int newHost(PartitionState state, int except) {
        return brokers.hasAnyRoom() ? newHost(state, except, b -> brokers.mayHost(b, state.resource())) : NONE;
    }

    private int entered(PartitionState state, int except, Question question) {
        if (!Singleton.is(state.resource())) {
            return NONE;
        }
        return newHost(
                state,
                except,
                b -> b >= 0
                        && brokers.isAvailableCandidate(b, state.resource())
                        && brokers.may(question, b, state.resource()));
    }

    /** The best new host among the full brokers that can make room, selected by index; {@link PartitionState#NONE} if there is none. */
    public int amongFull(PartitionState state, IntPredicate canMakeRoom) {
        return newHost(
                state,
                NONE,
                b -> b >= 0
                        && brokers.lacksOnlyRoom(b, state.resource())
                        && brokers.mayLead(b, state.resource())
                        && canMakeRoom.test(b));
    }

    private int newHost(PartitionState state, int except, IntPredicate mayHost) {
        int besideAnchor = neighbours.leaderOfAnchor(state);
        if (besideAnchor != except
                && failureOrder(state, besideAnchor) == 0
                && mayHost.test(brokers.indexOf(besideAnchor))
                && !state.hasReplica(besideAnchor)) {
            return besideAnchor;
        }
        PartitionState avoided = neighbours.apartFrom(state);
        PartitionState queued = hasQueue(state) ? state : null;
        int best = -1;
        int bestRank = Integer.MAX_VALUE;
        for (int b = 0; b < brokers.size(); b++) {
            if (brokers.id(b) != except && mayHost.test(b) && !state.hasReplica(brokers.id(b))) {
                int rank = rank(state, brokers.id(b), besideAnchor, except);
                if (rank < bestRank || (rank == bestRank && isBetterHost(avoided, queued, b, best))) {
                    best = b;
                    bestRank = rank;
                }
            }
        }
        return best < 0 ? NONE : brokers.id(best);
    }

    private boolean isBetterHost(@Nullable PartitionState avoided, @Nullable PartitionState queued, int a, int b) {
        boolean isAvoided = avoided != null && avoided.hasReplica(brokers.id(a));
        if (isAvoided != (avoided != null && avoided.hasReplica(brokers.id(b)))) {
            return !isAvoided;
        }
        int order = queued == null ? 0 : Long.compare(waitsSince(queued, a), waitsSince(queued, b));
        return order == 0 ? brokers.loadWithOneMore(a) < brokers.loadWithOneMore(b) : order < 0;
    }
}
