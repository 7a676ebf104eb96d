package io.muster.controller.placement.count;

import io.muster.controller.placement.rules.BrokerIndex;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * Fair shares of one resource's replicas: water is filled over racks in proportion to capacity, no rack above what its
 * partitions may put there, then over the brokers of each rack, no broker above one replica of each partition. The shares are
 * therefore always reachable, however unequal the racks.
 */
public final class FairShares {
    /** Shares this close to a whole number are that number. */
    private static final double EPSILON = 1e-6;

    private final BrokerIndex brokers;
    private final double[] capacity;
    private final boolean[] counted;
    private final double[] quota;
    private final double[] rackQuota;
    private final IntUnaryOperator most;
    private final int perRack;
    private final int partitions;
    private final int replicas;

    /**
     * @param capacity what each broker can take, relative to the others; see {@code CapacityLeft}
     * @param counted which brokers take part
     * @param replicas wanted replicas of each partition; fewer if there are fewer brokers
     */
    public FairShares(BrokerIndex brokers, double[] capacity, boolean[] counted, int partitions, int replicas) {
        this(brokers, capacity, counted, partitions, replicas, broker -> partitions);
    }

    /** @param most the largest share of each broker, at most {@code partitions} */
    public FairShares(
            BrokerIndex brokers,
            double[] capacity,
            boolean[] counted,
            int partitions,
            int replicas,
            IntUnaryOperator most) {
        this.brokers = brokers;
        this.capacity = capacity.clone();
        this.counted = counted.clone();
        this.most = most;
        this.partitions = partitions;
        this.replicas = replicas;
        this.quota = new double[brokers.size()];
        this.rackQuota = new double[brokers.rackCount()];
        int[] inRack = new int[brokers.rackCount()];
        double[] rackWeight = new double[brokers.rackCount()];
        long[] rackRoom = new long[brokers.rackCount()];
        int countedBrokers = 0;
        for (int b = 0; b < brokers.size(); b++) {
            if (counted[b]) {
                countedBrokers++;
                rackRoom[brokers.rack(b)] += most.applyAsInt(b);
                inRack[brokers.rack(b)]++;
                rackWeight[brokers.rack(b)] += capacity[b];
            }
        }
        int width = Math.min(replicas, countedBrokers);
        this.perRack = perRack(rackRoom, partitions, width);
        double[] rackCap = new double[inRack.length];
        Arrays.setAll(rackCap, r -> (double) Math.min((long) perRack * partitions, rackRoom[r]));
        System.arraycopy(fill((double) width * partitions, rackWeight, rackCap), 0, rackQuota, 0, rackQuota.length);
        fillBrokers(inRack);
    }

    private void fillBrokers(int[] inRack) {
        int[][] members = new int[inRack.length][];
        Arrays.setAll(members, r -> new int[inRack[r]]);
        int[] next = new int[inRack.length];
        for (int b = 0; b < brokers.size(); b++) {
            if (counted[b]) {
                int rack = brokers.rack(b);
                members[rack][next[rack]++] = b;
            }
        }
        for (int rack = 0; rack < members.length; rack++) {
            int[] in = members[rack];
            double[] weight = new double[in.length];
            double[] cap = new double[in.length];
            Arrays.setAll(weight, i -> capacity[in[i]]);
            Arrays.setAll(cap, i -> most.applyAsInt(in[i]));
            double[] share = fill(rackQuota[rack], weight, cap);
            for (int i = 0; i < in.length; i++) {
                quota[in[i]] = share[i];
            }
        }
    }

    /** The least number of replicas in one rack with which every partition can be placed. */
    private static int perRack(long[] rackRoom, long partitions, int width) {
        int limit = 1;
        while (limit < width) {
            long room = 0;
            for (long each : rackRoom) {
                room += Math.min(limit * partitions, each);
            }
            if (room >= width * partitions) {
                break;
            }
            limit++;
        }
        return limit;
    }

    /** Divides {@code total} by weight, nobody above its cap; what the capped cannot take goes to the others. */
    static double[] fill(double total, double[] weight, double[] cap) {
        double[] share = new double[weight.length];
        boolean[] full = new boolean[weight.length];
        double left = total;
        boolean again = true;
        while (again && left > EPSILON) {
            again = false;
            double weights = 0;
            for (int i = 0; i < weight.length; i++) {
                weights += full[i] ? 0 : weight[i];
            }
            double level = weights == 0 ? 0 : left / weights;
            for (int i = 0; i < weight.length; i++) {
                if (!full[i] && weight[i] * level >= cap[i] - EPSILON) {
                    full[i] = true;
                    share[i] = cap[i];
                    left -= cap[i];
                    again = true;
                }
            }
            if (!again) {
                for (int i = 0; i < weight.length; i++) {
                    share[i] = full[i] ? share[i] : weight[i] * level;
                }
            }
        }
        return share;
    }

    /** The broker's fair share of replicas. */
    public double of(int broker) {
        return quota[broker];
    }

    public int floor(int broker) {
        return floorOf(quota[broker]);
    }

    public int ceil(int broker) {
        return ceilOf(quota[broker]);
    }

    public boolean areOf(double[] left, boolean[] takePart, int size, int width) {
        return partitions == size
                && replicas == width
                && Arrays.equals(counted, takePart)
                && Arrays.equals(capacity, left);
    }

    public boolean isCounted(int broker) {
        return counted[broker];
    }

    public double ofRack(int rack) {
        return rackQuota[rack];
    }

    /** Most replicas of one partition in one rack. */
    public int perRack() {
        return perRack;
    }

    public static int floorOf(double share) {
        return (int) Math.floor(share + EPSILON);
    }

    public static int ceilOf(double share) {
        return (int) Math.ceil(share - EPSILON);
    }
}
