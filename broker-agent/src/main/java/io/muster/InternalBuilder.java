package io.muster;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.agent.core.port.JobPort;
import io.muster.agent.core.port.JobUpdate;
import io.muster.metadata.image.broker.JobOrigins;
import io.muster.routes.Leader;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What the Spring Boot starter and the testkit need of a member beyond the public API. Not for applications: it can change in any release. Stateless. */
public final class InternalBuilder {
    private InternalBuilder() {}

    /** The last ownership of each open entry in an election. It may have ended. */
    public static List<Ownership> ownershipsOfEntries(Muster member) {
        return member.entries()
                .flatMap(entry -> Stream.ofNullable(entry.ownership()))
                .toList();
    }

    /** A candidacy without a member. Whoever changes {@code owner} signals the entry. */
    public static Candidacy candidacy(
            ElectionEntry entry, int nodeId, Supplier<Optional<Leader>> owner, Runnable leave) {
        return new Candidacy(entry, nodeId, owner::get, leave);
    }

    /** False if the member would refuse to join with this workload, because it names no resource for it. */
    public static boolean hasResources(Muster.Builder member, Workload workload) {
        return member.hasResourcesFor(workload);
    }

    /** True if the workload gets the calls of an open entry in an election. */
    public static boolean hasEntered(Muster member, Workload workload) {
        return member.entries().anyMatch(entry -> entry.workload() == workload);
    }

    /** Says that a periodic job will be started for this ownership, so that its last run stays visible meanwhile. */
    public static void expectJob(Ownership ownership) {
        JobPort.of(ownership).report(JobUpdate.PENDING);
    }

    /** {@link Workloads#periodicWithCheckpoint} in the time of a simulation. */
    public static Workload simulatedJob(
            ScheduledExecutorService scheduler,
            Duration pause,
            LongSupplier nanoClock,
            Executor interrupts,
            Workloads.Job job) {
        InstantSource clock = () -> Instant.EPOCH.plusNanos(nanoClock.getAsLong());
        return new PeriodicWorkload(
                scheduler,
                new PauseTimetable(pause),
                new JobCheckpoints(),
                new JobEnvironment(clock, nanoClock, interrupts),
                job);
    }

    /**
     * Declares that the names of some singletons were derived from code. The member is refused if a running one derives such a name in another
     * application and from another class.
     *
     * @param classes the name of each job's class, by the name of the job
     * @return completes when the names are accepted; the jobs must not run before
     */
    public static CompletionStage<?> deriveNames(
            Muster.Builder member, String application, Map<String, String> classes) {
        return member.deriveNames(JobOrigins.of(application, classes));
    }
}
