package io.muster.client.status;

import static io.muster.rpc.v1.Finding.Severity.CRITICAL;
import static io.muster.rpc.v1.Finding.Severity.HEALTHY;
import static io.muster.rpc.v1.Finding.Severity.WARNING;

import io.muster.client.locate.UnreachableController;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.record.PeerVersion;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.PartitionTrouble;
import io.muster.rpc.v1.StatusReport;
import io.muster.text.Lengths;
import io.muster.text.OneLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What is wrong with a cluster, and where to begin. Pure. */
public final class Findings {
    /** The runbook of the finding about failing periodic jobs. */
    public static final String JOBS_FAIL = "MusterJobsFail";

    /** There is a controller: it is busy, has not raised an old log yet, or does not accept this caller. */
    private static final Set<ErrorCode> REFUSALS =
            Set.of(ErrorCode.FAILED_PRECONDITION, ErrorCode.OVERLOADED, ErrorCode.PERMISSION_DENIED);

    private static final int NAMED = 5;
    private static final double DISK_FREE_MIN = 0.1;
    private static final double DISK_BYTES_ENOUGH = 5e9;

    /** Every move has a replica that is not ready yet. */
    private static final long NOT_READY_MS_MAX = Duration.ofMinutes(30).toMillis();

    private static final long UNSETTLED_MS_MAX = Duration.ofMinutes(15).toMillis();

    private final List<Finding> found = new ArrayList<>();
    /** Nodes that a finding names already: a dead broker is not also reported as a node that gives no answer. */
    private final Set<Integer> explained = new HashSet<>();

    /** The observed state by broker id. What it covers is not repeated from the poll of the nodes. */
    private final Map<Integer, BrokerStatus> observed = new HashMap<>();

    /** The running voters that have left the quorum. */
    private final Set<Integer> halted = new HashSet<>();

    private Findings() {}

    /**
     * Adds the findings and the health to a report. One that is already pending has an outdated status.
     *
     * @param failure why the controller gave no status; null if it did
     */
    public static StatusReport judge(StatusReport.Builder report, @Nullable MusterException failure, long nowMs) {
        Findings findings = new Findings();
        report.setStale(failure != null).setClusterName(clusterName(report));
        findings.haltedVoters(report.getNodesList(), failure == null ? WARNING : CRITICAL);
        findings.found.addAll(MembershipFindings.of(report));
        if (failure != null && REFUSALS.contains(failure.code())) {
            findings.add(WARNING, String.valueOf(failure.getMessage()), "muster brokers list", "");
        } else if (failure != null && failure.getCause() instanceof UnreachableController) {
            findings.add(WARNING, "The cluster's health is unknown. " + failure.getMessage(), "muster nodes", "");
            report.getNodesList().stream()
                    .filter(node -> !node.getFailure().isEmpty())
                    .forEach(node -> findings.explained.add(node.getId()));
        } else if (failure != null) {
            Outage outage = Outage.of(report);
            findings.add(
                    CRITICAL,
                    outage.summary() + " Nothing can change or fail over. " + remainingWork(report.getNodesList()) + " "
                            + (findings.halted.isEmpty()
                                    ? outage.advice()
                                    : "Start the stopped voters that still have their files, but restart no running one before you have read docs/voter-refused.md."),
                    "muster nodes",
                    "MusterNoController");
        } else {
            findings.brokers(report.getCluster());
            findings.observed(report.getCluster());
            findings.voters(report.getCluster());
            findings.unreachableFromHere(
                    UnreachableNodes.of(report, nowMs).alive(),
                    report.getPending().isEmpty());
            findings.found.addAll(LinkFindings.of(report.getCluster()));
            findings.commits(report.getCluster());
            findings.quota(report.getCluster());
            findings.data(report.getCluster());
            findings.waitingMoves(report.getCluster());
            findings.paused(report.getCluster().getPausedDurableResourcesList());
            findings.pausedWithCheckpoints(report.getCluster().getPausedCheckpointResourcesList());
            findings.pausedByOperator(report.getCluster().getPausedResourcesList());
            findings.dormant(
                    report.getCluster().getDormantResourcesList(),
                    report.getCluster().getDormantPartitions());
            report.getCluster().getTroublesList().forEach(trouble -> findings.partitions(trouble, report.getCluster()));
            if (report.getPending().isEmpty()) {
                report.setPending(PendingProblems.of(report.getCluster()));
            }
        }
        findings.nodes(report.getNodesList(), nowMs);
        findings.found.sort(Comparator.comparing(Finding::getSeverity).reversed());
        findings.found.stream().findFirst().ifPresent(worst -> report.setHealth(worst.getSeverity()));
        return report.addAllFindings(findings.found).build();
    }

