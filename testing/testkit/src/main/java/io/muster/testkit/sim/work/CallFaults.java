package io.muster.testkit.sim.work;

import io.muster.agent.Partition;
import io.muster.agent.core.port.CallbackKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntConsumer;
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
        BEFORE_RELEASE,
        PROPERTIES_CHANGED,
        GUARDED_ACTION;

        static Blocked of(CallbackKind kind) {
            return switch (kind) {
                case PREPARE -> PREPARE;
                case LEAD -> LEAD;
                case RELEASE -> RELEASE;
                case DROP -> DROP;
                case REPLICAS_CHANGED -> REPLICAS_CHANGED;
                case BEFORE_RELEASE -> BEFORE_RELEASE;
                case PROPERTIES_CHANGED -> PROPERTIES_CHANGED;
            };
        }
    }

    private final SimJobs jobs = new SimJobs();

    public SimJobs jobs() {
        return jobs;
    }

    /** How work fails after its {@code lead} has returned. */
    public enum WorkFailure {
        GIVES_UP,
        JOB_THROWS
    }

    private record Block(int broker, Blocked call) {}

    private record OnBroker(int id) implements BiPredicate<Integer, Partition> {
        @Override
        public boolean test(Integer broker, Partition partition) {
            return broker == id;
        }
    }

    private Function<Partition, Poison> poison = partition -> Poison.NONE;
    private BiPredicate<Integer, Partition> unhandled = (broker, partition) -> false;
    // Each fault has an action that runs whenever it hits a call.
    private final Map<BiPredicate<Integer, Partition>, Runnable> failingPrepare = new LinkedHashMap<>();
    private final Map<Partition, IntConsumer> deadly = new HashMap<>();
    private final Set<Partition> killers = new HashSet<>();
    private final Map<Partition, Integer> deathsInLead = new HashMap<>();
    private final Map<Block, Runnable> blocked = new HashMap<>();
    private final Map<BiPredicate<Integer, Partition>, Runnable> failingLead = new LinkedHashMap<>();

    private final Set<BiPredicate<Integer, Partition>> waitingLead = new LinkedHashSet<>();
    private final Map<BiPredicate<Integer, Partition>, WorkFailure> failingWork = new LinkedHashMap<>();

    private long refusedPrepares;
    private boolean throwing;
    private boolean slowRelease;
    private long thrown;
    private long hung;

    /** {@code prepare} throws for these brokers and partitions, as that of a workload keyed by resource does. Nothing repairs it. */
    public void unhandled(BiPredicate<Integer, Partition> where) {
        unhandled = where;
    }

    /** From now on, partitions may be poisonous. */
    public void poison(Function<Partition, Poison> what) {
        poison = what;
    }

    Poison poisonOf(int broker, Partition partition) {
        IntConsumer onCrash = deadly.get(partition);
        if (onCrash != null) {
            killers.add(partition);
            onCrash.accept(broker);
            return Poison.KILLS;
        }
        return hit(find(failingLead, broker, partition)) ? Poison.THROWS : poison.apply(partition);
    }

    /** Until {@link #heal}, {@code lead} of the partition kills its process. {@code onCrash} gets the broker when that call begins. */
    public void crashInLead(Partition partition, IntConsumer onCrash) {
        deadly.put(partition, onCrash);
    }

    /** False once the fault was repaired, which may happen during the call. */
    boolean stillKills(Partition partition) {
        return deadly.containsKey(partition) || poison.apply(partition) == Poison.KILLS;
    }

    /** True if {@link #crashInLead} has ever hit the partition. */
    public boolean hasKilled(Partition partition) {
        return killers.contains(partition);
    }

    void countDeathInLead(Partition partition) {
        deathsInLead.merge(partition, 1, Integer::sum);
    }

    /** How many processes have died, for whatever reason, while {@code lead} of the partition ran. */
    public int deathsInLead(Partition partition) {
        return deathsInLead.getOrDefault(partition, 0);
    }

    /** True if some call of the broker for this partition would throw, hang or crash. */
    public boolean affects(int broker, Partition partition) {
        return deadly.containsKey(partition)
                || find(failingLead, broker, partition) != null
                || leadWaits(broker, partition)
                || find(failingPrepare, broker, partition) != null
                || find(failingWork, broker, partition) != null
                || blocked.keySet().stream().anyMatch(block -> block.broker() == broker);
    }

    private static <T> @Nullable T find(
            Map<BiPredicate<Integer, Partition>, T> faults, int broker, Partition partition) {
        for (var fault : faults.entrySet()) {
            if (fault.getKey().test(broker, partition)) {
                return fault.getValue();
            }
        }
        return null;
    }

    /** Turns occasional failures of the generated application on or off. */
    public void throwing(boolean on) {
        throwing = on;
    }

    /** Every {@code prepare} of the broker throws, also in its next process. Returns the repair. */
    public Runnable failPrepare(int broker, Runnable onHit) {
        return failPrepare(new OnBroker(broker), onHit);
    }

    /** {@code prepare} throws for these brokers and partitions. Returns the repair. */
    public Runnable failPrepare(BiPredicate<Integer, Partition> where, Runnable onHit) {
        failingPrepare.put(where, onHit);
        return () -> failingPrepare.remove(where);
    }

    /** {@code lead} throws for these brokers and partitions. Returns the repair. */
    public Runnable failLead(BiPredicate<Integer, Partition> where, Runnable onHit) {
        failingLead.put(where, onHit);
        return () -> failingLead.remove(where);
    }

    /** Until {@link #heal}, {@code lead} throws {@code RetryLater} for these brokers and partitions. */
    public void delayLead(BiPredicate<Integer, Partition> where) {
        waitingLead.add(where);
    }

    boolean leadWaits(int broker, Partition partition) {
        return waitingLead.stream().anyMatch(where -> where.test(broker, partition));
    }

    /** The leaderships that begin for these brokers and partitions fail shortly after {@code lead}. Returns the repair. */
    public Runnable failWork(BiPredicate<Integer, Partition> where, WorkFailure how) {
        failingWork.put(where, how);
        return () -> failingWork.remove(where);
    }

    /** Null if the work is healthy. */
    public @Nullable WorkFailure workFailure(int broker, Partition partition) {
        return find(failingWork, broker, partition);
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
        waitingLead.clear();
        failingWork.clear();
        blocked.clear();
        deadly.clear();
    }

    boolean failsPrepare(int broker, Partition partition) {
        return unhandled.test(broker, partition) || hit(find(failingPrepare, broker, partition));
    }

    boolean blocks(int broker, Blocked call) {
        return hit(blocked.get(new Block(broker, call)));
    }

    static boolean hit(@Nullable Runnable fault) {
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
