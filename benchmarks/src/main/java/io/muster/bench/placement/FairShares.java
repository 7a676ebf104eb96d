package io.muster.bench.placement;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Between which whole numbers the replicas of a broker should lie. Worked out apart from the controller's own fairShares, by bisection of a
 * water level, so that a mistake there shows here. Immutable.
 */
final class FairShares {
    private static final double EPSILON = 1e-6;
    private static final int BISECTIONS = 100;

    private final Map<Integer, Double> shares = new HashMap<>();
    private final int perRack;

    /**
     * Racks first, each in proportion to its capacity and with no more than its partitions may put there; then the brokers of each rack.
     *
     * @param replicas of each partition; at most as many as members
     */
    FairShares(List<Member> members, int partitions, int replicas) {
        Map<String, List<Member>> racks = new TreeMap<>();
        members.forEach(m -> racks.computeIfAbsent(m.rack(), r -> new java.util.ArrayList<>())
                .add(m));
        List<List<Member>> inRack = List.copyOf(racks.values());
        this.perRack = perRack(inRack, replicas);
        double[] capacity = inRack.stream()
                .mapToDouble(in -> in.stream().mapToInt(Member::capacity).sum())
                .toArray();
        double[] most = inRack.stream()
                .mapToDouble(in -> (double) Math.min(perRack, in.size()) * partitions)
                .toArray();
        double[] ofRack = fill((double) partitions * replicas, capacity, most);
        for (int r = 0; r < ofRack.length; r++) {
            List<Member> in = inRack.get(r);
            double[] each = new double[in.size()];
            Arrays.fill(each, partitions);
            double[] ofBroker =
                    fill(ofRack[r], in.stream().mapToDouble(Member::capacity).toArray(), each);
            for (int i = 0; i < ofBroker.length; i++) {
                shares.put(in.get(i).id(), ofBroker[i]);
            }
        }
    }

    private static int perRack(List<List<Member>> inRack, int replicas) {
        int limit = 0;
        int room = 0;
        while (room < replicas) {
            int most = ++limit;
            room = inRack.stream().mapToInt(in -> Math.min(most, in.size())).sum();
        }
        return limit;
    }

    private static double[] fill(double total, double[] weights, double[] most) {
        double low = 0;
        double high = total;
        double[] share = new double[weights.length];
        for (int step = 0; step < BISECTIONS; step++) {
            double level = (low + high) / 2;
            Arrays.setAll(share, i -> Math.min(most[i], weights[i] * level));
            if (Arrays.stream(share).sum() < total) {
                low = level;
            } else {
                high = level;
            }
        }
        return share;
    }

    /** The broker's share, 0 if it has none. */
    double of(int broker) {
        return shares.getOrDefault(broker, 0.0);
    }

    /** Most replicas of one partition in one rack. */
    int perRack() {
        return perRack;
    }

    static long floor(double share) {
        return (long) Math.floor(share + EPSILON);
    }

    static long ceil(double share) {
        return (long) Math.ceil(share - EPSILON);
    }
}
