package io.muster;

import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Preparation;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import io.muster.agent.work.Forwarding;
import io.muster.agent.work.Restricted;
import io.muster.metadata.image.broker.HandledResources;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Factories and combinators for workloads. Stateless. */
public final class Workloads {
    private Workloads() {}

    /**
     * Dispatches to a workload by resource name. The broker {@linkplain Muster.Builder#handles handles} only these resources, and is unhealthy
     * if one of the workloads is.
     */
    public static Workload byResource(Map<String, Workload> workloads) {
        return new ByResource(workloads);
    }

    /**
     * A workload whose methods are called on threads of {@code executor}, for example to give each resource dedicated threads, or to keep all
     * calls on one thread. If the executor is busy, the calls wait; that time counts against the release timeout.
     * {@link Workload#unhealthyReason} is still called on a Muster thread.
     */
    public static Workload on(ExecutorService executor, Workload workload) {
        return new OnExecutor(executor, workload);
    }

    /**
     * A workload that runs {@code job} repeatedly for each partition that this broker leads. With a resource of one partition, that is a
     * singleton job of the cluster.
     *
     * <p>Each run is a {@linkplain Ownership#guard guarded action} on a thread of {@code scheduler}. The first one starts as soon as the broker
     * leads, so two runs on different brokers may be closer than {@code pause}. A run that throws is logged, and the schedule continues.
     * After three failures in a row, the cluster's health shows a warning until a run succeeds or the ownership ends.
     * Runs are skipped while the ownership is suspended or the partition's previous run on this broker continues. They are never interrupted.
     *
     * @param pause the time from the end of one run to the start of the next
     * @throws IllegalArgumentException unless {@code pause} is positive
     * @since 0.2.0
     */
    public static Workload periodic(ScheduledExecutorService scheduler, Duration pause, Job job) {
        return new PeriodicWorkload(scheduler, pause, job, null);
    }

    /**
     * Like {@link #periodic}, and keeps the pause across restarts and changes of owner. The end time of each successful run is the partition's
     * {@linkplain Ownership#saveCheckpoint checkpoint}, so the job must not save one itself. A new owner first runs the job when the pause
     * since that time is over, or immediately if there is none.
     *
     * <p>A crash or a failover may repeat a run. An expired lease does not, if the same broker leads again at the same epoch.
     * The brokers' wall clocks decide; a stored time in the future delays the run by one pause at most.
     * An upgraded cluster may need {@code muster features finalize} first. Until then nothing is stored, and a warning is logged.
     *
     * @param pause the time from the end of one run to the start of the next
     * @throws IllegalArgumentException unless {@code pause} is positive
     * @since 0.4.0
     */
    public static Workload periodicWithCheckpoint(ScheduledExecutorService scheduler, Duration pause, Job job) {
        return new PeriodicWorkload(scheduler, pause, job, new LastRun(InstantSource.system()));
    }

    /**
     * The work of a {@link #periodic} workload.
     *
     * @since 0.2.0
     */
    @FunctionalInterface
    public interface Job {
        /** Runs once, inside the guard of {@code ownership}. */
        void run(Ownership ownership) throws Exception;
    }

    private record OnExecutor(ExecutorService executor, Workload workload) implements Forwarding {
        private interface Call {
            void run() throws Exception;
        }

        /** An interrupt is passed on. The next call for the partition must not overlap this one, so it still waits for its end. */
        private void call(Call call) throws Exception {
            AtomicBoolean claimed = new AtomicBoolean();
            Semaphore ended = new Semaphore(0);
            Future<?> done = executor.submit(() -> {
                if (claimed.compareAndSet(false, true)) {
                    try {
                        call.run();
                    } finally {
                        ended.release();
                    }
                }
                return null;
            });
            try {
                done.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Exception failure) {
                    throw failure;
                }
                if (e.getCause() instanceof Error error) {
                    throw error;
                }
                throw e;
            } catch (InterruptedException e) {
                boolean hasStarted = !claimed.compareAndSet(false, true);
                done.cancel(true);
                if (hasStarted) {
                    ended.acquireUninterruptibly();
                }
                throw e;
            }
        }

        @Override
        public @Nullable CompletionStage<?> prepareAsync(Preparation preparation) throws Exception {
            AtomicReference<@Nullable CompletionStage<?>> stage = new AtomicReference<>();
            try {
                call(() -> stage.set(workload.prepareAsync(preparation)));
            } catch (InterruptedException e) {
                if (stage.get() == null) { // otherwise its work goes on until the stage completes
                    throw e;
                }
            }
            return stage.get();
        }

