package io.muster.quorum.oracle;

import io.muster.quorum.oracle.DelayPoints.Kind;
import io.muster.quorum.oracle.Tally.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Delays single threads at the {@link DelayPoints}. A trap waits at one point for a thread with one activity, and delays the first that comes.
 * The point is drawn from those that this activity has passed, by the square root of their frequency, so that rare paths have a chance too.
 * Thread-safe.
 */
public final class Delays implements AutoCloseable {
    /** What a thread is doing. */
    enum Activity {
        ENTRIES,
        HEARTBEAT,
        VOTE,
        SNAPSHOT,
        TRANSFER,
        /** Anything but the handling of a request: elections, appenders, replies, timers, writing and applying the log. */
        BACKGROUND,
        /** The oracle's own work, which is never delayed. */
        ORACLE
    }

    private record Trap(Map<String, LongAdder> group, String site, String description, long ms, boolean isLong) {}

    private static final int KINDS = Kind.values().length;
    private static final ScopedValue<Activity> ACTIVITY = ScopedValue.newInstance();
    private static volatile @Nullable Delays current;

    /** How often each point was passed, for each activity and kind. */
    private final List<Map<String, LongAdder>> passed = new ArrayList<>();

    private final List<Trap> traps = new CopyOnWriteArrayList<>();
    private final AtomicInteger delayed = new AtomicInteger();
    private final Trace trace;
    private final Tally tally;

    private Delays(Trace trace, Tally tally) {
        this.trace = trace;
        this.tally = tally;
        for (int i = 0; i < Activity.values().length * KINDS; i++) {
            passed.add(new ConcurrentHashMap<>());
        }
    }

    /** Takes over the points of this JVM until it is closed. */
    static Delays open(Trace trace, Tally tally) {
        var delays = new Delays(trace, tally);
        current = delays;
        return delays;
    }

    static void runAs(Activity activity, Runnable work) {
        ScopedValue.where(ACTIVITY, activity).run(work);
    }

    /** Called by the rewritten code. */
    public static void pass(int kind, String site) {
        Delays delays = current;
        if (delays != null) {
            delays.reach(delays.group(ACTIVITY.orElse(Activity.BACKGROUND), kind), site);
        }
    }

    @SuppressWarnings("EnumOrdinal") // an index
    private Map<String, LongAdder> group(Activity activity, int kind) {
        return passed.get(activity.ordinal() * KINDS + kind);
    }

    @SuppressWarnings("ReferenceEquality") // two groups may have the same points
    private void reach(Map<String, LongAdder> group, String site) {
        group.computeIfAbsent(site, _ -> new LongAdder()).increment();
        for (Trap trap : traps) {
            if (trap.group() == group && trap.site().equals(site) && traps.removeIf(other -> other == trap)) {
                hold(trap);
                return;
            }
        }
    }

    private void hold(Trap trap) {
        delayed.incrementAndGet();
        String thread = Thread.currentThread().getName();
        trace.add("DELAY of " + thread + " for " + trap.ms() + " ms: " + trap.description());
        try {
            Thread.sleep(trap.ms());
            tally.add(trap.isLong() ? Event.LONG_DELAYS : Event.DELAYS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            trace.add("RESUME of " + thread + ": " + trap.description());
            delayed.decrementAndGet();
        }
    }

    /** Sets a trap, unless the activity has passed no point of that kind yet. It draws one number either way. */
    @SuppressWarnings("EnumOrdinal") // an index
    void arm(Activity activity, Kind kind, RandomGenerator random, long ms, boolean isLong) {
        Map<String, LongAdder> group = group(activity, kind.ordinal());
        Map<String, Double> weights = new TreeMap<>();
        group.forEach((site, passes) -> weights.put(site, Math.sqrt(passes.doubleValue())));
        double left = random.nextDouble()
                * weights.values().stream().mapToDouble(Double::doubleValue).sum();
        for (var site : weights.entrySet()) {
            left -= site.getValue();
            if (left < 0) {
                traps.add(new Trap(group, site.getKey(), activity + " " + kind + " " + site.getKey(), ms, isLong));
                return;
            }
        }
    }

    /** Removes the traps that have caught no thread. */
    void disarm() {
        traps.clear();
    }

    /** The number of threads that are delayed now. */
    int delayed() {
        return delayed.get();
    }

    @Override
    public void close() {
        current = null;
    }
}
