package io.muster.agent.core.port;

import io.muster.agent.Ownership;
import io.muster.metadata.image.MetadataImage;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** The {@link JobPort} of one ownership, which tells it of each action that it admits or refuses. Thread-safe. */
final class OwnershipJobs implements JobPort {
    private static final ScopedValue<AtomicReference<JobPort>> SEARCH = ScopedValue.newInstance();

    /** Inherited, and the same for all runs, because a job's pool keeps the threads that an earlier run has started. */
    @SuppressWarnings("ThreadLocalUsage")
    private static final ThreadLocal<Boolean> IS_IN_RUN = new InheritableThreadLocal<>();

    private final OwnershipHandle ownership;
    private final OwnershipHandle.Host host;

    /** The runs in progress. An interrupt arrives later than it is sent, so a refusal in between must still find its run. */
    private final Set<WatchedRun> runs = new CopyOnWriteArraySet<>();

    private final class WatchedRun implements Run {
        private final Consumer<String> interrupt;
        private final AtomicBoolean isInterrupted = new AtomicBoolean();
        private volatile boolean isDenied;

        WatchedRun(Consumer<String> interrupt) {
            this.interrupt = interrupt;
        }

        @Override
        public void call(Job job) throws Exception {
            IS_IN_RUN.set(true);
            try {
                job.run();
            } finally {
                IS_IN_RUN.remove();
            }
        }

        @Override
        public boolean isDenied() {
            return isDenied;
        }

        @Override
        public void close() {
            runs.remove(this);
        }
    }

    OwnershipJobs(OwnershipHandle ownership, OwnershipHandle.Host host) {
        this.ownership = ownership;
        this.host = host;
    }

    /** A wrapper cannot know when the lease ends, so it passes that question on, and the ownership behind it {@linkplain #answerSearch answers}. */
    static JobPort find(Ownership ownership) {
        AtomicReference<JobPort> found = new AtomicReference<>(DETACHED);
        ScopedValue.where(SEARCH, found).run(ownership::validUntilNanos);
        return Objects.requireNonNull(found.get());
    }

    static void answerSearch(OwnershipHandle ownership) {
        if (SEARCH.isBound()) {
            SEARCH.get().set(ownership.jobs());
        }
    }

    @Override
    public boolean admitsRun() {
        return ownership.admitsJob();
    }

    @Override
    public Run addRun(Consumer<String> interrupt) {
        WatchedRun run = new WatchedRun(interrupt);
        runs.add(run);
        return run;
    }

    @Override
    public void report(JobUpdate job) {
        host.jobChanged(ownership, job);
    }

    @Override
    public Optional<WorkerThreads> simulatedThreads() {
        return host.simulatedThreads();
    }

    @Override
    public Optional<MetadataImage> image() {
        return Optional.of(host.image());
    }

    /** Any thread may be taking a step for a run. */
    void refused() {
        runs.forEach(run -> run.isDenied = true);
    }

    /** Other code may watch the validity without any effect on the run. The workers of a parallel stream inherit nothing. */
    void toldInvalid() {
        if (IS_IN_RUN.get() != null || ForkJoinTask.inForkJoinPool()) {
            refused();
        }
    }

    void admitted() {
        for (WatchedRun run : runs) {
            if (run.isDenied && IS_IN_RUN.get() != null) {
                run.isDenied = false;
            }
        }
    }

    boolean hasRun() {
        return runs.stream().anyMatch(run -> !run.isInterrupted.get());
    }

    void interruptRuns(String reason) {
        runs.stream().filter(run -> !run.isInterrupted.getAndSet(true)).forEach(run -> run.interrupt.accept(reason));
    }
}