    /** The name that most nodes of the controller's cluster have; a mistyped node may be among those that respond. */
    private static String clusterName(StatusReport.Builder report) {
        String clusterId = report.getCluster().getQuorum().getClusterId();
        Map<String, Integer> counts = new TreeMap<>();
        report.getNodesList().stream()
                .filter(node -> clusterId.isEmpty() || node.getClusterId().equals(clusterId))
                .map(NodeStatus::getClusterName)
                .filter(name -> !name.isEmpty())
                .forEach(name -> counts.merge(name, 1, Integer::sum));
        return counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
    }

    /** Voters that cannot elect a controller may still renew leases. */
    private static String remainingWork(List<NodeStatus> nodes) {
        List<Integer> leased = nodes.stream()
                .filter(NodeStatus::getLeaseValid)
                .map(NodeStatus::getId)
                .toList();
        long withoutQuorum =
                nodes.stream().mapToLong(NodeStatus::getPartitionsWithoutQuorum).sum();
        String leases = leased.isEmpty()
                ? "No broker is known to have a lease, and work that needs one stops."
                : "Work continues under a valid lease on " + namedSome("broker", leased) + ".";
        return withoutQuorum == 0
                ? leases
                : leases + " Brokers still serve " + withoutQuorum + " token-fenced partitions without a quorum.";
    }

    private void brokers(ClusterStatus cluster) {
        if (!cluster.getFencingHold().isEmpty()) {
            add(WARNING, cluster.getFencingHold(), "muster brokers list", "MusterFencingHeld");
        }
        if (!cluster.getReplicaShortage().isEmpty()) {
            add(WARNING, cluster.getReplicaShortage(), "muster brokers list", "");
        }
        List<BrokerInfo> fenced = new ArrayList<>();
        for (BrokerInfo broker : cluster.getBrokersList()) {
            if (broker.getState() != BrokerState.UNFENCED) {
                explained.add(broker.getId());
                if (!isInMaintenance(cluster, broker) && !broker.getObserved().getDeparted()) {
                    fenced.add(broker);
                }
            }
        }
        if (!fenced.isEmpty()) {
            BrokerInfo first = fenced.get(0);
            String sentence = fenced.size() == 1
                    ? "Broker " + first.getId() + " is "
                            + (first.getStopped()
                                    ? "stopped"
                                    : first.getState().name().toLowerCase(Locale.ROOT)) + ": " + first.getReason()
                    : named("Broker", fenced.stream().map(BrokerInfo::getId).toList())
                            + (fenced.stream().allMatch(BrokerInfo::getStopped)
                                    ? " are stopped."
                                    : " are fenced or stopping.");
            String ofVoter = first.getVoter()
                            && first.getStopped()
                            && !cluster.getSilentVotersList().contains(first.getId())
                    ? " If node " + first.getId() + " is to stay a voter only, run 'muster brokers remove "
                            + first.getId() + "'."
                    : "";
            add(WARNING, sentence + ofVoter, "muster history --broker " + first.getId(), "MusterBrokersFenced");
        }
    }

    private void observed(ClusterStatus cluster) {
        found.addAll(ObservedFindings.of(cluster));
        for (BrokerInfo broker : cluster.getBrokersList()) {
            observed.put(broker.getId(), broker.getObserved());
            if (broker.getObserved().getSilent()) {
                explained.add(broker.getId());
            }
        }
    }

    private BrokerStatus observed(NodeStatus node) {
        return observed.getOrDefault(node.getId(), BrokerStatus.getDefaultInstance());
    }

    static boolean isAlmostFull(long freeBytes, long totalBytes) {
        return freeBytes < Math.min(DISK_BYTES_ENOUGH, DISK_FREE_MIN * totalBytes);
    }

    private static boolean isInMaintenance(ClusterStatus cluster, BrokerInfo broker) {
        return cluster.getOperationsList().stream()
                .anyMatch(operation -> operation.getKind() == OperationKind.MAINTENANCE
                        && operation.getBrokersList().contains(broker.getId()));
    }

