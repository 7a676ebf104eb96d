package io.muster.controller.placement;

import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Affinity;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Where the partitions of a co-located resource belong. Each goes with its <em>anchor</em>, the partition with the same number of the
 * other resource: it is on the same brokers in the same order, and the same one leads. An anchor has no anchor itself. Stateless.
 */
public final class Colocation {
    private Colocation() {}

    /** The anchor of a partition as the image has it; null if the partition is placed on its own. */
    public static @Nullable PartitionState anchor(MetadataImage image, PartitionState state) {
        Affinity affinity = state.resource().affinity();
        return affinity.isColocated()
                ? image.partition(affinity.colocatedWith(), state.partition()).orElse(null)
                : null;
    }

    /** True if the partitions of a resource go with those of another one. */
    static boolean isFollower(MetadataImage image, Resource resource) {
        return resource.affinity().isColocated()
                && image.resource(resource.affinity().colocatedWith()).isPresent();
    }

    /** The resources that go with each other one, by the id of that. */
    static Map<Long, List<Resource>> followers(MetadataImage image) {
        Map<Long, List<Resource>> followers = new HashMap<>();
        for (Resource resource : image.resourceIndex().colocated()) {
            if (isFollower(image, resource)) {
                followers
                        .computeIfAbsent(resource.affinity().colocatedWith(), id -> new ArrayList<>())
                        .add(resource);
            }
        }
        return followers;
    }

    /** The broker that leads the anchor when what is on the way is done; {@link PartitionState#NONE} if nobody is to. */
    public static int leader(PartitionState anchor) {
        int next = anchor.leader() != PartitionState.NONE ? anchor.leader() : anchor.target();
        if (next == PartitionState.NONE || !anchor.isMoving()) {
            return next;
        }
        return anchor.keeps(next) ? next : FinalReplicas.of(anchor)[0];
    }

    /**
     * The brokers that are to hold a partition, preferred first: those of its anchor. Where one of these may not get a replica, the
     * partition stays where it is, or leaves a broker that is to have nothing for any other.
     */
    public static List<Integer> replicas(PartitionState state, PartitionState anchor, BrokerIndex brokers) {
        int wanted = state.resource().replicationFactor();
        List<Integer> beside = ofAnchor(
                anchor,
                state.resource(),
                brokers,
                id -> state.hasReplica(id)
                        ? !brokers.isLost(state, id)
                        : mayReceive(state.resource(), brokers, id)
                                && !brokers.recentFailures().avoids(id));
        if (beside.size() == wanted) {
            return beside;
        }
        Set<Integer> assigned = new LinkedHashSet<>(beside);
        boolean isAnchorAtRest = !anchor.isMoving() && !anchor.isHandingOver();
        for (int id : state.replicas()) {
            if (assigned.size() < wanted
                    && ((stays(brokers, id, state.resource()) && !brokers.isLost(state, id)) || !isAnchorAtRest)) {
                assigned.add(id);
            }
        }
        int enough = isAnyExpectedBack(state, anchor, brokers) ? Math.min(wanted, state.replicaCount()) : wanted;
        while (assigned.size() < enough) {
            IntPredicate isFree = b -> !assigned.contains(brokers.id(b));
            int other = leastLoaded(
                    state, brokers, isFree.and(b -> !brokers.recentFailures().avoids(brokers.id(b))));
            if (other == PartitionState.NONE) {
                other = besideOrLeastLoaded(state, anchor, brokers, isFree);
            }
            if (other == PartitionState.NONE) {
                break;
            }
            assigned.add(other);
        }
        for (int id : state.replicas()) {
            if (assigned.size() < enough) {
                assigned.add(id);
            }
        }
        return List.copyOf(assigned);
    }

    /** The brokers that are to hold a new partition, its first leader first; too few if its anchor has too few that may get a replica. */
    public static List<Integer> replicas(Resource resource, PartitionState anchor, BrokerIndex brokers) {
        List<Integer> assigned =
                new ArrayList<>(ofAnchor(anchor, resource, brokers, id -> mayReceive(resource, brokers, id)));
        Integer leader = leader(anchor);
        if (assigned.remove(leader)) {
            assigned.add(0, leader);
        }
        return assigned;
    }

    /**
     * The brokers of the anchor for a partition of a resource.
     *
     * @param isUsable whether a broker can keep or get a replica
     */
    private static List<Integer> ofAnchor(
            PartitionState anchor, Resource resource, BrokerIndex brokers, IntPredicate isUsable) {
        int wanted = resource.replicationFactor();
        List<Integer> assigned = new ArrayList<>();
        for (int id : FinalReplicas.of(anchor)) {
            if (stays(brokers, id, resource) && isUsable.test(id)) {
                assigned.add(id);
            }
        }
        if (assigned.size() <= wanted) {
            return assigned;
        }
        // Work without state is done where the anchor is led. Data is not copied for a leader that is not the preferred
        // one.
        int leader = assigned.indexOf(leader(anchor));
        if (leader >= wanted && resource.stateKind() != StateKind.STATE_DURABLE) {
            assigned.set(wanted - 1, assigned.get(leader));
        }
        return assigned.subList(0, wanted);
    }

    /** False for a broker that is to have nothing. */
    private static boolean stays(BrokerIndex brokers, int id, Resource resource) {
        int b = brokers.indexOf(id);
        return b >= 0 && !brokers.isAway(b, resource) && brokers.use(b) != BrokerUse.LEAVING;
    }

    private static boolean mayReceive(Resource resource, BrokerIndex brokers, int id) {
        return brokers.mayReceive(brokers.indexOf(id), resource.requiredTags());
    }

    /** True if the anchor has a replica on a broker that is gone for a while: then a missing replica waits for that one. */
    private static boolean isAnyExpectedBack(PartitionState state, PartitionState anchor, BrokerIndex brokers) {
        for (int id : anchor.replicas()) {
            if (!state.hasReplica(id) && stays(brokers, id, state.resource()) && !brokers.isLiveId(id)) {
                return true;
            }
        }
        return false;
    }

    /** Another target for a stalled move; {@link PartitionState#NONE} if there is none. */
    public static int redirect(PartitionState state, PartitionState anchor, BrokerIndex brokers) {
        return RedirectOrder.choose(state, brokers, isWanted -> besideOrLeastLoaded(state, anchor, brokers, isWanted));
    }

    private static int besideOrLeastLoaded(
            PartitionState state, PartitionState anchor, BrokerIndex brokers, IntPredicate isWanted) {
        int beside = leastLoaded(state, brokers, isWanted.and(b -> anchor.keeps(brokers.id(b))));
        return beside != PartitionState.NONE ? beside : leastLoaded(state, brokers, isWanted);
    }

    private static int leastLoaded(PartitionState state, BrokerIndex brokers, IntPredicate isWanted) {
        int best = -1;
        for (int b = 0; b < brokers.size(); b++) {
            if (isWanted.test(b)
                    && !brokers.isLost(state, brokers.id(b))
                    && mayReceive(state.resource(), brokers, brokers.id(b))
                    && (best < 0 || brokers.loadWithOneMore(b) < brokers.loadWithOneMore(best))) {
                best = b;
            }
        }
        return best < 0 ? PartitionState.NONE : brokers.id(best);
    }
}
