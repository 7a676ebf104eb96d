package io.muster.agent.core.report;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.JobFigures;
import io.muster.agent.core.port.JobUpdate;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.agent.core.rollout.FailingJobs;
import io.muster.rpc.v1.JobOrder;
import io.muster.rpc.v1.JobReport;
import io.muster.rpc.v1.JobState;
import io.muster.rpc.v1.StatusUpdate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The periodic jobs of this broker's ownerships: their reports to the controller, their figures for the meters, and the runs that operators
 * order. A heartbeat has the newest state of as many changed jobs as fit, and the others follow in turn. Thread-safe.
 */
public final class JobReports implements AgentListener {
    /** For the first report of a job, and its change of {@code failing}: several hundred in a heartbeat. */
    private static final int URGENT_BYTES = 1 << 16;
    /** For other changes, of which short pauses make any number. */
    private static final int ROUTINE_BYTES = 1 << 13;
    /** A client's retry repeats an order. */
    private static final int ORDERS_REMEMBERED = 256;

    private record Job(OwnershipHandle ownership, JobUpdate update, long updatedNs) {
        long overdueNs(long nowNs) {
            Duration left = update.untilOverdue();
            return left == null
                    ? 0
                    : Math.max(0, TimeUnit.NANOSECONDS.convert(left.negated().plusNanos(nowNs - updatedNs)));
        }
    }

    /** The jobs of one resource name. */
    private static final class Group {
        /** Those of one partition are by {@link JobUpdate#job}. */
        private final Map<Partition, Map<Object, Job>> jobs = new LinkedHashMap<>();

        private long failures;

        Stream<Job> all() {
            return jobs.values().stream().flatMap(ofPartition -> ofPartition.values().stream());
        }
    }

    private final LongSupplier clock;
    private final Executor application;
    private final AgentListener meters;
    private final FailingJobs failing;
    private final Map<String, Group> byResource = new LinkedHashMap<>();
    /** These two keep a job beyond its release, so that its last run is reported. */
    private final Map<Partition, Job> urgent = new LinkedHashMap<>();

    private final Map<Partition, Job> routine = new LinkedHashMap<>();
    private final Set<Ownership> pending = new HashSet<>();
    private final Deque<Long> knownOrders = new ArrayDeque<>();
    private List<Long> takenOrders = List.of();

    /** @param application runs code of the application on another thread */
    public JobReports(LongSupplier clock, Executor application, AgentListener meters, FailingJobs failing) {
        this.failing = failing;
        this.clock = clock;
        this.application = application;
        this.meters = meters;
    }

    public synchronized void changed(OwnershipHandle ownership, JobUpdate update) {
        Partition partition = ownership.partition();
        Group group = byResource.get(partition.resource());
        Map<Object, Job> jobs = group == null ? null : group.jobs.get(partition);
        JobState earlier = jobs != null && shown(jobs).ownership == ownership
                ? shown(jobs).update.state()
                : null;
        if (earlier == null && ownership.refusesActions()) {
            return; // its release may be over
        }
        if (update.equals(JobUpdate.PENDING)) {
            pending.add(ownership);
            return;
        }
        pending.remove(ownership);
        if (group == null) {
            group = begin(partition.resource());
        }
        if (jobs == null || earlier == null) {
            jobs = new LinkedHashMap<>(2);
            group.jobs.put(partition, jobs);
        }
        Job before = jobs.put(update.job(), new Job(ownership, update, clock.getAsLong()));
        long newFailures = update.ownFailures() - (before == null ? 0 : before.update.ownFailures());
        group.failures += Math.max(0, newFailures);
        if (newFailures != 0 && update.blamesProcess()) {
            failing.changed(ownership, update.ownFailures(), update.state().getError());
        }
        Job job = shown(jobs);
        JobState state = job.update.state();
        if (earlier == null || earlier.getFailing() != state.getFailing() || urgent.containsKey(partition)) {
            routine.remove(partition);
            urgent.put(partition, job);
        } else if (!state.equals(earlier)) {
            routine.put(partition, job);
        }
    }

