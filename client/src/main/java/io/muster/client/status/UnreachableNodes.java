package io.muster.client.status;

import io.muster.client.locate.Reachability;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.StatusReportOrBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The nodes to which this client could not connect, although the controller counts them as up.
 *
 * @param alive those that the controller has heard from since the attempt
 * @param undecided those that may have just failed
 */
record UnreachableNodes(List<Integer> alive, List<Integer> undecided) {
    /** Allows for the travel time of the controller's reply. */
    private static final long MARGIN_MS = 200;

    static UnreachableNodes of(StatusReportOrBuilder report, long nowMs) {
        UnreachableNodes nodes = new UnreachableNodes(new ArrayList<>(), new ArrayList<>());
        for (NodeStatus node : report.getNodesList()) {
            if (node.getConnectFailedMs() > 0) {
                silenceMs(node.getId(), report.getCluster()).ifPresent(silenceMs -> {
                    boolean isHeardSince = nowMs - silenceMs > node.getConnectFailedMs() + MARGIN_MS;
                    (isHeardSince ? nodes.alive : nodes.undecided).add(node.getId());
                });
            }
        }
        return nodes;
    }

    /** At most how long the controller has not heard from the node; empty if the controller sees a problem too. */
    private static OptionalLong silenceMs(int id, ClusterStatus cluster) {
        for (BrokerInfo broker : cluster.getBrokersList()) {
            if (broker.getId() == id) {
                return broker.getObserved().getUp()
                                && broker.getLastContactMs() >= 0
                                && !Reachability.isBad(broker.getAddress())
                        ? OptionalLong.of(broker.getLastContactMs())
                        : OptionalLong.empty();
            }
        }
        boolean isVoter =
                cluster.getQuorum().getCurrentVotersList().stream().anyMatch(voter -> voter.getNodeId() == id);
        return isVoter && !cluster.getSilentVotersList().contains(id)
                ? OptionalLong.of(VoterStatus.SILENT_MS)
                : OptionalLong.empty();
    }
}