    /** Listed first, because the usual remedy for a missing voter, a restart, may lose the last copy of the metadata. */
    private void haltedVoters(List<NodeStatus> nodes, Finding.Severity severity) {
        for (NodeStatus node : nodes) {
            if (node.hasHalt()) {
                halted.add(node.getId());
                explained.add(node.getId());
                String command = node.getHalt().getFilesLost() ? "muster backup create FILE" : "muster quorum status";
                add(severity, node.getHalt().getReason(), command, "MusterVotersDown");
            }
            for (String directory : node.getDivergedLogsList()) {
                add(
                        WARNING,
                        "Voter " + node.getId() + " had committed other changes than its leader. Its former log in "
                                + directory + " may have acknowledged changes that the cluster lacks. Check it as"
                                + " docs/voter-refused.md describes, and then move that directory away.",
                        "muster history",
                        "MusterVotersDown");
            }
        }
    }

    private void voters(ClusterStatus cluster) {
        if (cluster.getSilentVotersCount() > 0) {
            explained.addAll(cluster.getSilentVotersList());
            int left = cluster.getQuorum().getFailuresLeft();
            add(
                    WARNING,
                    named("Voter", cluster.getSilentVotersList())
                            + (halted.containsAll(cluster.getSilentVotersList())
                                    ? " left the quorum. "
                                    : " cannot be reached. ")
                            + (left == 0
                                    ? "If one more voter fails, all work stops."
                                    : "The quorum tolerates " + left
                                            + (left == 1 ? " more failure." : " more failures.")),
                    "muster quorum status",
                    left == 0 ? "MusterQuorumAtRisk" : "MusterVotersDown");
        }
        if (cluster.getStalledVotersCount() > 0) {
            add(
                    WARNING,
                    named("Voter", cluster.getStalledVotersList())
                            + " stopped applying the log, so the quorum tolerates fewer failures. Check for a stalled disk.",
                    "muster quorum replication",
                    "MusterVoterBehind");
        }
    }

    private void unreachableFromHere(List<Integer> ids, boolean isStatusCurrent) {
        explained.addAll(ids);
        if (!ids.isEmpty() && !isStatusCurrent) {
            add(WARNING, named("Node", ids) + " cannot be reached from here.", "muster nodes -o wide", "");
        } else if (!ids.isEmpty()) {
            add(
                    HEALTHY,
                    named("Node", ids) + " cannot be reached from here, but the controller still hears from "
                            + (ids.size() == 1 ? "it." : "them.")
                            + " The checks that only a node can make, such as its disk space, were skipped.",
                    "muster nodes -o wide",
                    "");
        }
    }

    private void commits(ClusterStatus cluster) {
        if (cluster.getCommitWaitMs() > cluster.getSessionTimeoutMs()) {
            add(
                    WARNING,
                    "A log entry has waited " + Lengths.words(Duration.ofMillis(cluster.getCommitWaitMs()))
                            + " for its commit. Nothing can change or fail over until then. Check the voters' disks.",
                    "muster quorum replication",
                    "MusterCommitsSlow");
        }
    }

    private void quota(ClusterStatus cluster) {
        if (cluster.hasMetadataQuotaWarning()) {
            add(WARNING, cluster.getMetadataQuotaWarning(), "muster resources list", "MusterMetadataQuota");
        }
        if (cluster.hasCheckpointsFull()) {
            add(
                    WARNING,
                    "A partition's first checkpoint, or a larger one, is rejected if it does not fit. "
                            + cluster.getCheckpointsFull(),
                    "muster checkpoints list",
                    "MusterCheckpointsRejected");
        } else if (cluster.hasCheckpointsNearlyFull()) { // a notice, because every save still fits
            add(HEALTHY, cluster.getCheckpointsNearlyFull(), "muster checkpoints list", "MusterCheckpointQuota");
        }
    }

    private void data(ClusterStatus cluster) {
        if (!cluster.getMissingFiles().isEmpty()) {
            add(
                    CRITICAL,
                    cluster.getMissingFiles(),
                    "muster partitions list --leaderless",
                    "MusterPartitionsLeaderless");
        }
        if (!cluster.getLeadersWithoutApplication().isEmpty()) {
            add(CRITICAL, cluster.getLeadersWithoutApplication(), "muster brokers list", "");
        }
        if (!cluster.getForgottenCopies().isEmpty()) {
            add(WARNING, cluster.getForgottenCopies(), "muster brokers list", "");
        }
        if (!cluster.getUncleanElections().isEmpty()) {
            add(HEALTHY, cluster.getUncleanElections(), "muster history --since 1h", "MusterUncleanElection");
        }
    }

