package io.muster.client.status;

import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.StatusReportOrBuilder;
import java.util.Comparator;
import java.util.List;

/**
 * Why a cluster has no controller, as far as its nodes show. Pure.
 *
 * @param voters empty if no node knows them
 * @param up the number of those that respond and have their log
 * @param lostDisks the voters that respond, but cannot vote until a majority has added their directory
 */
record Outage(List<Integer> voters, long up, List<Integer> lostDisks) {
    /** The node with the newest log knows the voters best; if no voter responds, the last controller does. */
    static Outage of(StatusReportOrBuilder report) {
        List<Integer> voters = report.getNodesList().stream()
                .filter(node -> node.getVotersCount() > 0)
                .max(Comparator.comparingLong(NodeStatus::getAppliedOffset))
                .map(NodeStatus::getVotersList)
                .orElseGet(() -> report.getCluster().getQuorum().getCurrentVotersList().stream()
                        .map(voter -> voter.getNodeId())
                        .toList());
        List<NodeStatus> responding = report.getNodesList().stream()
                .filter(node -> node.getFailure().isEmpty())
                .filter(node -> voters.isEmpty() ? node.getHasVoterList() : voters.contains(node.getId()))
                .toList();
        List<Integer> lostDisks = responding.stream()
                .filter(NodeStatus::getAwaitsAddition)
                .map(NodeStatus::getId)
                .sorted()
                .toList();
        return new Outage(
                report.getNodesCount() == 0 ? List.of() : voters, responding.size() - lostDisks.size(), lostDisks);
    }

    String summary() {
        return voters.isEmpty() || hasMajority()
                ? "No controller responds."
                : "Quorum lost: " + up + " of " + voters.size() + " voters up.";
    }

    String advice() {
        if (hasMajority()) {
            return "A majority of the voters is running. Check their disks and that they reach each other.";
        }
        if (lostDisks.isEmpty()) {
            return "Start a majority of the voters, and check their disks and that they reach each other.";
        }
        return "The disk of " + Findings.named("voter", lostDisks)
                + " is lost or not mounted, and a new directory cannot vote until a majority has added it. Mount the original"
                + " disks, and start any voter that is down. If most disks are lost, keep the remaining ones and see"
                + " docs/lost-majority.md.";
    }

    private boolean hasMajority() {
        return !voters.isEmpty() && 2 * up > voters.size();
    }
}
