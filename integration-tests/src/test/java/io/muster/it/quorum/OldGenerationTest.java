package io.muster.it.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.muster.client.Credentials;
import io.muster.client.locate.NodeQuestions;
import io.muster.client.transport.Channels;
import io.muster.it.Certificates;
import io.muster.it.ProcessCluster;
import io.muster.it.compat.Cli;
import io.muster.it.compat.Nodes;
import io.muster.it.jvm.JvmNode;
import io.muster.metadata.record.PeerVersion;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.SessionUp;
import io.muster.security.Identity;
import io.muster.testkit.process.NodeHosts;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter that already leads meets a newer generation. */
@Tag("quorum-7")
@Tag("trust-12")
class OldGenerationTest {
    private static final String SERVERS = "controller.quorum.bootstrap.servers";

    /** A restore waits for one session timeout. */
    private static final Map<String, String> SHORT_SESSION = ProcessCluster.PRODUCTION_TIMEOUTS;

    @TempDir
    Path dir;

    /** Starts voter 1, and restores its backup on a spare that is its bootstrap server. Returns the spare, stopped. */
    private JvmNode restoreOnSpare(Nodes cluster) {
        JvmNode spare = cluster.variant(
                1,
                "spare",
                Map.of("node.id", "2", "controller.quorum.voters", "", "quorum.listener", cluster.freeAddress()));
        spare.configure(Map.of(SERVERS, spare.endpoint()));
        cluster.node(1).configure(Map.of(SERVERS, cluster.bootstrap() + "," + spare.endpoint()));
        cluster.node(1).start();
        cluster.awaitUnfenced(1);
        Cli.ok("backup create --bootstrap " + cluster.bootstrap(), dir.resolve("backup"));
        cluster.node(1).kill();
        Cli.ok("storage restore -c", spare.config(), "--from", dir.resolve("backup"));
        cluster.node(1).start();
        cluster.awaitUnfenced(1);
        return spare;
    }

    private static DescribeNodeReply describe(JvmNode node) {
        return new NodeQuestions(Channels.plain())
                .ask(HostPort.parse(node.endpoint()), 30_000)
                .orElseThrow();
    }

    @Test
    void aVoterStopsAndRemembersAndItsLogCanStillBeRecovered() {
        try (Nodes cluster = Nodes.prepare(dir, 1, 0, SHORT_SESSION)) {
            JvmNode old = cluster.node(1);
            JvmNode spare = restoreOnSpare(cluster);
            cluster.create("after-the-backup", 1, 1);
            spare.start();
            long restored = describe(spare).getGeneration();
            assertThat(old.awaitFailure()).contains("reports generation " + restored, "add-voter 1");

            spare.kill();
            old.start();
            cluster.awaitThat(
                    "it waits to be added", () -> describe(old).getVoterWaits().contains("add-voter"));
            assertThat(describe(old).getControllerId()).isEqualTo(-1);
            old.kill();

            Cli.ok("quorum recover --i-accept-that-changes-may-be-lost -c", old.config());
            old.start();
            cluster.awaitUnfenced(1);
            assertThat(cluster.quorum().getGeneration()).isGreaterThan(restored);
            assertThat(cluster.partitions()).hasSize(1);

            spare.configure(Map.of(SERVERS, cluster.bootstrap()));
            assertThat(spare.startAndAwaitFailure()).contains("belongs to generation " + restored);
            Cli.ok("storage format --force --cluster-id " + Nodes.CLUSTER_ID + " -c", spare.config());
            assertThat(spare.dir().resolve("generation")).doesNotExist();
        }
    }

    @Test
    void aRecoveryIsRejectedWhileAVoterWithoutALeaderRuns() {
        try (Nodes cluster = Nodes.prepare(dir, 2, 0, SHORT_SESSION).startAll()) {
            cluster.node(1).kill();

            Cli recovery = Cli.of(
                    "quorum",
                    "recover",
                    "--i-accept-that-changes-may-be-lost",
                    "-c",
                    cluster.node(1).config().toString());

            assertThat(recovery.err())
                    .contains("still running: node 2 at " + cluster.node(2).endpoint());
            assertThat(cluster.node(1).dir().resolve("generation")).doesNotExist();
        }
    }