    /** A long job is no fault. It changes the health only if its partition is unserved meanwhile. */
    private void waitingMoves(ClusterStatus cluster) {
        if (!cluster.getWaitingHandOvers().isEmpty()) {
            add(WARNING, cluster.getWaitingHandOvers(), "muster partitions list --unserved", "MusterHandOversWaiting");
        }
        if (!cluster.getWaitingMoves().isEmpty()) {
            add(HEALTHY, cluster.getWaitingMoves(), "muster balance status", "MusterPartitionsUnsettled");
        }
    }

    private void paused(List<String> resources) {
        if (!resources.isEmpty()) {
            add(
                    WARNING,
                    namedSome("Durable resource", resources) + (resources.size() == 1 ? " is" : " are")
                            + " paused and not served. After a restore or a recovery, check where the data is"
                            + " (docs/backup.md), then run 'muster resources resume'.",
                    "muster partitions list --resource " + resources.get(0),
                    "");
        }
    }

    private void pausedWithCheckpoints(List<String> resources) {
        if (!resources.isEmpty()) {
            add(
                    WARNING,
                    namedSome("Resource", resources) + (resources.size() == 1 ? " is" : " are")
                            + " paused and not served. A restore or a recovery rewinds checkpoints, so check them"
                            + " (docs/checkpoints.md), then run 'muster resources resume'.",
                    "muster checkpoints list " + resources.get(0),
                    "");
        }
    }

    /** The pause is intended, so this does not change the health. */
    private void pausedByOperator(List<String> resources) {
        if (!resources.isEmpty()) {
            add(
                    HEALTHY,
                    namedSome("Resource", resources) + (resources.size() == 1 ? " is" : " are")
                            + " paused and not served. To end the pause, run 'muster resources resume "
                            + resources.get(0) + "'.",
                    "muster resources describe " + resources.get(0),
                    "");
        }
    }

    /** A release may remove a job, so this does not change the health. */
    private void dormant(List<String> resources, int total) {
        if (!resources.isEmpty()) {
            add(
                    HEALTHY,
                    named("Resource", resources, Math.max(total, resources.size()))
                            + (resources.size() == 1 ? " is" : " are")
                            + " dormant: no running broker has the code or has entered the election. If it is no longer used, run"
                            + " 'muster resources delete " + resources.get(0) + "'.",
                    "muster resources describe " + resources.get(0),
                    "");
        }
    }

    private void partitions(PartitionTrouble trouble, ClusterStatus cluster) {
        long nowMs = cluster.getNowMs();
        if (trouble.getCount() == 0) {
            return;
        }
        String these = partitionsHave(trouble.getCount());
        switch (trouble.getKind()) {
            case LEADERLESS ->
                add(
                        CRITICAL,
                        these + "no leader.",
                        "muster partitions list --leaderless",
                        "MusterPartitionsLeaderless");
            case PARKED ->
                add(
                        CRITICAL,
                        these + "been parked, because one owner after another failed.",
                        "muster partitions list --parked",
                        "MusterPartitionsParked");
            case UNDER_REPLICATED ->
                add(
                        WARNING,
                        these + "fewer copies than configured: a replica is down, lags or is not prepared.",
                        "muster partitions list --under-replicated",
                        "MusterUnderReplicated");
            case BELOW_MIN_READY ->
                add(
                        CRITICAL,
                        these + "fewer ready replicas than the minimum, so writes are refused.",
                        "muster partitions list --under-replicated",
                        "MusterBelowMinReady");
            case NOT_READY -> {
                if (nowMs - trouble.getSinceMs() > NOT_READY_MS_MAX) {
                    add(
                            WARNING,
                            these + "a replica that is not ready.",
                            "muster resources list",
                            "MusterReplicasNotReady");
                }
            }
            default -> {
                if (nowMs - trouble.getSinceMs() > UNSETTLED_MS_MAX
                        && trouble.getCount() > cluster.getMovesAwaitingOwner()) {
                    add(
                            WARNING,
                            "Partitions have been moving for more than 15 minutes.",
                            "muster balance status",
                            "MusterPartitionsUnsettled");
                }
            }
        }
    }

