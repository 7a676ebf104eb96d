package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.it.Certificates;
import io.muster.it.Script;
import io.muster.it.Witness;
import io.muster.it.compat.Nodes;
import io.muster.it.jvm.CapturedLog;
import io.muster.it.jvm.JvmNode;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificate authority of a running cluster is replaced. */
@Tag("faults-2")
class AuthorityRotationTest {
    @TempDir
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    @AutoClose
    private final CapturedLog log = new CapturedLog();

    /** The leader's streams to its followers are older than all of this, and must not keep the old certificates. */
    @Test
    @Tag("trust-3")
    void authorityIsReplacedInThreeStepsWhileTheWorkGoesOn() throws Exception {
        Certificates used = Certificates.issue(dir.resolve("used"), 3, NodeHosts.LOOPBACK);
        Certificates next = Certificates.issue(dir.resolve("next"), 3, NodeHosts.LOOPBACK);
        String nextAuthority = Files.readString(next.file("ca.pem"));
        String both = Files.readString(used.file("ca.pem")) + nextAuthority;
        Files.writeString(next.file("ca.pem"), both);
        Map<String, String> settings = used.required(Map.of());
        try (Credentials oldAnna = Credentials.of(
                        used.file(Certificates.ANNA + ".key"),
                        used.file(Certificates.ANNA + ".pem"),
                        next.file("ca.pem"));
                Credentials newAnna = Credentials.read(Path.of(next.config(Certificates.ANNA)));
                Nodes cluster = Nodes.prepare(dir, 3, 0, witness::workload, settings);
                MusterAdmin oldClient = MusterAdmin.connect(cluster.bootstrap(), Duration.ofSeconds(2), oldAnna)) {
            cluster.connectWith(oldAnna);
            cluster.startAll();
            cluster.create("orders", 6, 2);
            List<Long> upSince = upSince(cluster);
            long term = cluster.quorum().getLeaderEpoch();

            replace(used.file("ca.pem"), both);
            writeUntilReloaded(cluster, 1);
            for (int id = 1; id <= 3; id++) {
                for (String name : List.of("node-" + id + ".key", "node-" + id + ".pem")) {
                    Files.move(next.file(name), used.file(name), StandardCopyOption.ATOMIC_MOVE);
                }
            }
            writeUntilReloaded(cluster, 2);
            cluster.awaitThat("the old certificate is still accepted", () -> isAnswered(oldClient));

            replace(used.file("ca.pem"), nextAuthority);
            cluster.awaitThat("every node has dropped the old authority", () -> hasReloaded(cluster, 3));

            assertThat(cluster.nodes())
                    .as("each step is one reload")
                    .allSatisfy(node -> assertThat(log.containing("Reloaded TLS files"))
                            .filteredOn(line -> line.contains("node/" + node.id()))
                            .hasSize(3));
            assertThat(isAnswered(oldClient))
                    .as("an answer on the open connections")
                    .isFalse();
            cluster.connectWith(newAnna);
            cluster.create("by-the-new-certificate", 1, 1);
            awaitRecovered(cluster);
            witness.seesAllServedByOneOwner(cluster.partitions().size());
            assertThat(upSince(cluster)).as("nobody was fenced").isEqualTo(upSince);
            assertThat(cluster.quorum().getLeaderEpoch())
                    .as("nobody had to stand for election")
                    .isEqualTo(term);
            cluster.create("replicated-to-all", 1, 1);
            awaitReplicated(cluster);
        }
    }

    private void writeUntilReloaded(Nodes cluster, int times) {
        await("every node has reloaded its files")
                .atMost(Duration.ofSeconds(45))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    cluster.create("made-" + UUID.randomUUID(), 1, 1);
                    return hasReloaded(cluster, times);
                });
    }

    private boolean hasReloaded(Nodes cluster, int times) {
        return log.containing("TLS connections were reset").size()
                >= times * cluster.nodes().size();
    }

    private static boolean isAnswered(MusterAdmin client) {
        return client.describeQuorum(DescribeQuorumRequest.getDefaultInstance())
                .handle((reply, error) -> error == null)
                .toCompletableFuture()
                .join();
    }

    /** Every session, lease stream and Raft stream works with the new certificates, so no timeout is still pending. */
    private static void awaitRecovered(Nodes cluster) throws IOException {
        long sinceNs = System.nanoTime();
        cluster.awaitThat("the controller has a new heartbeat of every broker", () -> {
            long elapsedMs = (System.nanoTime() - sinceNs) / 1_000_000;
            return cluster.brokers().values().stream()
                    .allMatch(broker -> broker.getLastContactMs() >= 0 && broker.getLastContactMs() < elapsedMs);
        });
        for (JvmNode node : cluster.nodes()) {
            double before = leaseRenewals(node);
            cluster.awaitThat("node " + node.id() + " renews its lease", () -> leaseRenewals(node) >= before + 3);
        }
        awaitReplicated(cluster);
    }

    private static void awaitReplicated(Nodes cluster) {
        cluster.awaitThat(
                "every voter has the whole log",
                () -> cluster.quorum().getCurrentVotersList().stream().allMatch(voter -> voter.getLag() == 0));
    }

    private static double leaseRenewals(JvmNode node) throws IOException {
        return Double.parseDouble(Script.found("(?m)^muster_agent_lease_renewals_total\\S* (.*)", node.metrics())
                .get(0));
    }

    private static void replace(Path file, String text) throws IOException {
        Files.move(Files.writeString(file.resolveSibling("new"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static List<Long> upSince(Nodes cluster) {
        return cluster.brokers().values().stream()
                .map(BrokerInfo::getStateSinceMs)
                .toList();
    }
}
