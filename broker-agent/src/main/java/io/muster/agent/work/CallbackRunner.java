package io.muster.agent.work;

import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.agent.core.replica.CallResult;
import io.muster.config.BrokerKeys;
import io.muster.logging.FlightRecording;
import io.muster.logging.LogFields;
import io.muster.logging.SafeLogger;
import io.muster.task.SharedThreads;
import io.muster.task.Surviving;
import io.muster.task.Threads;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls into the application, on daemon threads of its own. Thread-safe.
 *
 * <p>Each method has a {@link Lane} of its own, so a slow {@code prepare} never delays a {@code lead}, nor that a {@code release}. Within a
 * lane, resources take turns. The caller keeps the order within one partition: it requests the next call when the last one has returned.
 */
public final class CallbackRunner implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(CallbackRunner.class);
    /** A call that runs for longer is reported as hung; nanoseconds. */
    private static final long HUNG_AFTER_NS = 10_000_000_000L;
    /** The same for the calls that a hand-over waits for. */
    private static final long RELEASE_HUNG_AFTER_NS = 30_000_000_000L;
    /** A lane is saturated if a call has waited for longer; nanoseconds. */
    private static final long DELAYED_AFTER_NS = 2_000_000_000L;
    /** Pause between two checks for slow calls, which make room for others; milliseconds. */
    private static final long LOOK_MS = 100;
    /** How many times its normal number of threads a lane may grow to for one resource. */
    private static final int CAP_FACTOR = 8;

    private static final long WARNING_INTERVAL_NS = 60_000_000_000L;

    private final Application application;
    private final int leadThreads;
    private final boolean interruptsPrepare;
    private final LongSupplier clock;
    private final PendingStages stages = new PendingStages();
    private final CallbackListener listener;
    private final LeadMarks marks;
    private final Completion completion;
    private final ExecutorService threads;

    private final AtomicBoolean looksLater = new AtomicBoolean();
    private final Map<CallbackKind, Lane> lanes = new EnumMap<>(CallbackKind.class);
    private volatile int delayed;
    private volatile long warnFromNs = Long.MIN_VALUE;

    /** Told when a call has returned. Called from callback threads. */
    public interface Completion {
        /** {@code failure} is what the call threw, null if it returned. */
        void returned(Callback callback, @Nullable Throwable failure);
    }

    /**
     * @param maxThreads most threads for each method while calls are quick
     * @param leadThreads the same for {@code lead}
     * @param interruptsPrepare whether the thread of a cancelled {@code prepare} is interrupted
     * @param marks remembers which calls of {@code lead} are running
     * @param clock monotonic nanoseconds
     */
    public CallbackRunner(
            Application application,
            int maxThreads,
            int leadThreads,
            boolean interruptsPrepare,
            LongSupplier clock,
            CallbackListener listener,
            LeadMarks marks,
            Completion completion) {
        this.application = application;
        this.leadThreads = leadThreads;
        this.interruptsPrepare = interruptsPrepare;
        this.clock = clock;
        this.listener = listener;
        this.marks = marks;
        this.completion = completion;
        this.threads = Threads.elastic(Threads.numberedDaemons("muster-work-"));
        for (CallbackKind kind : CallbackKind.values()) {
            int limit = kind == CallbackKind.LEAD ? leadThreads : maxThreads;
            int cap = Math.max(limit, Math.min(limit, maxThreads) * CAP_FACTOR);
            lanes.put(kind, new Lane(limit, cap, clock, threads, this::call));
        }
    }

    /** Makes the call when a thread is free; returns at once. */
    public void run(Callback callback) {
        laneOf(callback).add(callback);
        lookLater();
    }

    /** Ends a cancelled {@code prepare} early: removes it from the queue, or interrupts it and runs its actions. Returns at once. */
    public void cancel(Callback.Prepare callback) {
        PreparationHandle preparation = callback.preparation();
        if (laneOf(callback).remove(callback)) {
            completion.returned(callback, new CancellationException());
            return;
        }
        if (interruptsPrepare) {
            laneOf(callback).interrupt(callback);
        }
        if (preparation.hasCancelActions()) {
            try {
                CompletableFuture<?> actions =
                        CompletableFuture.runAsync(() -> application.runCancelActions(preparation), threads);
                preparation.cancelActionsEndWith(actions);
                stages.add(preparation, actions, clock.getAsLong());
            } catch (RejectedExecutionException | OutOfMemoryError e) { // isCancelled still tells the application
                LOG.warn("No thread available to run the cancel actions of {}: {}", callback.partition(), e.toString());
            }
        }
    }

    /** True while the call waits for a thread. */
    public boolean isQueued(Callback callback) {
        return laneOf(callback).isQueued(callback);
    }

    private Lane laneOf(Callback callback) {
        return Objects.requireNonNull(lanes.get(callback.kind()));
    }

    private int sum(ToIntFunction<Lane> count) {
        int sum = 0;
        for (Lane lane : lanes.values()) {
            sum += count.applyAsInt(lane);
        }
        return sum;
    }

    /** Checks again in a moment, as long as calls wait: those that run may turn out to be slow. */
    private void lookLater() {
        if (!looksLater.get() && waiting() > 0 && !looksLater.getAndSet(true)) {
            var unused = SharedThreads.after(LOOK_MS, Surviving.failures("the check for slow calls", () -> {
                looksLater.set(false);
                try {
                    look();
                } finally {
                    lookLater();
                }
            }));
        }
    }

    /** Starts calls that were waiting behind slow ones. */
    void look() {
        lanes.values().forEach(Lane::pump);
        delayed = sum(lane -> lane.delayed(DELAYED_AFTER_NS));
        int leads = Objects.requireNonNull(lanes.get(CallbackKind.LEAD)).delayed(DELAYED_AFTER_NS);
        if (leads > 0 && clock.getAsLong() >= warnFromNs) {
            warnFromNs = clock.getAsLong() + WARNING_INTERVAL_NS;
            LOG.warn(
                    "{} partitions are not served because their calls of lead wait for a thread, some for over 2 s. If the application"
                            + " can start more at once, raise {} (now {}).",
                    leads,
                    BrokerKeys.LEAD_CONCURRENCY.name(),
                    leadThreads);
        }
    }

    private void call(Callback callback, long waitedNs) {
        long startNs = clock.getAsLong();
        CompletableFuture<@Nullable Throwable> outcome;
        try (LogFields fields = new LogFields()
                .with("partition", callback.partition())
                .with("epoch", callback.epoch().isPresent() ? callback.epoch().getAsLong() : "")) {
            int mark = callback instanceof Callback.Lead lead ? marks.begins(lead.ownership()) : LeadMarks.NONE;
            outcome = application.call(callback.after(Duration.ofNanos(waitedNs)));
            marks.ended(mark);
        } catch (Throwable e) { // a failure of Muster itself; unreported, the partition would wait for ever
            outcome = CompletableFuture.completedFuture(e);
        }
        if (callback instanceof Callback.Prepare prepare && !outcome.isDone()) {
            stages.add(prepare.preparation(), outcome, startNs);
        }
        var unused = outcome.thenAccept(failure -> ended(callback, failure, waitedNs, clock.getAsLong() - startNs));
    }

    private void ended(Callback callback, @Nullable Throwable failure, long waitedNs, long ranNs) {
        try {
            boolean failed = CallResult.of(callback, failure) == CallResult.FAILED;
            listener.returned(callback.kind(), waitedNs, ranNs, failed);
            if (FlightRecording.isUsed()) {
                CallbackEvent.record(
                        callback.kind().name(), callback.partition().toString(), ranNs, failed);
            }
        } finally {
            completion.returned(callback, failure);
        }
    }

    /** Calls that are running now. */
    public int running() {
        return sum(Lane::running);
    }

    /** Calls that wait for a thread. */
    public int waiting() {
        return sum(Lane::waiting);
    }

    /** Calls that wait for a thread behind one that has waited for more than two seconds. */
    public int delayed() {
        return delayed;
    }

    /** Calls that have been running for more than ten seconds, or releases for 30; asynchronous ones, without progress. */
    public int hung() {
        int hung = stages.withoutProgress(HUNG_AFTER_NS, clock.getAsLong());
        for (Map.Entry<CallbackKind, Lane> lane : lanes.entrySet()) {
            boolean releases = lane.getKey() == CallbackKind.RELEASE || lane.getKey() == CallbackKind.BEFORE_RELEASE;
            hung += lane.getValue().olderThan(releases ? RELEASE_HUNG_AFTER_NS : HUNG_AFTER_NS);
        }
        return hung;
    }

    /** Interrupts the calls that are running and starts no others. */
    @Override
    public void close() {

        lanes.values().forEach(Lane::close);
        threads.shutdownNow();
    }
}