    private void nodes(List<NodeStatus> nodes, long nowMs) {
        List<NodeStatus> others =
                nodes.stream().filter(node -> !explained.contains(node.getId())).toList();
        warn(others, node -> !node.getFailure().isEmpty(), "did not respond.", "MusterNodeDown");
        warn(others, node -> node.getProblemsCount() > 0, "failed the readiness check.", "");
        warn(
                nodes,
                node -> node.getCallbacksHung() > 0 && observed(node).getStuckReplicas() == 0,
                "reported application callbacks that hang.",
                "MusterCallbacksHung");
        warn(
                nodes,
                node -> node.getCallbacksDelayed() > 0,
                "reported application callbacks that wait for a thread.",
                "MusterCallbacksHung");
        warn(
                nodes,
                node -> node.getPartitionsWithoutQuorum() > 0,
                "lost contact with the quorum; token-fenced partitions are still served there.",
                "");
        warn(
                nodes,
                node -> node.getPartitionsFailing() > 0 && !observed(node).hasVitals(),
                "reported application callbacks that fail.",
                "MusterCallbacksFail");
        warn(
                nodes,
                node -> node.getPartitionsWaiting() > 0,
                "reported partitions that the application has deferred.",
                "MusterPartitionsWaiting");
        warn(
                others,
                NodeStatus::getUnreachable,
                "cannot be reached by the controller at the advertised address.",
                "MusterBrokersUnreachable");
        warn(
                nodes,
                node -> isAlmostFull(node.getDiskFreeBytes(), node.getDiskTotalBytes()),
                "reported less than 10 % free disk space.",
                "MusterDiskFull");
        warn(
                nodes,
                node -> node.getCertificateEndMs() > 0 && nowMs > node.getCertificateWarningMs(),
                "will soon need a new certificate, or a new authority.",
                "MusterCertificateExpires");
        warn(
                nodes,
                node -> PeerVersion.isTooOld(node.getVersion()),
                "reported a release that cannot share a cluster with this version. To upgrade, " + PeerVersion.FULL_STOP
                        + ".",
                "");
        warn(nodes, node -> node.getDifferencesCount() > 0, "found settings that differ between nodes.", "");
        List<String> slowNames = nodes.stream()
                .flatMap(node -> node.getSlowLookupsList().stream())
                .map(OneLine::of)
                .distinct()
                .toList();
        warn(
                nodes,
                node -> node.getSlowLookupsCount() > 0,
                "reported slow DNS lookups of the " + namedSome("name", slowNames) + ". Check the name servers.",
                "");
    }

    private void warn(List<NodeStatus> nodes, Predicate<NodeStatus> isWrong, String what, String runbook) {
        List<String> wrong = nodes.stream()
                .filter(isWrong)
                .map(node -> node.getId() < 0 ? node.getListener() : Integer.toString(node.getId()))
                .toList();
        if (!wrong.isEmpty()) {
            add(WARNING, named("Node", wrong) + " " + what, "muster nodes -o wide", runbook);
        }
    }

    /** "Node 3", "Nodes 1, 2, 3, 4, 5 and 7 more". */
    static String named(String noun, List<?> ids) {
        return named(noun, ids, ids.size());
    }

    private static String named(String noun, List<?> first, int total) {
        return firstNames(noun, first) + (total > NAMED ? " and " + (total - NAMED) + " more" : "");
    }

    /** For a list that may have been shortened, and so has no total: "Nodes 1, 2, 3, 4, 5 and others". */
    static String namedSome(String noun, List<?> ids) {
        return firstNames(noun, ids) + (ids.size() > NAMED ? " and others" : "");
    }

    private static String firstNames(String noun, List<?> ids) {
        return noun
                + (ids.size() == 1 ? " " : "s ")
                + ids.stream().limit(NAMED).map(String::valueOf).collect(Collectors.joining(", "));
    }

    private void add(Finding.Severity severity, String sentence, String command, String runbook) {
        found.add(finding(severity, sentence, command, runbook));
    }

    static String partitionsHave(int count) {
        return String.format(Locale.ROOT, "%,d %s ", count, count == 1 ? "partition has" : "partitions have");
    }

    static Finding finding(Finding.Severity severity, String sentence, String command, String runbook) {
        return Finding.newBuilder()
                .setSeverity(severity)
                .setSentence(sentence)
                .setCommand(command)
                .setRunbook(runbook)
                .build();
    }
}
