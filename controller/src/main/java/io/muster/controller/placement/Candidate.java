package io.muster.controller.placement;

/** A broker that might get a replica of a partition. Brokers are named by their {@link BrokerIndex}. Immutable if {@code assigned} is left alone. */
public final class Candidate {
    private final BrokerIndex brokers;
    private final int[] assigned;
    private final int from;
    private final int to;
    private final int leaving;
    private final int broker;
    private final int perRack;
    private final int[] avoided;

    /**
     * A candidate for one replica; as placement asks for very many, the arguments are not copied.
     *
     * @param brokers the brokers
     * @param assigned array that holds the partition's replicas; shared, not to be changed
     * @param from first place of the partition's replicas in {@code assigned}
     * @param to end of them
     * @param leaving the replica that would go, or -1
     * @param broker the candidate
     * @param perRack most replicas of one partition in one rack
     * @param avoided brokers of the partition that this one is kept apart from; shared, not to be changed
     */
    Candidate(
            BrokerIndex brokers,
            int[] assigned,
            int from,
            int to,
            int leaving,
            int broker,
            int perRack,
            int[] avoided) {
        this.avoided = avoided;
        this.brokers = brokers;
        this.assigned = assigned;
        this.from = from;
        this.to = to;
        this.leaving = leaving;
        this.broker = broker;
        this.perRack = perRack;
    }

    BrokerIndex brokers() {
        return brokers;
    }

    int leaving() {
        return leaving;
    }

    int broker() {
        return broker;
    }

    int perRack() {
        return perRack;
    }

    /** True if a broker holds what the partition is kept apart from. */
    boolean isAvoided(int other) {
        for (int each : avoided) {
            if (each == other) {
                return true;
            }
        }
        return false;
    }

    /** Replicas that stay in the rack of {@code broker}. */
    int stayingInRackOf(int other) {
        int count = 0;
        for (int i = from; i < to; i++) {
            if (assigned[i] != leaving && assigned[i] >= 0 && brokers.rack(assigned[i]) == brokers.rack(other)) {
                count++;
            }
        }
        return count;
    }

    boolean holdsReplica() {
        for (int i = from; i < to; i++) {
            if (assigned[i] == broker) {
                return true;
            }
        }
        return false;
    }
}
