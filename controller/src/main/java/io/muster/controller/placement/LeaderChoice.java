package io.muster.controller.placement;

import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses who leads next: of the ready replicas on brokers that may lead the one that leads least for its capacity, one that stays
 * rather than one that is being removed. A co-located partition is led where its anchor is, if that can be. The counts run along, so the work of a dead broker spreads over all.
 */
public final class LeaderChoice {
    private static final int INCOMING = 1;
    private static final int AVOIDED = 3;

    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final Adopter adopter;
    private final Neighbours neighbours;

    /** Says whether a broker may take over work that it holds no replica of. */
    @FunctionalInterface
    public interface Adopter {
        /** False when what has no living replica has to wait. */
        boolean hasRoom();
    }

    /** What the partitions with the same number of other resources mean for a partition. */
    public interface Neighbours {
        /** Who leads its anchor, see {@link Colocation}; {@link PartitionState#NONE} if it has none. */
        int leaderOfAnchor(PartitionState state);

        /** What the partition is kept apart from; null if there is nothing. */
        @Nullable
        PartitionState apartFrom(PartitionState state);
    }

    public LeaderChoice(MetadataImage image, BrokerIndex brokers, Adopter adopter, Neighbours neighbours) {
        this.image = image;
        this.neighbours = neighbours;
        this.brokers = brokers;
        this.adopter = adopter;
    }

    /** A ready replica that may lead, or {@link PartitionState#NONE}. */
    public int ready(PartitionState state) {
        return ready(state, PartitionState.NONE);
    }

    /** As {@link #ready(PartitionState)}, but never {@code except}. One that should lead nothing now comes after the others, and an eligible one last. */
    public int ready(PartitionState state, int except) {
        int next = readyAndFree(state, except);
        next = next != PartitionState.NONE ? next : best(state, state.readyMask(), except, Question.LEAD_IN_NEED);
        return next != PartitionState.NONE || state.eligibleMask() == 0
                ? next
                : evenInNeed(state, state.eligibleMask(), except);
    }

    /** As {@link #ready(PartitionState, int)}, but none that should lead nothing now. */
    public int readyAndFree(PartitionState state, int except) {
        int staying = best(state, state.readyMask() & ~state.removingMask(), except, Question.LEAD);
        return staying != PartitionState.NONE
                ? staying
                : best(state, state.readyMask() & state.removingMask(), except, Question.LEAD);
    }

    /**
     * Who can lead though no replica is ready: for work without state of its own any replica that may lead, and where there is
     * none any broker that may get a replica and lead it, if the adopter has room. {@link PartitionState#NONE} for durable state.
     */
    public int unready(PartitionState state, int except) {
        return isDurable(state) ? PartitionState.NONE : anybody(state, except);
    }

    /** The replica of a durable partition that may lead though it is not ready, if its resource allows that. A replicated one waits for the positions of its replicas. */
    public int unclean(PartitionState state, int except) {
        Resource resource = state.resource();
        return resource.policy().failures().getUncleanElection() && !resource.isReplicated()
                ? fullest(state, except)
                : PartitionState.NONE;
    }

    /** A replica that is being added has no data or only a part, so it is the last choice. Data counts for more than a cordon or a drain. */
    private int fullest(PartitionState state, int except) {
        int settled = evenInNeed(state, allOf(state) & ~state.addingMask(), except);
        return settled != PartitionState.NONE ? settled : evenInNeed(state, state.addingMask(), except);
    }

    private int evenInNeed(PartitionState state, int mask, int except) {
        int free = best(state, mask, except, Question.LEAD);
        return free != PartitionState.NONE ? free : best(state, mask, except, Question.LEAD_IN_NEED);
    }

    /** Who can lead a durable partition whose data is given up: any replica that may lead, else any broker that may get one. */
    public int withoutData(PartitionState state) {
        int replica = fullest(state, PartitionState.NONE);
        return replica != PartitionState.NONE ? replica : elsewhere(state, PartitionState.NONE);
    }

    private int anybody(PartitionState state, int except) {
        int replica = best(state, allOf(state), except, Question.LEAD);
        int next = replica != PartitionState.NONE || !adopter.hasRoom() ? replica : elsewhere(state, except);
        return next != PartitionState.NONE ? next : best(state, allOf(state), except, Question.LEAD_IN_NEED);
    }

    /** As {@link #unready}, for work that its leader still does and wants to hand over: that never waits. */
    public int successor(PartitionState state, int leader) {
        if (isDurable(state)) {
            return PartitionState.NONE;
        }
        int replica = best(state, allOf(state), leader, Question.LEAD);
        return replica != PartitionState.NONE ? replica : elsewhere(state, leader);
    }

    private static int allOf(PartitionState state) {
        return -1 >>> (32 - state.replicaCount());
    }

    private static boolean isDurable(PartitionState state) {
        return state.resource().stateKind() == StateKind.STATE_DURABLE;
    }

    /** True if the partition has one owner, no standby and no state: it moves at once. */
    public static boolean isExclusive(PartitionState state) {
        return state.resource().replicationFactor() == 1 && !isDurable(state);
    }

    /**
     * True if {@code broker} may be granted a partition that it holds no replica of: an exclusive one, or one without state of
     * its own whose replicas, but for {@code except}, are all gone.
     */
    public boolean mayTake(PartitionState state, int broker, int except) {
        return !isDurable(state)
                && (isExclusive(state) || best(state, allOf(state), except, Question.LEAD) == PartitionState.NONE)
                && mayHost(state, brokers.indexOf(broker));
    }

