package io.muster;

import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Preparation;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import io.muster.agent.core.port.DropPermit;
import io.muster.agent.work.Boundary;
import io.muster.agent.work.Forwarding;
import io.muster.agent.work.NoWorkload;
import io.muster.agent.work.Restricted;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.text.OneLine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Factories and combinators for workloads. Stateless. */
public final class Workloads {
    private Workloads() {}

    /**
     * Dispatches to a workload by resource name. The broker {@linkplain Muster.Builder#handles handles} only these resources, and is unhealthy
     * if one of the workloads is.
     */
    public static Workload byResource(Map<String, Workload> workloads) {
        if (workloads.isEmpty()) {
            throw new IllegalArgumentException("No workload given; specify at least one resource.");
        }
        return new ByResource(workloads, null, Entries.WORKLOADS);
    }

    /** Calls {@code workload} for these resources and no others. */
    static Workload only(Set<String> resources, Workload workload) {
        return new ByResource(
                resources.stream().collect(Collectors.toMap(name -> name, name -> workload)), null, Entries.NAMES);
    }

    /** @param others gets the remaining resources that it handles; null for none */
    static Workload withSingletons(Map<String, Workload> singletons, @Nullable Workload others) {
        if (singletons.isEmpty()) {
            return others == null ? new NoWorkload() : others;
        }
        return new ByResource(singletons, others, Entries.SINGLETONS);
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
     * The cluster's health then shows a warning until a run succeeds; for a job that is due again within a minute, after three failures in a row.
     * A run waits while the ownership is suspended, and none starts while the partition's previous run on this broker continues.
     *
     * <p>A run is interrupted when another owner may start: on a fence, a failed replica or a newer grant, at the limit of a stop, and
     * shortly before the session expires without a lease. The interrupt is cleared afterwards.
     *
     * <p>A run is <em>cut short</em> if it was interrupted, if the ownership refused an action, or if {@link Ownership#isValid} was false on its
     * thread, on one that it started or in a parallel stream. However it returns, it is then neither done nor a failure, and is repeated. That does
     * not apply to a run that goes on after a suspension with a step that is admitted.
     *
     * @param pause the time from the end of one run to the start of the next
     * @throws IllegalArgumentException unless {@code pause} is positive
     * @since 0.2.0
     */
    public static Workload periodic(ScheduledExecutorService scheduler, Duration pause, Job job) {
        return new PeriodicWorkload(scheduler, new PauseTimetable(pause), null, JobEnvironment.SYSTEM, job);
    }

    /**
     * Like {@link #periodic}, and keeps the pause across restarts and changes of owner. The end time of each successful run is the partition's
     * {@linkplain Ownership#saveCheckpoint checkpoint}, so the job must not save one itself. A new owner first runs the job when the pause
     * since that time is over, or immediately if there is none.
     *
     * <p>A crash or a failover may repeat a run. An expired lease does not, if the same broker leads again at the same epoch.
     * The brokers' wall clocks decide; a stored time in the future delays the run by one pause at most.
     *
     * @param pause the time from the end of one run to the start of the next
     * @throws IllegalArgumentException unless {@code pause} is positive
     * @since 0.4.0
     */
    public static Workload periodicWithCheckpoint(ScheduledExecutorService scheduler, Duration pause, Job job) {
        return new PeriodicWorkload(
                scheduler, new PauseTimetable(pause), new JobCheckpoints(), JobEnvironment.SYSTEM, job);
    }

    /**
     * Like {@link #periodic(ScheduledExecutorService, Duration, Job)}, at the times of a schedule. Nothing is stored, so each new owner begins
     * with {@link Schedule#first}, and a run that is due during a change of owner may be skipped or repeated.
     *
     * @since 0.5.0
     */
    public static Workload periodic(ScheduledExecutorService scheduler, Schedule schedule, Job job) {
        return new PeriodicWorkload(scheduler, new CalendarTimetable(schedule), null, JobEnvironment.SYSTEM, job);
    }

    /**
     * Like {@link #periodic(ScheduledExecutorService, Duration, Job)}, at the times of a schedule that continues across restarts and changes of
     * owner. The last {@link Run} is the partition's {@linkplain Ownership#saveCheckpoint checkpoint}, so the job must not save one itself.
     * A time that has passed is due immediately, so a run whose owner has died is late, not skipped. The exception is a time that was never due,
     * because a release has changed the schedule since; the schedule is then asked for the time after a run that ends now.
     *
     * <p>A run is repeated only if it is cut short, or if its broker fails or loses the partition before the save commits. A run that throws counts as done. The
     * brokers' clocks may differ by up to five minutes; a stored run that is further ahead starts the schedule again.
     *
     * @since 0.5.0
     */
    public static Workload periodicWithCheckpoint(ScheduledExecutorService scheduler, Schedule schedule, Job job) {
        return new PeriodicWorkload(
                scheduler, new CalendarTimetable(schedule), new JobCheckpoints(), JobEnvironment.SYSTEM, job);
    }

    /**
     * A workload that runs {@code step} repeatedly for each key of a set that the application {@linkplain KeyedWorkload#setKeys supplies}, on the
     * owner of the key's partition. Each step is a {@linkplain Ownership#guard guarded action} on a virtual thread of its own, so a key that
     * blocks delays no other. A key never has two steps at a time. Its first one starts as soon as this member has the key and its partition.
     *
     * <p>A step that throws is logged, counted, and retried after the pause or a backoff of a second to a minute, whichever is longer. The cluster's
     * health names the key as for a {@linkplain #periodic periodic job}. The partition stays, and the rollout gate stays open.
     *
     * <p>A hand-over interrupts the steps that outlast the release timeout, and waits for them.
     *
     * @param pause the time from the end of a key's step to the start of its next
     * @throws IllegalArgumentException unless {@code pause} is positive
     * @since 0.7.0
     */
    public static KeyedWorkload perKey(Duration pause, KeyJob step) {
        if (!Objects.requireNonNull(pause, "the pause").isPositive()) {
            throw new IllegalArgumentException(
                    "The pause between the steps of a key is " + pause + "; make it positive.");
        }
        return new KeyedWorkload(pause, step);
    }

    /**
     * Like {@link #perKey(Duration, KeyJob)}, for a long-lived worker, such as the consumer of a queue. <b>The call is not guarded: the worker
     * must run each of its steps in {@link Ownership#guard}.</b> It is started again a second after it has returned or was refused.
     *
     * <p>A hand-over or the removal of its key interrupts it as soon as it is between two steps. Within a step, a hand-over interrupts it at the release
     * timeout, and a removal after a second. The next owner waits for its end, as for {@link Workload#release}.
     *
     * @since 0.7.0
     */
    public static KeyedWorkload perKey(KeyJob worker) {
        return new KeyedWorkload(null, worker);
    }

    /**
     * The work of one key; see {@link #perKey(Duration, KeyJob)}.
     *
     * @since 0.7.0
     */
    @FunctionalInterface
    public interface KeyJob {
        /**
         * Runs once.
         *
         * @param ownership that of the key's partition, whose keys share its epoch, checkpoint and load. It also ends when the key is removed
         */
        void run(String key, Ownership ownership) throws Exception;
    }

    /**
     * The times at which a job runs. It is called on a thread of the job's scheduler. If it throws, that counts as a failed run, and it is called
     * again after a second.
     *
     * <pre>{@code
     * Schedule hourly = last -> last.start().truncatedTo(ChronoUnit.HOURS).plus(1, ChronoUnit.HOURS);
     * }</pre>
     *
     * @since 0.5.0
     */
    @FunctionalInterface
    public interface Schedule {
        /**
         * When the run after {@code last} is due. Derive it from {@code last}, not from the current time, or a failover may skip a run. Counted
         * from {@link Run#start}, missed times become one run. Counted from {@link Run#due}, each gets its own.
         *
         * @return null if there is no further run
         */
        @Nullable
        Instant next(Run last);

        /**
         * When the first run is due. By default, that is as after a run at {@code since}.
         *
         * @param since when the job was first led
         * @return null if there is no run
         */
        default @Nullable Instant first(Instant since) {
            return next(new Run(since, since, since));
        }
    }

    /**
     * One run of a job with a {@link Schedule}, by the wall clock of the broker that made it.
     *
     * @param due the time that the schedule gave for it
     * @param start when it started; not before {@code due}
     * @param end when it returned or threw; not before {@code start}
     * @since 0.5.0
     */
    public record Run(Instant due, Instant start, Instant end) {}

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

        /** An interrupt is passed on. The next call for the partition must not overlap this one, so it still waits for its end. */
        private void call(Boundary.Call own) throws Exception {
            Boundary.Call call = Boundary.handOver(own);
            AtomicBoolean claimed = new AtomicBoolean();
            Semaphore ended = new Semaphore(0);
            Future<?> done = executor.submit(() -> {
                if (claimed.compareAndSet(false, true)) {
                    try {
                        call.make();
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
            call(DropPermit.handOver(() -> workload.drop(partition))::run);
        }

        @Override
        public @Nullable String unhealthyReason() {
            return workload.unhealthyReason();
        }
    }

    /** What the entries of a {@link ByResource} are. */
    private enum Entries {
        WORKLOADS,
        SINGLETONS,
        /** The resources of one workload. */
        NAMES
    }

    private static final class ByResource implements Forwarding {
        private final Map<String, Workload> workloads;
        private final @Nullable Workload others;
        private final Entries entries;

        ByResource(Map<String, Workload> workloads, @Nullable Workload others, Entries entries) {
            this.entries = entries;
            this.workloads = new TreeMap<>(workloads);
            this.others = others;
        }

        private Workload of(Partition partition) {
            Workload workload = targetOf(partition);
            if (workload == null) {
                throw new IllegalStateException("This broker has no workload for the resource " + partition.resource()
                        + ", only for "
                        + OneLine.abbreviate(
                                String.join(", ", new TreeSet<>(handled().names())), 200));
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
            List<Workload> all = new ArrayList<>(workloads.values());
            if (others != null) {
                all.add(others);
            }
            for (Workload each : all.stream().distinct().toList()) {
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
            if (entries == Entries.SINGLETONS
                    && workloads.containsKey(ownership.partition().resource())) {
                Singletons.check(ownership.resource());
            }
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
            HandledResources rest = others == null ? HandledResources.NONE : Restricted.of(others);
            if (rest.equals(HandledResources.ALL)) {
                return rest;
            }
            Set<String> names = new HashSet<>(rest.names());
            names.addAll(workloads.keySet());
            return HandledResources.only(names);
        }

        @Override
        public @Nullable Workload targetOf(Partition partition) {
            Workload named = workloads.get(partition.resource());
            return named == null ? others : named;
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
        public @Nullable String unhealthyReason() {
            Set<Workload> asked = new HashSet<>();
            for (Map.Entry<String, Workload> each : workloads.entrySet()) {
                String reason = asked.add(each.getValue()) ? each.getValue().unhealthyReason() : null;
                if (reason != null && !reason.isEmpty()) {
                    return entries == Entries.NAMES ? reason : each.getKey() + ": " + reason;
                }
            }
            return others == null ? "" : others.unhealthyReason();
        }
    }
}
