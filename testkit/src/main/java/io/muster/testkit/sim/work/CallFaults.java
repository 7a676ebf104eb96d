package io.muster.testkit.sim.work;

import io.muster.agent.Partition;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/**
 * The faults of calls into the application, for all brokers of a cluster. The nemesis turns them on here, and the
 * brokers count the failed calls. Not thread-safe.
 */
public final class CallFaults {
    private Function<Partition, Poison> poison = partition -> Poison.NONE;
    private final Set<Integer> failingPrepare = new HashSet<>();
    private final Set<Integer> blockedPrepare = new HashSet<>();
    private long refusedPrepares;
    private boolean throwing;
    private boolean slowRelease;
    private long thrown;
    private long hung;

    /** From now on, partitions may be poisonous. */
    public void poison(Function<Partition, Poison> what) {
        poison = what;
    }

    Poison poisonOf(Partition partition) {
        return poison.apply(partition);
    }

    /** Turns occasional failures of the generated application on or off. */
    public void throwing(boolean on) {
        throwing = on;
    }

    /** While on, every {@code prepare} of the broker throws, also in its next process. */
    public void failPrepare(int broker, boolean on) {
        if (on) {
            failingPrepare.add(broker);
        } else {
            failingPrepare.remove(broker);
        }
    }

    /** Until {@link #heal}, no {@code prepare} of the broker returns. */
    public void blockPrepare(int broker) {
        blockedPrepare.add(broker);
    }

    /** While on, every {@code release} takes six seconds longer, as a flush does. */
    public void slowRelease(boolean on) {
        slowRelease = on;
    }

    boolean isReleaseSlow() {
        return slowRelease;
    }

    /** Ends all faults except poison. */
    public void heal() {
        throwing = false;
        slowRelease = false;
        failingPrepare.clear();
        blockedPrepare.clear();
    }

    boolean failsPrepare(int broker) {
        return failingPrepare.contains(broker);
    }

    boolean blocksPrepare(int broker) {
        return blockedPrepare.contains(broker);
    }

    void countRefusedPrepare() {
        refusedPrepares++;
    }

    /** How often the {@code prepare} of a user's workload has thrown by itself. */
    public long refusedPrepares() {
        return refusedPrepares;
    }

    boolean isThrowing() {
        return throwing;
    }

    void countThrown() {
        thrown++;
    }

    void countHung() {
        hung++;
    }

    /** Failed calls, without those of poisonous partitions. */
    public long thrown() {
        return thrown;
    }

    /** Calls that took very long. */
    public long hung() {
        return hung;
    }
}
