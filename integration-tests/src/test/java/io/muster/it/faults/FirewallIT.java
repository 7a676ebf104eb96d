package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.lab.Skip;
import io.muster.log.v1.BrokerState;
import io.muster.testkit.process.NetworkLab;
import io.muster.testkit.witness.WitnessSink;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A firewall that answers everything with resets gives every sign of a dead process, except the FIN. */
@Tag("faults-1")
class FirewallIT {
    private static final String PROOF = "PROOF_OF_DEATH";

    @TempDir
    Path dir;

    @Test
    void aFirewallOnALivingBrokersHostProvesNoDeath() throws Exception {
        String impossible = NetworkLab.impossible().orElse("");
        Skip.unless(impossible.isEmpty(), impossible);
        try (NetworkLab lab = NetworkLab.create(3)) {
            lab.cannotReject().ifPresent(why -> Skip.unless(false, why));
            try (WitnessSink sink = WitnessSink.start(new InetSocketAddress(lab.address(0), 0));
                    ProcessCluster cluster = ProcessCluster.prepare(
                            dir,
                            3,
                            0,
                            List.of(
                                    "--workload",
                                    "witness",
                                    "--witness-sink",
                                    sink.address(),
                                    "--witness-interval",
                                    "50ms"),
                            ProcessCluster.PRODUCTION_TIMEOUTS,
                            lab)) {
                cluster.setPatience(Duration.ofMinutes(2));
                cluster.nodes().forEach(NodeProcess::start);
                cluster.awaitUnfenced(1, 2, 3);
                cluster.create("orders", 12, 2);

                wall(lab, cluster, cluster.controllerId() % 3 + 1, List.of("input"));
                wall(lab, cluster, cluster.controllerId() % 3 + 1, List.of("input", "output"));
                wall(lab, cluster, cluster.controllerId(), List.of("input", "output"));

                assertThat(sink.overlaps()).isEmpty();
                assertThat(cluster.nodes()).noneMatch(node -> node.output().contains(PROOF));
            }
        }
    }

    private static void wall(NetworkLab lab, ProcessCluster cluster, int node, List<String> hooks) {
        cluster.awaitAllLedBy(1, 2, 3);
        cluster.awaitThat(
                "broker " + node + " leads",
                () -> Objects.requireNonNull(cluster.brokers().get(node)).getLeaders() > 0);
        lab.addFirewall(node, hooks);
        cluster.awaitState(BrokerState.FENCED, node);
        cluster.awaitAllLedBy(node % 3 + 1, (node + 1) % 3 + 1);
        lab.removeFirewall(node);
        cluster.awaitUnfenced(1, 2, 3);
    }
}
