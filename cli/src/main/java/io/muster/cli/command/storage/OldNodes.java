package io.muster.cli.command.storage;

import io.muster.client.locate.NodeQuestions;
import io.muster.client.transport.Channels;
import io.muster.config.Role;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.security.Refusals;
import io.muster.security.TransportSecurity;
import io.muster.task.Threads;
import io.muster.text.OneLine;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/** Queries the nodes of a cluster that is being restored or recovered. Stateless. */
final class OldNodes {
    private static final long ASK_TIMEOUT_MS = 3_000;
    private static final int ASKED_AT_ONCE = 256;

    private OldNodes() {}

    /**
     * Voters renew leases without a leader.
     *
     * @throws MusterException FAILED_PRECONDITION if a voter responds
     */
    static void requireVotersStopped(NodeConfig config, MetadataImage image) {
        String running = ask(config, addresses(config, image)).stream()
                .filter(node -> node.getClusterId().equals(image.clusterId()))
                .filter(node -> node.getRolesList().contains(Role.CONTROLLER.word()) && !node.getRaftLogBlank())
                .map(node -> "node " + node.getNodeId() + " at " + OneLine.of(node.getAdvertisedListener()))
                .distinct()
                .collect(Collectors.joining(", "));
        if (!running.isEmpty()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Voters of the old quorum are still running: " + running
                            + ". They can renew leases even without a leader. Nothing was changed. End the processes of all old voters, then repeat this command.");
        }
    }

    /** The bootstrap servers and the brokers, without this node. */
    static List<HostPort> addresses(NodeConfig config, MetadataImage image) {
        Set<HostPort> nodes = new LinkedHashSet<>(config.otherServers());
        image.brokers().forEach(broker -> HostPort.tryParse(broker.endpoint()).ifPresent(nodes::add));
        nodes.remove(config.advertisedListener());
        return List.copyOf(nodes);
    }

    static List<DescribeNodeReply> ask(NodeConfig config, List<HostPort> nodes) {
        ExecutorService threads = Executors.newFixedThreadPool(ASKED_AT_ONCE, Threads.daemons("muster-ask-node"));
        try (TransportSecurity security =
                TransportSecurity.of(config.settings(), List.of(), new Refusals((kind, method) -> {}))) {
            return new NodeQuestions(Channels.of(security)).askAll(nodes, ASK_TIMEOUT_MS, threads);
        } finally {
            threads.shutdownNow();
        }
    }
}
