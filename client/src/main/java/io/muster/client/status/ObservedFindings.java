package io.muster.client.status;

import static io.muster.client.status.Findings.finding;
import static io.muster.rpc.v1.Finding.Severity.CRITICAL;
import static io.muster.rpc.v1.Finding.Severity.HEALTHY;
import static io.muster.rpc.v1.Finding.Severity.WARNING;

import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.JobInfo;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionTrouble;
import io.muster.rpc.v1.RefusedBroker;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.ReplicaStatus.State;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The findings that follow from the observed status.  Pure. */
final class ObservedFindings {
    /** One long pause causes a single lapse. */
    private static final int LAPSES_MIN = 3;

    private static final int GIVE_UPS_MIN = 3;

    private ObservedFindings() {}

    static List<Finding> of(ClusterStatus cluster) {
        return Stream.concat(
                        cluster.getObservedTroublesList().stream().map(ObservedFindings::partitions), brokers(cluster))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<Finding> partitions(PartitionTrouble trouble) {
        String these = Findings.partitionsHave(trouble.getCount());
        PartitionInfo first = trouble.getExamplesList().stream().findFirst().orElse(PartitionInfo.getDefaultInstance());
        Predicate<ReplicaStatus> isOwner =
                replica -> replica.getBrokerId() == first.getLeader() || replica.getBrokerId() == first.getReleasing();
        return switch (trouble.getKind()) {
            case NOT_SERVING ->
                Optional.of(finding(
                        CRITICAL,
                        these + "an owner that is not serving." + example(first, isOwner),
                        "muster partitions list --unserved",
                        "MusterPartitionsUnserved"));
            case NOT_REPORTED ->
                Optional.of(finding(
                        WARNING,
                        these + "a leader that has not reported whether it is serving.",
                        "muster partitions describe " + name(first),
                        "MusterPartitionsUnserved"));
            case FAILING ->
                Optional.of(finding(
                        WARNING,
                        these + "a failing replica." + example(first, replica -> replica.getState() == State.FAILING),
                        "muster partitions list --failing",
                        "MusterCallbacksFail"));
            case STUCK ->
                Optional.of(finding(
                        WARNING,
                        these + "a stuck replica." + example(first, replica -> replica.getState() == State.STUCK),
                        "muster partitions list --failing",
                        "MusterCallbacksHung"));
            default -> Optional.empty();
        };
    }

    private static String example(PartitionInfo partition, Predicate<ReplicaStatus> isCause) {
        return partition.getObserved().getReplicasList().stream()
                .filter(isCause)
                .findFirst()
                .map(replica -> " " + name(partition) + " is "
                        + replica.getState().name().toLowerCase(Locale.ROOT) + " on broker " + replica.getBrokerId()
                        + (replica.getError().isEmpty() ? "." : ": " + replica.getError()))
                .orElse("");
    }

    private static String name(PartitionInfo partition) {
        return partition.getResource() + "/" + partition.getPartition();
    }

    private static Stream<Optional<Finding>> brokers(ClusterStatus cluster) {
        return Stream.of(
                warn(
                        cluster,
                        BrokerStatus::getSilent,
                        "stopped sending heartbeats to the controller.",
                        "MusterBrokersFenced"),
                warn(
                        cluster,
                        broker -> broker.getVitals().getRecentLapses() >= LAPSES_MIN,
                        "lost the lease at least " + LAPSES_MIN
                                + " times in five minutes, and stopped serving each time.",
                        "MusterLeasesLapse"),
                renewalGap(cluster),
                warn(
                        cluster,
                        broker -> broker.getVitals().getRecentOverlaps() > 0,
                        "detected a partition with two owners in the last 24 hours.",
                        "MusterOwnershipOverlap"),
                warn(
                        cluster,
                        broker -> Findings.isAlmostFull(
                                broker.getVitals().getDataFreeBytes(),
                                broker.getVitals().getDataTotalBytes()),
                        "reported less than 10 % free space in the data directory.",
                        "MusterDiskFull"),
                ofVitals(
                        cluster,
                        WARNING,
                        BrokerVitals::getFeedProblem,
                        "cut off from the metadata",
                        "MusterBrokersFenced"),
                ofVitals(cluster, HEALTHY, BrokerVitals::getOutdatedConfig, "configured with former voters", ""),
                unhandled(cluster),
                neverServed(cluster),
                closedGates(cluster),
                giveUps(cluster),
                failingJobs(cluster),
                cutShortJob(cluster),
                weakResource(cluster, CRITICAL, BrokerVitals::getUnprotectedResource),
                weakResource(cluster, WARNING, BrokerVitals::getRefusedResource),
                refused(cluster.getRefusedBrokersList()));
    }

    private static Optional<Finding> warn(
            ClusterStatus cluster, Predicate<BrokerStatus> isAffected, String problem, String runbook) {
        List<Integer> ids = cluster.getBrokersList().stream()
                .filter(broker -> isAffected.test(broker.getObserved()))
                .map(BrokerInfo::getId)
                .toList();
        return ids.stream()
                .findFirst()
                .map(first -> finding(
                        WARNING,
                        Findings.named("Broker", ids) + " " + problem,
                        "muster brokers describe " + first,
                        runbook));
    }

    /** A notice, because the broker has a lease again. */
    private static Optional<Finding> renewalGap(ClusterStatus cluster) {
        ToLongFunction<BrokerInfo> gapMs =
                broker -> broker.getObserved().getVitals().getLongestRenewalGapMs();
        return cluster.getBrokersList().stream()
                .filter(broker -> gapMs.applyAsLong(broker) > 0)
                .max(Comparator.comparingLong(gapMs))
                .map(worst -> finding(
                        HEALTHY,
                        new RenewalGap(
                                        gapMs.applyAsLong(worst),
                                        worst.getObserved().getVitals().getRecurringRenewalGapMs())
                                .describe("Broker " + worst.getId()),
                        "muster brokers describe " + worst.getId(),
                        "MusterLeasesLapse"));
    }

    private static Optional<Finding> refused(List<RefusedBroker> refused) {
        String brokers = Findings.namedSome(
                "broker", refused.stream().map(RefusedBroker::getId).toList());
        return refused.stream()
                .findFirst()
                .map(first -> finding(
                        WARNING,
                        "The controller rejected the registration of " + brokers + ". " + first.getReason(),
                        "muster brokers list",
                        "MusterBrokersRefused"));
    }

    /** Explains leaderless partitions, which have their own finding, so this does not change the health. */
    private static Optional<Finding> unhandled(ClusterStatus cluster) {
        List<HandledResources> applications = cluster.getBrokersList().stream()
                .map(broker -> HandledResources.of(broker.getWorkload()))
                .filter(workload -> !workload.equals(HandledResources.NONE))
                .toList();
        return cluster.getTroublesList().stream()
                .filter(trouble -> trouble.getKind() == PartitionTrouble.Kind.LEADERLESS && !applications.isEmpty())
                .flatMap(trouble -> trouble.getExamplesList().stream())
                .filter(partition ->
                        applications.stream().allMatch(workload -> workload.excludes(partition.getResource())))
                .findFirst()
                .map(partition -> finding(
                        HEALTHY,
                        "The brokers have no workload for " + partition.getResource()
                                + ". If an application should run it, "
                                + HandledResources.howToHandle(partition.getResource())
                                + ". If a release has removed it for good, run 'muster resources delete "
                                + partition.getResource() + "'.",
                        "muster partitions explain " + name(partition),
                        "MusterPartitionsLeaderless"));
    }

    private static Optional<Finding> neverServed(ClusterStatus cluster) {
        List<BrokerInfo> brokers = cluster.getBrokersList().stream()
                .filter(broker -> BrokerHealth.servedOnlyElsewhere(broker).isPresent())
                .toList();
        return failingCallbacks(
                WARNING,
                brokers,
                (first, all) -> BrokerHealth.describe(
                                "Broker " + first.getId(),
                                BrokerHealth.servedOnlyElsewhere(first).orElseThrow())
                        + ". Check the version and configuration of " + all + " before you restart any other.");
    }

    /**
     * A notice: the gate can stay closed for as long as a job's pause while all work is served, and a script that waits for a healthy cluster
     * must still reach the restart that repairs it.
     */
    private static Optional<Finding> closedGates(ClusterStatus cluster) {
        List<BrokerInfo> brokers = cluster.getBrokersList().stream()
                .filter(broker ->
                        RolloutGates.of(broker).filter(RolloutGates::hasFailed).isPresent())
                .toList();
        return failingCallbacks(
                HEALTHY,
                brokers,
                (first, all) -> (brokers.size() == 1 ? "" : "Failures have closed the rollout gates of " + all + ". ")
                        + RolloutGates.describe(
                                "Broker " + first.getId(),
                                RolloutGates.of(first).orElseThrow()) + ".");
    }

    /** @param sentence gets the first of the brokers, and the names of all */
    private static Optional<Finding> failingCallbacks(
            Finding.Severity level, List<BrokerInfo> brokers, BiFunction<BrokerInfo, String, String> sentence) {
        String all =
                Findings.named("broker", brokers.stream().map(BrokerInfo::getId).toList());
        return brokers.stream()
                .findFirst()
                .map(first -> finding(
                        level,
                        sentence.apply(first, all),
                        "muster brokers describe " + first.getId(),
                        "MusterCallbacksFail"));
    }

    private static Optional<Finding> failingJobs(ClusterStatus cluster) {
        if (!cluster.hasFailingJob()) {
            return Optional.empty();
        }
        int count = cluster.getObserved().getFailingJobs();
        JobInfo first = cluster.getFailingJob();
        return Optional.of(finding(
                WARNING,
                (count == 1 ? "A periodic job is failing. " : count + " periodic jobs are failing, such as ")
                        + first.getResource() + "/" + first.getPartition() + ": "
                        + first.getState().getError(),
                "muster jobs list --failing",
                Findings.JOBS_FAIL));
    }

    private static Optional<Finding> cutShortJob(ClusterStatus cluster) {
        JobInfo job = cluster.getCutShortJob();
        String name = job.getResource() + "/" + job.getPartition();
        return !cluster.hasCutShortJob()
                ? Optional.empty()
                : Optional.of(finding(
                        WARNING,
                        "The last " + job.getState().getCutShortRuns() + " runs of the periodic job " + name
                                + " were cut short by hand-overs or expired leases, and none has finished since.",
                        "muster partitions describe " + name,
                        Findings.JOBS_FAIL));
    }

    private static Optional<Finding> weakResource(
            ClusterStatus cluster, Finding.Severity level, Function<BrokerVitals, String> problem) {
        return failingCallbacks(
                level,
                withProblem(cluster, problem),
                (first, all) ->
                        "On " + all + ", " + problem.apply(first.getObserved().getVitals()) + ".");
    }

    /** @param problem a broker's own words; empty if it is not in this state */
    private static Optional<Finding> ofVitals(
            ClusterStatus cluster,
            Finding.Severity level,
            Function<BrokerVitals, String> problem,
            String state,
            String runbook) {
        List<BrokerInfo> brokers = withProblem(cluster, problem);
        List<Integer> ids = brokers.stream().map(BrokerInfo::getId).toList();
        return brokers.stream()
                .findFirst()
                .map(first -> finding(
                        level,
                        Findings.named("Broker", ids) + (ids.size() == 1 ? " is " : " are ") + state
                                + (ids.size() == 1 ? ": " : ". Broker " + first.getId() + " says: ")
                                + problem.apply(first.getObserved().getVitals()) + ".",
                        "muster brokers describe " + first.getId(),
                        runbook));
    }

    private static List<BrokerInfo> withProblem(ClusterStatus cluster, Function<BrokerVitals, String> problem) {
        return cluster.getBrokersList().stream()
                .filter(broker ->
                        !problem.apply(broker.getObserved().getVitals()).isEmpty())
                .toList();
    }

    private static Optional<Finding> giveUps(ClusterStatus cluster) {
        ToIntFunction<BrokerInfo> count =
                broker -> broker.getObserved().getVitals().getRecentGiveUps();
        int total = cluster.getBrokersList().stream().mapToInt(count).sum();
        return cluster.getBrokersList().stream()
                .max(Comparator.comparingInt(count))
                .filter(worst -> total >= GIVE_UPS_MIN)
                .map(worst -> finding(
                        WARNING,
                        "Applications gave up partitions " + total + " times in the last minute. Broker "
                                + worst.getId() + " gave up "
                                + worst.getObserved().getVitals().getLastGiveUp(),
                        "muster history --broker " + worst.getId(),
                        "MusterCallbacksFail"));
    }
}
