package io.muster.bench.placement;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Who holds what, whoever placed it.
 *
 * @param resources by name, the replicas of each partition, the preferred leader first
 */
record Placement(Map<String, int[][]> resources) {
    /** What a controller has placed. It is at rest, so nobody but the preferred replica leads. */
    static Placement of(MetadataImage image) {
        Map<String, int[][]> resources = new LinkedHashMap<>();
        for (Resource resource : image.resources()) {
            int[][] lists = new int[resource.partitions()][];
            for (int p = 0; p < lists.length; p++) {
                PartitionState state = image.partitionAt(resource.slotOf(p));
                lists[p] = state.replicas();
                if (state.isMoving() || state.leader() != lists[p][0]) {
                    throw new IllegalStateException("not at rest: " + state);
                }
            }
            resources.put(resource.name(), lists);
        }
        return new Placement(resources);
    }

    /** What hashes place, of the same resources. */
    Placement by(Hashing hashing, List<Member> members) {
        Map<String, int[][]> placed = new LinkedHashMap<>();
        resources.forEach((name, lists) -> {
            int replicas = lists[0].length;
            int perRack = new FairShares(members, lists.length, replicas).perRack();
            placed.put(name, hashing.place(members, perRack, (long) name.hashCode() << 32, lists.length, replicas));
        });
        return new Placement(placed);
    }

    /** Replicas that brokers have and did not have before. */
    long copiesSince(Placement before) {
        long copies = 0;
        for (Map.Entry<String, int[][]> each : before.resources.entrySet()) {
            int[][] now = Objects.requireNonNull(resources.get(each.getKey()));
            for (int p = 0; p < now.length; p++) {
                int[] old = each.getValue()[p];
                copies += Arrays.stream(now[p])
                        .filter(id -> Arrays.stream(old).noneMatch(o -> o == id))
                        .count();
            }
        }
        return copies;
    }

    /**
     * The fewest replicas that have to move before every one of {@code members}, and nobody else, holds the floor or the ceiling of its
     * share: of each resource what brokers lack to their floor, or what they have above their ceiling, whichever is more. No placement
     * needs fewer, as each move gives one replica to one broker and takes one from another. It may be out of reach, because this bound
     * does not know which partitions may go where.
     */
    long leastMoves(List<Member> members) {
        long least = 0;
        for (int[][] lists : resources.values()) {
            FairShares shares = new FairShares(members, lists.length, lists[0].length);
            long lack = 0;
            long surplus = 0;
            long[] held = held(lists);
            for (int id : brokers(members, held)) {
                lack += Math.max(0, FairShares.floor(shares.of(id)) - at(held, id));
                surplus += Math.max(0, at(held, id) - FairShares.ceil(shares.of(id)));
            }
            least += Math.max(lack, surplus);
        }
        return least;
    }

    /** How even the replicas are. */
    Evenness evenness(List<Member> members) {
        Evenness evenness = new Evenness();
        for (int[][] lists : resources.values()) {
            int replicas = lists[0].length;
            FairShares shares = new FairShares(members, lists.length, replicas);
            long[] held = held(lists);
            evenness.add(brokers(members, held), id -> at(held, id), shares::of);
        }
        return evenness;
    }

    /** Partitions with more replicas in one rack than there have to be. */
    long crowdedRacks(List<Member> members) {
        Map<Integer, String> racks = new LinkedHashMap<>();
        members.forEach(m -> racks.put(m.id(), m.rack()));
        long crowded = 0;
        for (int[][] lists : resources.values()) {
            int perRack = new FairShares(members, lists.length, lists[0].length).perRack();
            for (int[] list : lists) {
                List<String> in = new ArrayList<>();
                Arrays.stream(list).forEach(id -> in.add(racks.getOrDefault(id, "none")));
                crowded +=
                        in.stream().anyMatch(r -> in.stream().filter(r::equals).count() > perRack) ? 1 : 0;
            }
        }
        return crowded;
    }

    private static long[] held(int[][] lists) {
        int most = 0;
        for (int[] list : lists) {
            most = Math.max(most, Arrays.stream(list).max().orElse(0));
        }
        long[] held = new long[most + 1];
        for (int[] list : lists) {
            for (int id : list) {
                held[id]++;
            }
        }
        return held;
    }

    private static long at(long[] held, int id) {
        return id < held.length ? held[id] : 0;
    }

    private static Set<Integer> brokers(List<Member> members, long[] held) {
        Set<Integer> ids = new TreeSet<>();
        members.forEach(m -> ids.add(m.id()));
        for (int id = 0; id < held.length; id++) {
            if (held[id] > 0) {
                ids.add(id);
            }
        }
        return ids;
    }
}
