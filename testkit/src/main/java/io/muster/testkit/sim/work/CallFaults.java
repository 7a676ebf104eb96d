package io.muster.testkit.sim.work;

import io.muster.agent.Partition;
import io.muster.agent.core.CallbackKind;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The faults of calls into the application, for all brokers of a cluster. The nemesis turns them on here, and the
 * brokers count the failed calls. Not thread-safe.
 */
public final class CallFaults {
    /** What a fault can keep from returning. */
    public enum Blocked {
        PREPARE,
        LEAD,
        RELEASE,
        DROP,
        REPLICAS_CHANGED,
        GUARDED_ACTION;

        static Blocked of(CallbackKind kind) {
            return switch (kind) {
                case PREPARE -> PREPARE;
                case LEAD -> LEAD;
                case RELEASE -> RELEASE;
                case DROP -> DROP;
                case REPLICAS_CHANGED -> REPLICAS_CHANGED;
            };
        }
    }

    private record Block(int broker, Blocked call) {}

    private Function<Partition, Poison> poison = partition -> Poison.NONE;
    // Each fault has an action that runs whenever it hits a call.
    private final Map<Integer, Runnable> failingPrepare = new HashMap<>();
    private final Map<Block, Runnable> blocked = new HashMap<>();
    private final Map<BiPredicate<Integer, Partition>, Runnable> failingLead = new LinkedHashMap<>();

    private long refusedPrepares;
    private boolean throwing;
    private boolean slowRelease;
    private long thrown;
    private long hung;

    /** From now on, partitions may be poisonous. */
    public void poison(Function<Partition, Poison> what) {
        poison = what;
    }

    Poison poisonOf(int broker, Partition partition) {
        for (var fault : failingLead.entrySet()) {
            if (fault.getKey().test(broker, partition)) {
                fault.getValue().run();
                return Poison.THROWS;
            }
        }
        return poison.apply(partition);
    }

    /** Turns occasional failures of the generated application on or off. */
    public void throwing(boolean on) {
        throwing = on;
    }

    /** Every {@code prepare} of the broker throws, also in its next process. Returns the repair. */
    public Runnable failPrepare(int broker, Runnable onHit) {
        failingPrepare.put(broker, onHit);
        return () -> failingPrepare.remove(broker);
    }

    /** {@code lead} throws for these brokers and partitions. Returns the repair. */
    public Runnable failLead(BiPredicate<Integer, Partition> where, Runnable onHit) {
        failingLead.put(where, onHit);
        return () -> failingLead.remove(where);
    }

    /** Until {@link #heal}, no such call of the broker returns. */
    public void block(int broker, Blocked call, Runnable onHit) {
        blocked.put(new Block(broker, call), onHit);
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
        failingLead.clear();
        blocked.clear();
    }

    boolean failsPrepare(int broker) {
        return hit(failingPrepare.get(broker));
    }

    boolean blocks(int broker, Blocked call) {
        return hit(blocked.get(new Block(broker, call)));
    }

    private static boolean hit(@Nullable Runnable fault) {
        if (fault != null) {
            fault.run();
        }
        return fault != null;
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
