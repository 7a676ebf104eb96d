package io.muster.bench.placement;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Placement by hashes alone: nobody has to remember who holds what. Both keep racks apart as the controller does, and give capacity its
 * weight. A list of brokers is a partition's replicas, the leader first.
 */
enum Hashing {
    /** Every broker stands at 100 points of a ring; a partition takes the next brokers after its own point. */
    RING("hash ring") {
        @Override
        int[][] place(List<Member> members, int perRack, long firstKey, int partitions, int replicas) {
            record Point(long at, Member member) {}
            List<Point> ring = members.stream()
                    .flatMap(m -> IntStream.range(0, m.capacity()).mapToObj(i -> new Point(hash(m.id(), i), m)))
                    .sorted(Comparator.comparingLong(Point::at))
                    .toList();
            long[] points = ring.stream().mapToLong(Point::at).toArray();
            int[][] placed = new int[partitions][];
            for (int p = 0; p < partitions; p++) {
                int at = Arrays.binarySearch(points, hash(firstKey + p, -1));
                int start = at < 0 ? -at - 1 : at;
                Seats seats = new Seats(replicas, perRack);
                for (int i = start; !seats.areFull(); i++) {
                    seats.offer(ring.get(i % points.length).member());
                }
                placed[p] = seats.taken;
            }
            return placed;
        }
    },
    /** Every broker draws a number for each partition; the highest have it. */
    RENDEZVOUS("rendezvous hashing") {
        @Override
        int[][] place(List<Member> members, int perRack, long firstKey, int partitions, int replicas) {
            int[][] placed = new int[partitions][];
            double[] drawn = new double[members.size()];
            for (int p = 0; p < partitions; p++) {
                for (int m = 0; m < drawn.length; m++) {
                    double uniform = ((hash(firstKey + p, members.get(m).id()) >>> 11) + 1) * 0x1p-53;
                    drawn[m] = members.get(m).capacity() / -Math.log(uniform);
                }
                Seats seats = new Seats(replicas, perRack);
                while (!seats.areFull()) {
                    int best = 0;
                    for (int m = 1; m < drawn.length; m++) {
                        best = drawn[m] > drawn[best] ? m : best;
                    }
                    drawn[best] = -1;
                    seats.offer(members.get(best));
                }
                placed[p] = seats.taken;
            }
            return placed;
        }
    };

    private final String title;

    Hashing(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    abstract int[][] place(List<Member> members, int perRack, long firstKey, int partitions, int replicas);

    private static long hash(long a, long b) {
        return mix(mix(a) ^ b);
    }

    /** Stafford's variant 13. */
    private static long mix(long value) {
        long z = value + 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /** The replicas of one partition. */
    private static final class Seats {
        private final int[] taken;
        private final int perRack;
        private final Map<String, Integer> inRack = new HashMap<>();
        private int count;

        Seats(int replicas, int perRack) {
            this.taken = new int[replicas];
            this.perRack = perRack;
        }

        boolean areFull() {
            return count == taken.length;
        }

        void offer(Member member) {
            boolean has = Arrays.stream(taken, 0, count).anyMatch(id -> id == member.id());
            if (!has && inRack.getOrDefault(member.rack(), 0) < perRack) {
                inRack.merge(member.rack(), 1, Integer::sum);
                taken[count++] = member.id();
            }
        }
    }
}
