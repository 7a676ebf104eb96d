package io.muster.cli.command.status;

import io.muster.cli.command.Listing;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.NodeList;
import io.muster.rpc.v1.NodeStatus;
import io.muster.text.OneLine;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;

/** {@code muster nodes}. */
@Command(
        description = {
            "Query each node for its version, roles, applied offset and health. Works without a controller.",
            "LAG is the number of batches that a node is behind the most up-to-date node."
        })
public final class NodesCommand extends ReadCommand<NodeList> implements Listing {
    @Override
    protected CompletionStage<NodeList> ask(MusterAdmin admin) {
        return admin.listNodes();
    }

    @Override
    protected void print(NodeList reply, PrintWriter out) {
        table().print(out, reply.getNodesList());
        for (NodeStatus node : reply.getNodesList()) {
            node.getDifferencesList()
                    .forEach(sentence -> out.println("Node " + node.getId() + " differs: " + OneLine.of(sentence)));
        }
        printWithoutProof(
                reply, ConnectionPath.CONNECTION_INDIRECT, "they pass through a proxy, NAT or a relaying voter", out);
        printWithoutProof(reply, ConnectionPath.CONNECTION_UNVERIFIED, "they have not shown that they are direct", out);
    }

    private static void printWithoutProof(NodeList reply, ConnectionPath path, String cause, PrintWriter out) {
        List<String> ids = reply.getNodesList().stream()
                .filter(node -> node.getConnection() == path)
                .map(node -> Integer.toString(node.getId()))
                .toList();
        if (!ids.isEmpty()) {
            out.println("No proof of death on connections of " + (ids.size() == 1 ? "node " : "nodes ")
                    + String.join(", ", ids) + ": " + cause + ". Failover can take the session timeout.");
        }
    }

    private static String connection(NodeStatus node) {
        return switch (node.getConnection()) {
            case CONNECTION_DIRECT -> "direct";
            case CONNECTION_UNVERIFIED -> "unverified";
            case CONNECTION_INDIRECT -> "indirect";
            case CONNECTION_PATH_UNSPECIFIED, UNRECOGNIZED -> "";
        };
    }

    static Table<NodeStatus> table() {
        return new Table<NodeStatus>()
                .number("ID", node -> node.getId() < 0 ? "?" : node.getId())
                .text("HEALTH", node -> !answers(node) ? "DOWN" : node.getProblemsCount() > 0 ? "NOT-READY" : "UP")
                .text("LISTENER", NodeStatus::getListener)
                .text("ROLES", node -> String.join(",", node.getRolesList()))
                .text("VERSION", NodeStatus::getVersion)
                .number("OFFSET", node -> answers(node) ? node.getAppliedOffset() : "")
                .number("LAG", node -> answers(node) ? node.getLag() : "")
                .wide(
                        "DISK-FREE",
                        node -> node.getDiskTotalBytes() == 0
                                ? ""
                                : 100 * node.getDiskFreeBytes() / node.getDiskTotalBytes() + "%")
                .wide(
                        "CERTIFICATE-ENDS",
                        node -> node.getCertificateEndMs() == 0 ? "" : Times.toTheSecond(node.getCertificateEndMs()))
                .wide(
                        "HUNG/FAILING/WAITING",
                        node -> node.getCallbacksHung() + "/" + node.getPartitionsFailing() + "/"
                                + node.getPartitionsWaiting())
                .wide("CONNECTION", NodesCommand::connection)
                .wide("PAGE", NodeStatus::getPage)
                .text("PROBLEM", node -> node.getFailure() + String.join("; ", node.getProblemsList()));
    }

    private static boolean answers(NodeStatus node) {
        return node.getFailure().isEmpty();
    }
}