        @Override
        public void leaseSuspended() throws Exception {
            call(workload::leaseSuspended);
        }

        @Override
        public void leaseResumed() throws Exception {
            call(workload::leaseResumed);
        }

        @Override
        public void prepare(Partition partition) throws Exception {
            call(() -> workload.prepare(partition));
        }

        @Override
        public void lead(Ownership ownership) throws Exception {
            call(() -> workload.lead(ownership));
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) throws Exception {
            call(() -> workload.release(ownership, timeLeft));
        }

        @Override
        public void replicasChanged(ReplicaView view) throws Exception {
            call(() -> workload.replicasChanged(view));
        }

        @Override
        public @Nullable LogPosition position(Partition partition) throws Exception {
            AtomicReference<@Nullable LogPosition> position = new AtomicReference<>();
            call(() -> position.set(workload.position(partition)));
            return position.get();
        }

        @Override
        public HandledResources handled() {
            return Restricted.of(workload);
        }

        @Override
        public @Nullable Workload targetOf(Partition partition) {
            return workload;
        }

        @Override
        public void beforeRelease(Ownership ownership, Duration timeLeft) throws Exception {
            call(() -> workload.beforeRelease(ownership, timeLeft));
        }

        @Override
        public void propertiesChanged(Partition partition, Map<String, String> properties) throws Exception {
            call(() -> workload.propertiesChanged(partition, properties));
        }

        @Override
        public void drop(Partition partition) throws Exception {
            call(() -> workload.drop(partition));
        }

        @Override
        public @Nullable String unhealthyReason() {
            return workload.unhealthyReason();
        }
    }

    private static final class ByResource implements Forwarding {
        private final Map<String, Workload> workloads;

        ByResource(Map<String, Workload> workloads) {
            if (workloads.isEmpty()) {
                throw new IllegalArgumentException("No workload given; specify at least one resource.");
            }
            this.workloads = new TreeMap<>(workloads);
        }

        private Workload of(Partition partition) {
            Workload workload = workloads.get(partition.resource());
            if (workload == null) {
                throw new IllegalStateException("This broker has no workload for the resource " + partition.resource()
                        + ", only for " + String.join(", ", workloads.keySet()));
            }
            return workload;
        }

        @Override
        public void prepare(Partition partition) throws Exception {
            of(partition).prepare(partition);
        }

        @Override
        public @Nullable CompletionStage<?> prepareAsync(Preparation preparation) throws Exception {
            return of(preparation.partition()).prepareAsync(preparation);
        }

        @Override
        public void leaseSuspended() throws Exception {
            tellAll(Workload::leaseSuspended);
        }

        @Override
        public void leaseResumed() throws Exception {
            tellAll(Workload::leaseResumed);
        }

        private interface Event {
            void tell(Workload workload) throws Exception;
        }

        /** Tells each workload once, also after another one has failed. */
        private void tellAll(Event event) throws Exception {
            Exception failure = null;
            for (Workload each : workloads.values().stream().distinct().toList()) {
                try {
                    event.tell(each);
                } catch (Exception e) {
                    failure = failure == null ? e : failure;
                }
            }
            if (failure != null) {
                throw failure;
            }
        }

        @Override
        public void lead(Ownership ownership) throws Exception {
            of(ownership.partition()).lead(ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) throws Exception {
            of(ownership.partition()).release(ownership, timeLeft);
        }

        @Override
        public void replicasChanged(ReplicaView view) throws Exception {
            of(view.partition()).replicasChanged(view);
        }

        @Override
        public @Nullable LogPosition position(Partition partition) throws Exception {
            return of(partition).position(partition);
        }

        @Override
        public HandledResources handled() {
            return HandledResources.only(workloads.keySet());
        }

        @Override
        public @Nullable Workload targetOf(Partition partition) {
            return workloads.get(partition.resource());
        }

        @Override
        public void beforeRelease(Ownership ownership, Duration timeLeft) throws Exception {
            of(ownership.partition()).beforeRelease(ownership, timeLeft);
        }

        @Override
        public void propertiesChanged(Partition partition, Map<String, String> properties) throws Exception {
            of(partition).propertiesChanged(partition, properties);
        }

        @Override
        public void drop(Partition partition) throws Exception {
            of(partition).drop(partition);
        }

        @Override
        public String unhealthyReason() {
            Set<Workload> asked = new HashSet<>();
            for (Map.Entry<String, Workload> each : workloads.entrySet()) {
                String reason = asked.add(each.getValue()) ? each.getValue().unhealthyReason() : null;
                if (reason != null && !reason.isEmpty()) {
                    return each.getKey() + ": " + reason;
                }
            }
            return "";
        }
    }
}
