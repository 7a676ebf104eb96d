package io.muster.client.status;

import static io.muster.client.status.Findings.finding;
import static io.muster.rpc.v1.Finding.Severity.CRITICAL;
import static io.muster.rpc.v1.Finding.Severity.HEALTHY;
import static io.muster.rpc.v1.Finding.Severity.WARNING;

import io.muster.client.locate.ConflictingLogs;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.StatusReportOrBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Findings about a second quorum, the risk of one, and nodes that wait to join the quorum. Pure. */
final class MembershipFindings {
    private MembershipFindings() {}

    static List<Finding> of(StatusReportOrBuilder report) {
        List<Finding> found = new ArrayList<>();
        Map<String, Long> logs = new HashMap<>();
        for (NodeStatus node : report.getNodesList()) {
            logs.putAll(node.getConflictingLogsMap());
            if (node.getFoundsAlone() && node.getVotersCount() > 1) {
                found.add(foundsAlone(node));
            }
            if (node.getAwaitsAddition() && !report.getStale()) {
                found.add(awaitsAddition(node));
            }
        }
        if (!logs.isEmpty()) {
            found.add(finding(
                    CRITICAL, ConflictingLogs.describe(report.getClusterName(), logs), "muster nodes -o wide", ""));
        }
        return found;
    }

    private static Finding foundsAlone(NodeStatus node) {
        return finding(
                WARNING,
                "Voter " + node.getId()
                        + " lists only itself in controller.quorum.voters, so it could start a second cluster if it"
                        + " lost its directory. List all " + node.getVotersCount() + " voters there.",
                "muster quorum status",
                "");
    }

    /** A node without a voter list may be a deliberate spare. */
    private static Finding awaitsAddition(NodeStatus node) {
        return finding(
                node.getHasVoterList() ? WARNING : HEALTHY,
                "Node " + node.getId()
                        + (node.getHasVoterList()
                                ? " is listed in controller.quorum.voters and is waiting to be added to the quorum."
                                : " is a spare that can be added to the quorum."),
                "muster quorum add-voter " + node.getId()
                        + (node.getRolesList().contains("broker") ? "" : " --listener " + node.getListener()),
                "");
    }
}