    /**
     * A partition has one report: that of its first failing job, or else of the first periodic one that has run. The controller keeps the previous owner's
     * failure until it hears of a run.
     */
    private static Job shown(Map<Object, Job> jobs) {
        return Collections.min(
                jobs.values(),
                Comparator.comparing((Job job) -> !job.update.state().getFailing())
                        .thenComparing(job -> !job.update.blamesProcess())
                        .thenComparing(job -> !job.update.hasRun()));
    }

    private Group begin(String resource) {
        Group group = new Group();
        byResource.put(resource, group);
        meters.jobsBegan(resource, () -> figures(group));
        return group;
    }

    @Override
    public synchronized void released(Ownership ownership, ReleaseOutcome outcome, long sinceClosedNs) {
        String resource = ownership.partition().resource();
        Group group = byResource.get(resource);
        pending.remove(ownership);
        if (group != null && group.jobs.remove(ownership.partition()) != null && group.jobs.isEmpty()) {
            byResource.remove(resource);
            meters.jobsEnded(resource);
        }
    }

    private Stream<Job> all() {
        return byResource.values().stream().flatMap(Group::all);
    }

    // ---- the session

    /** A new session may be with a new controller. */
    public synchronized void repeatAll() {
        routine.clear();
        urgent.clear();
        byResource
                .values()
                .forEach(group -> group.jobs.forEach((partition, jobs) -> urgent.put(partition, shown(jobs))));
    }

    public synchronized void fill(StatusUpdate.Builder status) {
        take(urgent, URGENT_BYTES, status);
        take(routine, ROUTINE_BYTES, status);
        status.setOmitsJobs(!urgent.isEmpty() || !pending.isEmpty()).addAllTakenJobOrders(takenOrders);
    }

    private static void take(Map<Partition, Job> unsent, int bytesMax, StatusUpdate.Builder status) {
        Iterator<Job> jobs = unsent.values().iterator();
        for (int bytes = 0; bytes < bytesMax && jobs.hasNext(); ) {
            Job job = jobs.next();
            jobs.remove();
            JobReport report = JobReport.newBuilder()
                    .setResourceId(job.ownership.partition().resourceId())
                    .setPartition(job.ownership.partition().number())
                    .setLeaderEpoch(job.ownership.epoch())
                    .setState(job.update.state())
                    .setHasRun(job.update.hasRun())
                    .build();
            status.addJobs(report);
            bytes += report.getSerializedSize();
        }
    }

    /** The orders of a renewal. */
    public synchronized void ordered(List<JobOrder> orders) {
        takenOrders = orders.stream().map(JobOrder::getOffset).toList();
        for (JobOrder order : orders) {
            if (!knownOrders.contains(order.getOffset())) {
                knownOrders.addLast(order.getOffset());
                all().filter(job -> isMeant(job.ownership, order))
                        .forEach(job -> application.execute(job.update.runNow()));
            }
        }
        while (knownOrders.size() > Math.max(ORDERS_REMEMBERED, orders.size())) {
            knownOrders.removeFirst();
        }
    }

    private static boolean isMeant(Ownership ownership, JobOrder order) {
        Partition partition = ownership.partition();
        return partition.resourceId() == order.getResourceId()
                && (!order.hasPartition() || partition.number() == order.getPartition())
                && ownership.epoch() < order.getOffset();
    }

    // ---- the meters

    public synchronized int failingCount() {
        return (int) all().filter(job -> job.update.state().getFailing()).count();
    }

    private synchronized JobFigures figures(Group group) {
        long nowNs = clock.getAsLong();
        return new JobFigures(
                group.all()
                        .mapToLong(job -> job.update.state().getLastSuccessMs())
                        .filter(timeMs -> timeMs > 0)
                        .min()
                        .orElse(0),
                group.failures,
                group.all().mapToLong(job -> job.overdueNs(nowNs)).max().orElse(0));
    }
}