    private boolean mayHost(PartitionState state, int index) {
        Map<String, String> tags = state.resource().requiredTags();
        return index >= 0 && brokers.mayGetReplica(index, tags) && brokers.mayLead(index, tags);
    }

    /**
     * The successor of a leader that could not serve the partition: a broker that has not been tried, or else the one that failed longest
     * ago. Work without state leaves its replicas once they have all failed. {@link PartitionState#NONE} if there is no other broker.
     */
    public int afterFailure(PartitionState state, int failed) {
        int next = lessTried(
                state,
                ready(state, failed),
                best(state, state.readyMask() | state.eligibleMask(), failed, Question.LEAD_IN_NEED));
        if (isDurable(state) || (next != PartitionState.NONE && failureOrder(state, next) == 0)) {
            return next;
        }
        next = lessTried(state, next, best(state, allOf(state), failed, Question.LEAD));
        return adopter.hasRoom() ? lessTried(state, next, elsewhere(state, failed)) : next;
    }

    private int lessTried(PartitionState state, int first, int second) {
        return first == PartitionState.NONE
                        || (second != PartitionState.NONE && failureOrder(state, second) < failureOrder(state, first))
                ? second
                : first;
    }

    /**
     * 0 if the broker has not failed to serve the partition; otherwise higher for a more recent failure. A process that dies in {@code lead}
     * reports no failure, so the last such broker counts as the earliest one.
     */
    private int failureOrder(PartitionState state, int id) {
        List<Integer> failed = brokers.setbacks().leadFailures(state).brokers();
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
        if (brokers.setbacks().avoids(id) || brokers.setbacks().stall(state, id) != null) {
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
        if (isDurable(state) || !brokers.versions().isLeavingForGood(brokers.indexOf(leader))) {
            return PartitionState.NONE;
        }
        return newHost(
                state,
                leader,
                b -> mayHost(state, b)
                        && rank(state, brokers.id(b), PartitionState.NONE, leader) == INCOMING
                        && keepsRacksApart(state, brokers.id(b)));
    }

    /** True if the leader waits for an incoming broker that is preparing to take its place. */
    public boolean awaitsIncomingHost(PartitionState state) {
        int leader = state.leader();
        return !isDurable(state)
                && brokers.versions().isLeavingForGood(brokers.indexOf(leader))
                && state.isRemoving(leader)
                && Arrays.stream(state.brokersIn(state.addingMask() & ~state.readyMask()))
                        .anyMatch(id -> brokers.isLiveId(id)
                                && brokers.versions().isIncoming(brokers.indexOf(id))
                                && brokers.setbacks().trustsToLead(state, id));
    }

    private boolean keepsRacksApart(PartitionState state, int host) {
        return brokers.isSameRack(host, state.leader())
                || Arrays.stream(state.replicas()).noneMatch(id -> brokers.isSameRack(host, id));
    }

    private int best(PartitionState state, int mask, int except, Question question) {
        Map<String, String> tags = state.resource().requiredTags();
        int besideAnchor = neighbours.leaderOfAnchor(state);
        int best = -1;
        int bestRank = Integer.MAX_VALUE;
        for (int i = 0; i < state.replicaCount(); i++) {
            if ((mask & (1 << i)) == 0 || state.replica(i) == except) {
                continue;
            }
            int index = brokers.indexOf(state.replica(i));
            if (index >= 0 && brokers.may(question, index, tags)) {
                int rank = rank(state, state.replica(i), besideAnchor, except);
                if (rank < bestRank || (rank == bestRank && brokers.leadsLess(index, best))) {
                    best = index;
                    bestRank = rank;
                }
            }
        }
        return best < 0 ? PartitionState.NONE : brokers.id(best);
    }

    private int elsewhere(PartitionState state, int except) {
        return brokers.hasAnyRoom() ? newHost(state, except, b -> mayHost(state, b)) : PartitionState.NONE;
    }

    /** The best new host among the full brokers that can make room, selected by index; {@link PartitionState#NONE} if there is none. */
    public int amongFull(PartitionState state, IntPredicate canMakeRoom) {
        Map<String, String> tags = state.resource().requiredTags();
        return newHost(
                state,
                PartitionState.NONE,
                b -> b >= 0 && brokers.lacksOnlyRoom(b, tags) && brokers.mayLead(b, tags) && canMakeRoom.test(b));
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
        int best = -1;
        int bestRank = Integer.MAX_VALUE;
        for (int b = 0; b < brokers.size(); b++) {
            if (brokers.id(b) != except && mayHost.test(b) && !state.hasReplica(brokers.id(b))) {
                int rank = rank(state, brokers.id(b), besideAnchor, except);
                if (rank < bestRank || (rank == bestRank && isBetterHost(avoided, b, best))) {
                    best = b;
                    bestRank = rank;
                }
            }
        }
        return best < 0 ? PartitionState.NONE : brokers.id(best);
    }

    private boolean isBetterHost(@Nullable PartitionState avoided, int a, int b) {
        boolean isAvoided = avoided != null && avoided.hasReplica(brokers.id(a));
        return isAvoided == (avoided != null && avoided.hasReplica(brokers.id(b)))
                ? brokers.loadWithOneMore(a) < brokers.loadWithOneMore(b)
                : !isAvoided;
    }
}
