package io.muster;

import io.muster.agent.Ownership;
import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.port.JobPort;
import io.muster.agent.core.port.JobUpdate;
import io.muster.agent.core.port.WorkerThreads;
import io.muster.agent.work.ApplicationFailure;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.JobRecord;
import io.muster.rpc.v1.JobState;
import io.muster.text.OneLine;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** The workers of one ownership, which operators see as one job. Thread-safe. */
final class LedKeys {
    private static final SafeLogger LOG = SafeLogger.of(KeyedWorkload.class);
    private static final Duration REMOVAL_GRACE = Duration.ofSeconds(1);

    /** Any number of keys may fail or succeed in this time, and cause one report. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(1);

    private static final Duration SUCCESS_REPORT_DELAY = Duration.ofSeconds(10);
    private static final int KEY_CHARS_MAX = 100;

    private record Failure(long inARow, String text, boolean isLasting) {}

    private final KeyedWorkload workload;
    private final Ownership ownership;
    private final JobPort port;
    private final WorkerThreads threads;
    private final AtomicBoolean isChangeDue = new AtomicBoolean();
    private final AtomicBoolean isSuccessDue = new AtomicBoolean();
    private final Map<String, KeyWorker> workers = new LinkedHashMap<>();
    private final Map<String, Failure> failing = new LinkedHashMap<>();
    private long failures;
    private String awaitedKey = "";
    private volatile Instant lastSuccess = Instant.EPOCH;
    private volatile Instant lastStart = Instant.EPOCH;

    LedKeys(KeyedWorkload workload, Ownership ownership, WorkerThreads systemThreads) {
        this.workload = workload;
        this.ownership = ownership;
        this.port = JobPort.of(ownership);
        this.threads = port.simulatedThreads().orElse(systemThreads);
        report();
    }

    Ownership ownership() {
        return ownership;
    }

    WorkerThreads threads() {
        return threads;
    }

    /** False once a hand-over would have to wait for a new run. */
    boolean admitsRun() {
        return port.admitsRun() && ownership.isValid();
    }

    void followGrowth() {
        workload.followGrowth(ownership);
    }

    synchronized void start(String key) {
        if (!workers.containsKey(key)) {
            KeyWorker worker = workload.newWorker(key, this);
            workers.put(key, worker);
            worker.runNow();
        }
    }

    synchronized void stop(String key) {
        KeyWorker worker = workers.remove(key);
        if (worker != null) {
            worker.stop(REMOVAL_GRACE);
            forgetFailure(key);
        }
    }

    synchronized void stopAll(Duration grace) {
        workers.values().forEach(worker -> worker.stop(grace));
        workers.clear();
        var _ = threads.start(grace.plus(REPORT_DELAY), this::nameAwaitedKey);
    }

    private void nameAwaitedKey() {
        List<String> keys =
                workload.runningOn(this).stream().map(KeyWorker::key).sorted().toList();
        if (keys.isEmpty()) {
            return;
        }
        synchronized (this) {
            if (!awaitedKey.equals(shown(keys.getFirst()))) {
                awaitedKey = shown(keys.getFirst());
                LOG.warn(
                        "The worker of the key '{}' has ignored its interrupt, and delays the next owner of {}",
                        awaitedKey,
                        ownership.partition());
                report();
            }
        }
        var _ = threads.start(REPORT_DELAY, this::nameAwaitedKey);
    }

    private static String shown(String key) {
        return OneLine.of(key, KEY_CHARS_MAX);
    }

    // ---- outcomes

    /** @param hadFailed false saves the lock */
    void succeeded(KeyWorker worker, Instant start, boolean hadFailed) {
        lastStart = start;
        lastSuccess = threads.now();
        if (hadFailed) {
            recovered(worker);
        }
        reportAfter(SUCCESS_REPORT_DELAY, isSuccessDue);
    }

    private synchronized void recovered(KeyWorker worker) {
        if (workers.get(worker.key()) == worker) {
            LOG.info("The worker of the key '{}' of {} works again", shown(worker.key()), ownership.partition());
            forgetFailure(worker.key());
        }
    }

    private void forgetFailure(String key) {
        if (failing.remove(key) != null) {
            reportAfter(REPORT_DELAY, isChangeDue);
        }
    }

    /** An outage fails all keys at once, so only the first failure has its stack trace. */
    void failed(KeyWorker worker, Instant start, Throwable thrown, long inARow, Duration retryIn) {
        Throwable failure = ApplicationFailure.of(thrown);
        String key = shown(worker.key());
        boolean isFirst;
        synchronized (this) {
            if (workers.get(worker.key()) != worker) {
                return;
            }
            isFirst = failing.isEmpty();
            lastStart = start;
            failures++;
            boolean isLasting = inARow >= JobRecord.FAILURES_MIN || retryIn.compareTo(Duration.ofMinutes(1)) > 0;
            failing.put(
                    worker.key(),
                    new Failure(inARow, ApplicationText.line("key '" + key + "': " + failure), isLasting));
        }
        String message = "The worker of the key '" + key + "' of " + ownership.partition()
                + " failed, and is retried in " + retryIn.toSeconds() + " s";
        if (isFirst) {
            LOG.error("{}", message, failure);
        } else {
            LOG.error("{}: {}", message, failure.toString());
        }
        reportAfter(REPORT_DELAY, isChangeDue);
    }

    // ---- what operators see

    private void reportAfter(Duration delay, AtomicBoolean isDue) {
        if (!isDue.get() && !isDue.getAndSet(true)) {
            var _ = threads.start(delay, () -> {
                isDue.set(false);
                report();
            });
        }
    }

    private synchronized void report() {
        JobState.Builder state = JobState.newBuilder()
                .setSchedule("for each key")
                .setLastStartMs(lastStart.toEpochMilli())
                .setLastSuccessMs(lastSuccess.toEpochMilli())
                .setOutcome(lastSuccess.equals(Instant.EPOCH) ? JobState.Outcome.UNKNOWN : JobState.Outcome.SUCCEEDED)
                .setAwaitedKey(awaitedKey);
        failing.values().stream()
                .max(Comparator.comparingLong(Failure::inARow))
                .ifPresent(worst -> state.setOutcome(JobState.Outcome.FAILED)
                        .setFailures(worst.inARow())
                        .setFailing(worst.isLasting())
                        .setError((failing.size() > 1 ? failing.size() + " keys fail; " : "") + worst.text()));
        port.report(new JobUpdate(this, state.build(), true, failures, false, null, this::runAllNow));
    }

    private synchronized void runAllNow() {
        workers.values().forEach(KeyWorker::runNow);
    }
}
