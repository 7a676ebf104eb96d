package io.muster.client.status;

import static io.muster.client.status.Findings.finding;
import static io.muster.client.status.Findings.named;
import static io.muster.rpc.v1.Finding.Severity.WARNING;

import io.muster.rpc.v1.BrokenLinks;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.Finding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Running nodes that do not reach each other. A majority hides such a fault until the next one. Pure. */
final class LinkFindings {
    private LinkFindings() {}

    static List<Finding> of(ClusterStatus cluster) {
        List<Finding> found = new ArrayList<>();
        if (cluster.getVotersWithoutReportCount() > 0) {
            found.add(missingReports(cluster));
        }
        if (cluster.getBrokenLinksCount() > 0) {
            found.add(brokenLinks(cluster.getBrokenLinksList()));
        }
        return found;
    }

    private static Finding brokenLinks(List<BrokenLinks> links) {
        Map<List<Integer>, List<Integer>> votersByBrokers = new LinkedHashMap<>();
        for (BrokenLinks link : links) {
            votersByBrokers
                    .computeIfAbsent(link.getBrokersList(), brokers -> new ArrayList<>())
                    .add(link.getVoter());
        }
        String ends = votersByBrokers.entrySet().stream()
                .map(group ->
                        named("Broker", group.getKey()) + " cannot reach " + named("voter", group.getValue()) + ". ")
                .collect(Collectors.joining());
        return finding(
                WARNING,
                ends + "A broker keeps its lease only while it reaches a majority of the voters.",
                "muster nodes -o wide",
                "MusterLinksBroken");
    }

    private static Finding missingReports(ClusterStatus cluster) {
        int voters = cluster.getQuorum().getCurrentVotersCount();
        boolean hasMajority = 2 * (cluster.getVotersWithoutReportCount() + cluster.getSilentVotersCount()) < voters;
        return finding(
                WARNING,
                "The controller, node " + cluster.getQuorum().getLeaderId()
                        + ", receives no lease reports from running "
                        + named("voter", cluster.getVotersWithoutReportList()) + ". "
                        + (hasMajority
                                ? "The failover of a silent broker needs reports from a majority of the voters."
                                : "No majority of the voters reports, so a silent broker cannot fail over."),
                "muster nodes -o wide",
                "MusterVoterReportsMissing");
    }
}