    @Test
    void aVoterWithoutALeaderLearnsOfANewerGenerationFromAnUnfencedBroker() {
        try (Nodes cluster = Nodes.prepare(dir, 2, 1, SHORT_SESSION).startAll()) {
            JvmNode broker = cluster.node(3);
            cluster.create("applied-everywhere", 1, 1);
            cluster.node(2).kill();
            broker.kill();
            noteGeneration7(broker);
            broker.configure(Map.of(SERVERS, cluster.freeAddress())); // it does not register with the old voter
            broker.start();

            assertThat(cluster.node(1).awaitFailure()).contains("node 3 at", "reports generation 7");
        }
    }

    private static void noteGeneration7(JvmNode stopped) {
        try (StorageDirectory storage = StorageDirectory.open(stopped.dir(), stopped.id())) {
            storage.noteGeneration(7);
        }
    }

    @Test
    void aRecreatedClusterIgnoresTheGenerationsOfItsPredecessor() {
        try (Nodes cluster = Nodes.prepare(dir, 1, 0, SHORT_SESSION)) {
            JvmNode voter = cluster.node(1);
            JvmNode spare = restoreOnSpare(cluster);
            voter.kill();
            StorageDirectory.format(voter.dir(), Nodes.CLUSTER_ID, 1, true);
            voter.configure(Map.of("process.roles", "controller")); // a broker might join either cluster
            voter.start();
            cluster.awaitThat("the new log has begun", () -> describe(voter).getAppliedOffset() > 0);
            spare.start();
            cluster.awaitThat(
                    "the spare has loaded its log", () -> describe(spare).getAppliedOffset() > 0);

            voter.stop();
            voter.start();
            cluster.awaitThat("the voter leads again", () -> describe(voter).getControllerId() == 1);
            assertThat(describe(voter).getNewestGeneration()).isZero();
        }
    }

    @Test
    void aRegistrationIsEvidenceOnlyWithTheCertificateOfThatBroker() {
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), 3, NodeHosts.LOOPBACK);
        try (Nodes cluster = Nodes.prepare(dir, 1, 1, certificates.required(Map.of()))) {
            cluster.connectWith(Credentials.read(Path.of(certificates.config(Certificates.ANNA))));
            cluster.startAll();
            for (String holder : new String[] {Certificates.BOB, Certificates.ANNA, "node-3"}) {
                assertThatThrownBy(() -> registerBroker2(cluster, certificates, holder))
                        .hasMessageContaining("PERMISSION_DENIED");
            }
            cluster.create("still-leads", 1, 1);
            assertThat(cluster.node(1).dir().resolve("generation")).doesNotExist();

            cluster.node(2).kill();
            noteGeneration7(cluster.node(2));
            cluster.node(2).start();
            assertThat(cluster.node(1).awaitFailure()).contains("reports generation 7");
        }
    }

    private static void registerBroker2(Nodes cluster, Certificates certificates, String holder) {
        HostPort listener = HostPort.parse(cluster.node(2).endpoint());
        Register.Builder register = Register.newBuilder()
                .setClusterId(Nodes.CLUSTER_ID)
                .setGeneration(9)
                .setBroker(Registration.newBuilder()
                        .setProtocol(PeerVersion.PROTOCOL)
                        .setBrokerId(2)
                        .setDirectoryId(
                                StorageDirectory.read(cluster.node(2).dir()).directoryId())
                        .setHost(listener.host())
                        .setPort(listener.port()));
        try (Identity identity = certificates.identity(holder)) {
            ManagedChannel channel =
                    Channels.tls(identity).to(cluster.bootstrap()).build();
            try {
                var unused = ClientCalls.blockingUnaryCall(
                        channel,
                        SessionServiceGrpc.getSessionMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
                        SessionUp.newBuilder().setRegister(register).build());
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
