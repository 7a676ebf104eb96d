package io.muster.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.shell.Agent;
import io.muster.agent.shell.FeedChoice;
import io.muster.agent.work.CallbackListener;
import io.muster.agent.work.LeadMarks;
import io.muster.client.locate.NodeQuestions;
import io.muster.client.transport.Channels;
import io.muster.metadata.record.PeerVersion;
import io.muster.net.HostPort;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.InspectNodeRequest;
import io.muster.rpc.v1.InspectionServiceGrpc;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionUp;
import io.muster.security.Identity;
import io.muster.security.Principal;
import io.muster.testkit.cluster.TestCluster;
import io.muster.voter.rpc.RelayClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Relayed sessions over gRPC and mutual TLS. */
@Tag("faults-2")
class TlsRelayTest {
    private static final int BROKER = 9;
    private static final Workload IDLE = new Workload() {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    };

    private static TestCluster cluster;
    private static Identity identity;
    private static List<String> voters;

    @BeforeAll
    static void start(@TempDir Path dir) {
        TestCertificates certificates = new TestCertificates(dir);
        IntStream.rangeClosed(1, 3).forEach(certificates::node);
        identity = certificates.user(Principal.Kind.NODE, Integer.toString(BROKER));
        cluster = TestCluster.of(3)
                .set("security.mode", "required")
                .set("security.key.file", dir + "/node-${node.id}.key")
                .set("security.certificate.file", dir + "/node-${node.id}.pem")
                .set("security.ca.file", dir + "/ca.pem");
        cluster.joinAll(id -> IDLE);
        voters = List.of(cluster.bootstrap().split(","));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        identity.close();
    }

    @Test
    void aBrokerJoinsThroughAFollowerAndReturnsToADirectSession() throws Exception {
        DescribeNodeReply first = describe(voters.get(0));
        String controller = first.getController();
        AtomicBoolean isCut = new AtomicBoolean(true);
        Channels tls = Channels.tls(identity);
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            AgentSettings settings = AgentSettings.builder(
                            first.getClusterId(),
                            BROKER,
                            UUID.randomUUID().toString(),
                            UUID.randomUUID().toString())
                    .advertised(silent.getInetAddress().getHostAddress(), silent.getLocalPort())
                    .bootstrapServers(voters)
                    .build();
            Channels channels =
                    endpoint -> tls.to(isCut.get() && endpoint.equals(controller) ? settings.endpoint() : endpoint);
            try (Agent agent = new Agent(
                    settings,
                    IDLE,
                    new AgentListener() {},
                    CallbackListener.NONE,
                    LeadMarks.inMemory(),
                    channels,
                    null,
                    FeedChoice.OTHERS)) {
                agent.start();
                agent.active().get(30, TimeUnit.SECONDS);
                cluster.await("the session is relayed", () -> path(controller) == ConnectionPath.CONNECTION_INDIRECT);

                isCut.set(false);

                cluster.await(
                        "the session is direct",
                        () -> path(controller) == ConnectionPath.CONNECTION_DIRECT
                                && agent.status().controller().equals(controller));
            }
        }
    }

    @Test
    void aBrokerCanNeitherRelayNorHaveAnotherBrokersSessionRelayed() throws Exception {
        Register.Builder register = Register.newBuilder()
                .setBroker(Registration.newBuilder()
                        .setProtocol(PeerVersion.PROTOCOL)
                        .setBrokerId(8))
                .addAllUnreachable(voters);
        for (String voter : voters) {
            assertThat(response(voter, register.clearRelayedBy())).contains("only with the certificate of node/8");
            assertThat(response(voter, register.setRelayedBy(1))).contains("the caller is not voter 1");
            assertThat(response(voter, register.setRelayedBy(BROKER))).contains("the caller is not voter 9");
        }
    }

    private static String response(String voter, Register.Builder register) throws Exception {
        CompletableFuture<String> response = new CompletableFuture<>();
        var stream = new RelayClient(Channels.tls(identity))
                .open(voter, message -> response.complete(message.toString()), response::complete);
        try {
            stream.send(SessionUp.newBuilder().setRegister(register).build());
            return response.get(30, TimeUnit.SECONDS);
        } finally {
            stream.close();
        }
    }

    private static ConnectionPath path(String controller) {
        ManagedChannel channel = Channels.tls(identity).to(controller).build();
        try {
            return InspectionServiceGrpc.newBlockingStub(channel)
                    .inspectNode(InspectNodeRequest.getDefaultInstance())
                    .getBrokerConnectionsOrDefault(BROKER, ConnectionPath.CONNECTION_PATH_UNSPECIFIED);
        } finally {
            channel.shutdownNow();
        }
    }

    private static DescribeNodeReply describe(String voter) {
        return new NodeQuestions(Channels.tls(identity))
                .ask(HostPort.parse(voter), 30_000)
                .orElseThrow();
    }
}
