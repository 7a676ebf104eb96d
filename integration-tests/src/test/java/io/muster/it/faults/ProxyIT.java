package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.muster.client.transport.Channels;
import io.muster.it.Certificates;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.compat.Cli;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.AddressState;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.InspectNodeRequest;
import io.muster.rpc.v1.InspectionServiceGrpc;
import io.muster.security.Identity;
import io.muster.testkit.process.NodeHosts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only direct connections prove a death. */
@Tag("faults-1")
class ProxyIT {
    private static final String PROOF = "Process died";

    @TempDir
    Path dir;

    @Test
    void aProxyThatExitsProvesNoDeathButAKillOnADirectConnectionDoes() throws Exception {
        try (TcpProxy outbound = new TcpProxy();
                TcpProxy inbound = new TcpProxy();
                ProcessCluster cluster = ProcessCluster.start(dir, 1, 1)) {
            NodeProcess proxied = cluster.variant(
                    cluster.node(2),
                    3,
                    "data-3",
                    Map.of(
                            "controller.quorum.bootstrap.servers",
                            outbound.endpoint(),
                            "advertised.listener",
                            inbound.endpoint()));
            outbound.forwardTo(cluster.node(1).rpcPort());
            inbound.forwardTo(proxied.rpcPort());
            cluster.format(proxied);
            proxied.start();
            cluster.awaitUnfenced(3);
            awaitVerified(cluster, 3);
            String nodes = Cli.ok("nodes -o wide --bootstrap " + cluster.bootstrap());

            // Paused, so that it cannot find a way around the proxy. It is alive, and its lease is valid.
            proxied.pause();
            inbound.exit();
            outbound.exit();
            cluster.awaitState(BrokerState.FENCED, 3);

            assertThat(cluster.broker(3).getReason()).doesNotContain(PROOF);
            assertThat(nodes)
                    .contains(
                            " direct ",
                            " indirect ",
                            "No proof of death on connections of node 3: they pass through a proxy, NAT or a relaying voter");
            assertKillIsProved(cluster, 2);
        }
    }

    @Test
    void aSecondVoterConfirmsTheDeathsOfTheControllerAndOfABrokerOverTls() throws Exception {
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), 4, NodeHosts.LOOPBACK);
        try (Identity anna = certificates.identity(Certificates.ANNA);
                ProcessCluster cluster =
                        ProcessCluster.prepare(dir, 3, 1, List.of(), certificates.required(Map.of()))) {
            cluster.connectWith(Channels.tls(anna));
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3, 4);
            for (NodeProcess voter : cluster.voters()) {
                cluster.awaitThat("all brokers watch voter " + voter.id(), () -> directBrokers(cluster, voter) == 4);
            }

            assertKillIsProved(cluster, cluster.controllerId());
            assertKillIsProved(cluster, 4);
        }
    }

    private static long directBrokers(ProcessCluster cluster, NodeProcess voter) {
        ManagedChannel channel = cluster.connecting().to(voter.endpoint()).build();
        try {
            return InspectionServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .inspectNode(InspectNodeRequest.getDefaultInstance())
                    .getBrokerConnectionsMap()
                    .values()
                    .stream()
                    .filter(path -> path == ConnectionPath.CONNECTION_DIRECT)
                    .count();
        } finally {
            channel.shutdownNow();
        }
    }

    private static void awaitVerified(ProcessCluster cluster, int id) {
        cluster.awaitThat(
                "the controller reaches broker " + id,
                () -> cluster.broker(id).getAddress() == AddressState.ADDRESS_VERIFIED);
    }

    private static void assertKillIsProved(ProcessCluster cluster, int id) {
        awaitVerified(cluster, id);
        cluster.node(id).kill();
        cluster.awaitState(BrokerState.FENCED, id);
        assertThat(cluster.broker(id).getReason()).contains(PROOF);
    }
}
