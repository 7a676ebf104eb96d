package io.muster.controller.placement.rules;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Affinity;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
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
    public static boolean isFollower(MetadataImage image, Resource resource) {
        return resource.affinity().isColocated()
                && image.resource(resource.affinity().colocatedWith()).isPresent();
    }

    /** The resources that go with each other one, by the id of that. */
    public static Map<Long, List<Resource>> followers(MetadataImage image) {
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
     * The brokers that are to hold a partition, preferred first: those of its anchor. For each of them that may not receive a replica, the
     * partition keeps one of its own, or takes another broker if that spreads it over more racks.
     */
    public static List<Integer> replicas(PartitionState state, PartitionState anchor, BrokerIndex brokers) {
        Resource resource = state.resource();
        List<Integer> chosen = ofAnchor(
                anchor,
                resource,
                brokers,
                id -> state.hasReplica(id)
                        ? !brokers.isLost(state, id)
                        : mayReceive(resource, brokers, id)
                                && !brokers.recentFailures().avoids(id));
        int wanted = resource.replicationFactor();
        if (chosen.size() == wanted) {
            return chosen;
        }
        boolean isAnchorAtRest = !anchor.isMoving() && !anchor.isHandingOver();
        int enough = isAnyExpectedBack(state, anchor, brokers) ? Math.min(wanted, state.replicaCount()) : wanted;
        while (chosen.size() < wanted) {
            IntStream keepable = Arrays.stream(state.replicas())
                    .filter(id -> !isAnchorAtRest || (stays(brokers, id, resource) && !brokers.isLost(state, id)));
            int own = leastCrowded(keepable, chosen, brokers, id -> 0);
            boolean searches = own == NONE ? chosen.size() < enough : brokers.inRack(own, chosen) > 0;
            int other = searches
                    ? destination(
                            state,
                            anchor,
                            brokers,
                            chosen,
                            b -> !brokers.recentFailures().avoids(brokers.id(b)))
                    : NONE;
            if (searches && own == NONE && other == NONE) {
                other = destination(state, anchor, brokers, chosen, b -> true);
            }
            int next = leastCrowded(IntStream.of(own, other).filter(id -> id != NONE), chosen, brokers, id -> 0);
            if (next == NONE) {
                break;
            }
            chosen.add(next);
        }
        for (int id : state.replicas()) {
            if (chosen.size() < enough && !chosen.contains(id)) {
                chosen.add(id);
            }
        }
        return chosen;
    }

    /** The brokers that are to hold a new partition, its first leader first; too few if its anchor has too few that may get a replica. */
    public static List<Integer> replicas(Resource resource, PartitionState anchor, BrokerIndex brokers) {
        List<Integer> assigned = ofAnchor(anchor, resource, brokers, id -> mayReceive(resource, brokers, id));
        Integer leader = leader(anchor);
        if (assigned.remove(leader)) {
            assigned.add(0, leader);
        }
        return assigned;
    }

    /**
     * The brokers of the anchor. A partition with fewer replicas takes the first ones that are in different racks.
     *
     * @param isUsable whether a broker can keep or receive a replica
     */
    private static List<Integer> ofAnchor(
            PartitionState anchor, Resource resource, BrokerIndex brokers, IntPredicate isUsable) {
        int wanted = resource.replicationFactor();
        int[] staying = Arrays.stream(FinalReplicas.of(anchor))
                .filter(id -> stays(brokers, id, resource))
                .toArray();
        List<Integer> chosen = new ArrayList<>();
        for (int i = 0; i < Math.min(wanted, staying.length); i++) {
            chosen.add(
                    staying.length <= wanted
                            ? staying[i]
                            : leastCrowded(Arrays.stream(staying), chosen, brokers, id -> isUsable.test(id) ? 0 : 1));
        }
        // Stateless work runs where the anchor is led. Data is not copied for a leader that is not the preferred one.
        int leader = leader(anchor);
        if (!resource.isDurable()
                && !chosen.contains(leader)
                && Arrays.stream(staying).anyMatch(id -> id == leader && isUsable.test(id))) {
            chosen.set(wanted - 1, leader);
        }
        chosen.removeIf(id -> !isUsable.test(id));
        return chosen;
    }

    /** False for a broker that is to have nothing. */
    private static boolean stays(BrokerIndex brokers, int id, Resource resource) {
        int b = brokers.indexOf(id);
        return b >= 0 && !brokers.isAway(b, resource) && brokers.use(b) != BrokerUse.LEAVING;
    }

    private static boolean mayReceive(Resource resource, BrokerIndex brokers, int id) {
        return brokers.mayReceive(brokers.indexOf(id), resource);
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

    /** Another broker for the stalled replica on {@code from}; {@link PartitionState#NONE} if there is none. */
    public static int redirect(PartitionState state, int from, PartitionState anchor, BrokerIndex brokers) {
        List<Integer> staying = Arrays.stream(FinalReplicas.of(state))
                .filter(id -> id != from)
                .boxed()
                .toList();
        return RedirectOrder.choose(state, brokers, isWanted -> destination(state, anchor, brokers, staying, isWanted));
    }

    /** In the emptiest rack, a broker of the anchor, or else the least loaded one. */
    private static int destination(
            PartitionState state,
            PartitionState anchor,
            BrokerIndex brokers,
            List<Integer> chosen,
            IntPredicate isWanted) {
        IntStream ids = brokers.destinations(state).filter(isWanted).map(brokers::id);
        return leastCrowded(
                ids, chosen, brokers, id -> anchor.keeps(id) ? 0 : brokers.loadWithOneMore(brokers.indexOf(id)));
    }

    /** Of the brokers that are not chosen yet, the first with the fewest chosen ones in its rack, and then the lowest cost. */
    private static int leastCrowded(
            IntStream ids, List<Integer> chosen, BrokerIndex brokers, IntToDoubleFunction cost) {
        return ids.filter(id -> !chosen.contains(id))
                .boxed()
                .min(Comparator.<Integer>comparingLong(id -> brokers.inRack(id, chosen))
                        .thenComparingDouble(cost::applyAsDouble))
                .orElse(NONE);
    }
}
