package io.muster.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.client.ResourceSpec;
import io.muster.client.transport.Channels;
import io.muster.config.ports.FreePorts;
import io.muster.exit.LeaveResult;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.record.LogCodec;
import io.muster.net.HostPort;
import io.muster.quorum.wire.RatisIds;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.FeedServiceGrpc;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.PromiseReportRequest;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.SessionUp;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.WatchReply;
import io.muster.rpc.v1.WatchRequest;
import io.muster.security.Identity;
import io.muster.security.Principal;
import io.muster.security.SecurityFiles;
import io.muster.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that accept only TLS: who gets in, and with what rights. */
@Tag("faults-2")
class TlsClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long FORGED_TERM = 1_000_000;

    @TempDir
    static Path dir;

    private static TestCertificates certificates;
    private static TestCluster cluster;
    private static HostPort first;

    @BeforeAll
    static void start() {
        certificates = new TestCertificates(dir);
        for (int id = 1; id <= 3; id++) {
            certificates.node(id);
        }
        cluster = secured(3);
        first = HostPort.parse(cluster.bootstrap().split(",")[0]);
    }

    /** The Raft listener of voter 1. Needs a controller. */
    private static HostPort raftListenerOf(TestCluster nodes) {
        return Answers.await(nodes.member(1).admin().describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                .getCurrentVotersList()
                .stream()
                .filter(voter -> voter.getNodeId() == 1)
                .map(voter -> HostPort.parse(voter.getEndpoint()))
                .findFirst()
                .orElseThrow();
    }

    private static TestCluster secured(int size) {
        TestCluster nodes = TestCluster.of(size)
                .set("security.mode", "required")
                .set("security.key.file", dir + "/node-${node.id}.key")
                .set("security.certificate.file", dir + "/node-${node.id}.pem")
                .set("security.ca.file", dir + "/ca.pem");
        nodes.joinAll(id -> idle());
        return nodes;
    }

    private static Workload idle() {
        return new Workload() {
            @Override
            public void lead(Ownership ownership) {}

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        };
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Credentials credentials(SecurityFiles files) {
        return Credentials.of(files.key(), files.certificate(), files.authorities());
    }

    @Test
    @Tag("trust-15")
    void operatorChangesTheClusterAndIsNamedInItsHistory() {
        try (Credentials anna =
                        credentials(certificates.issue(Principal.Kind.OPERATOR, "anna", TIMEOUT.multipliedBy(60)));
                MusterAdmin admin = MusterAdmin.connect(cluster.bootstrap(), TIMEOUT, anna);
                MusterClient routes = MusterClient.connect(cluster.bootstrap(), TIMEOUT, anna)) {
            var request = CreateResourceRequest.newBuilder()
                    .setName("orders")
                    .setPartitions(4)
                    .setReplicas(2)
                    .setOptions(ChangeOptions.newBuilder().setActor("somebody else"));
            var unused = Answers.await(admin.createResource(request.build()));
            cluster.await(
                    "all partitions are led",
                    () -> routes.routes().partitionsOf("orders") == 4
                            && routes.leaderOf("orders", 3).isPresent());
            StringBuilder history = new StringBuilder();
            Answers.await(admin.readHistory(ReadHistoryRequest.getDefaultInstance(), history::append));
            assertThat(history.toString()).contains("operator/anna").doesNotContain("somebody else");
        }
    }

    @Test
    @Tag("trust-2")
    void viewerReadsAndChangesNothing() {
        try (Credentials bob = credentials(certificates.issue(Principal.Kind.VIEWER, "bob", TIMEOUT.multipliedBy(60)));
                MusterAdmin admin = MusterAdmin.connect(cluster.bootstrap(), TIMEOUT, bob)) {
            assertThat(Answers.await(admin.listBrokers(ListBrokersRequest.getDefaultInstance()))
                            .getBrokersList())
                    .hasSize(3);
            assertThatThrownBy(() -> Answers.await(admin.deleteResource(
                            DeleteResourceRequest.newBuilder().setName("x").build())))
                    .hasMessageContaining("viewer/bob may not call muster.rpc.v1.AdminService/DeleteResource");
        }
    }

    @Test
    @Tag("trust-2")
    void memberCreatesResourcesAndFencesNobody() {
        MusterAdmin own = cluster.member(2).admin();
        assertThat(Answers.await(own.ensureResource("made-by-a-member", ResourceSpec.of(1, 1)))
                        .getName())
                .isEqualTo("made-by-a-member");
        assertThatThrownBy(() -> Answers.await(own.setBrokerFence(
                        SetBrokerFenceRequest.newBuilder().setId(1).build())))
                .hasMessageContaining("node/2 may not call");
    }

    @Test
    void memberManagesResourcesOnlyWhileAnOperatorPermitsIt() {
        String key = "security.members.manage.resources";
        MusterAdmin own = cluster.member(2).admin();
        Answers.await(own.createResource(CreateResourceRequest.newBuilder()
                .setName("task")
                .setPartitions(1)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .build()));
        AlterResourceRequest task =
                AlterResourceRequest.newBuilder().setName("task").build();
        AlterResourceRequest unclean = task.toBuilder()
                .setFailures(FailurePolicy.newBuilder().setUncleanElection(true))
                .build();
        assertThatThrownBy(() -> Answers.await(own.setPaused("task", true))).hasMessageContaining(key + "=true");
        assertThatThrownBy(() -> Answers.await(own.deleteResource("task")))
                .hasMessageContainingAll("Access denied", key + "=true");
        assertThatThrownBy(() -> set(own, key, "true")).hasMessageContaining("node/2 may not call");

        try (Credentials dana =
                        credentials(certificates.issue(Principal.Kind.OPERATOR, "dana", TIMEOUT.multipliedBy(60)));
                MusterAdmin operator = MusterAdmin.connect(cluster.bootstrap(), TIMEOUT, dana)) {
            set(operator, key, "true");
            assertThat(Answers.await(own.setPaused("task", true)).getResource().getPaused())
                    .isTrue();
            AlterResourceRequest lossy =
                    task.toBuilder().setPaused(false).setAcceptLoss(true).build();
            for (AlterResourceRequest risky : List.of(lossy, unclean)) {
                assertThatThrownBy(() -> Answers.await(own.alterResource(risky)))
                        .hasMessageContaining("require an operator's certificate");
            }
            assertThatThrownBy(() -> Answers.await(own.electLeader(ElectLeaderRequest.getDefaultInstance())))
                    .hasMessageContaining("node/2 may not call");
            Answers.await(own.setPaused("task", false));
            Answers.await(operator.alterResource(unclean));
            assertThat(Answers.await(own.alterResource(unclean.toBuilder()
                                    .putProperties("url", "b")
                                    .build()))
                            .getResource()
                            .getPropertiesMap())
                    .as("repeating the operator's choice enables nothing")
                    .containsEntry("url", "b");
            Answers.await(own.deleteResource("task"));
            set(operator, key, "false");
        }
        assertThatThrownBy(() -> Answers.await(own.deleteResource("task")))
                .hasMessageContainingAll("Access denied", key + "=true");
    }

    private static void set(MusterAdmin admin, String key, String value) {
        Answers.await(admin.setSettings(SetSettingsRequest.newBuilder()
                .addChanges(SettingChange.newBuilder().setKey(key).setValue(value))
                .build()));
    }

    @Test
    void nodeCannotTakeTheSessionOfAnother() {
        try (Identity nine = certificates.user(Principal.Kind.NODE, "9")) {
            ManagedChannel channel = Channels.tls(nine).to(first.toString()).build();
            try {
                CompletableFuture<SessionDown> answer = new CompletableFuture<>();
                StreamObserver<SessionUp> up = SessionServiceGrpc.newStub(channel)
                        .session(new StreamObserver<>() {
                            @Override
                            public void onNext(SessionDown message) {
                                answer.complete(message);
                            }

                            @Override
                            public void onError(Throwable failure) {
                                answer.completeExceptionally(failure);
                            }

                            @Override
                            public void onCompleted() {}
                        });
                up.onNext(SessionUp.newBuilder()
                        .setRegister(Register.newBuilder()
                                .setBroker(Registration.newBuilder().setBrokerId(2)))
                        .build());
                assertThatThrownBy(() -> answer.get(10, TimeUnit.SECONDS))
                        .hasMessageContaining("Broker 2 can register only with the certificate of node/2");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void nodeRenewsOnlyItsOwnLeaseAndGetsNoReport() {
        try (Identity node = certificates.user(Principal.Kind.NODE, "29")) {
            ManagedChannel channel = Channels.tls(node).to(first.toString()).build();
            try {
                assertThat(renew(channel, LeaseRequest.newBuilder().setBrokerId(29)))
                        .as("the greeting and a refusal")
                        .hasSize(2);
                assertThatThrownBy(
                                () -> renew(channel, LeaseRequest.newBuilder().setBrokerId(2)))
                        .hasMessageContaining("only with the certificate of node/2");
                assertThatThrownBy(() -> renew(
                                channel,
                                LeaseRequest.newBuilder().setBrokerId(29).setIncarnation("x".repeat(2_000))))
                        .hasMessageContaining("must not exceed 1024 bytes");
                assertThatThrownBy(() -> LeaseServiceGrpc.newBlockingStub(channel)
                                .reportPromises(PromiseReportRequest.getDefaultInstance()))
                        .hasMessageContaining("Only a voter");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static List<LeasePromise> renew(ManagedChannel channel, LeaseRequest.Builder request) {
        List<LeasePromise> answers = new ArrayList<>();
        ClientCalls.blockingServerStreamingCall(
                        channel,
                        LeaseServiceGrpc.getRenewMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS),
                        request.build())
                .forEachRemaining(answers::add);
        return answers;
    }

    /** The watcher sends nothing after its request, so no message of its own would end the stream. */
    @Test
    @Tag("trust-4")
    void openStreamEndsWithItsCertificate() throws Exception {
        SecurityFiles files = certificates.issue(Principal.Kind.VIEWER, "brief", Duration.ofSeconds(8));
        try (Identity brief = Identity.open(files)) {
            ManagedChannel channel = Channels.tls(brief).to(first.toString()).build();
            try {
                CompletableFuture<WatchReply> end = new CompletableFuture<>();
                AtomicInteger received = new AtomicInteger();
                WatchRequest request = WatchRequest.newBuilder()
                        .setMaxFormatLevel(LogCodec.NEWEST_LEVEL)
                        .build();
                FeedServiceGrpc.newStub(channel).watch(request, new StreamObserver<>() {
                    @Override
                    public void onNext(WatchReply reply) {
                        received.incrementAndGet();
                    }

                    @Override
                    public void onError(Throwable failure) {
                        end.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        end.complete(WatchReply.getDefaultInstance());
                    }
                });
                assertThatThrownBy(() -> end.get(30, TimeUnit.SECONDS))
                        .hasMessageContaining("the certificate of viewer/brief has expired");
                assertThat(received).hasPositiveValue();
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    @Tag("trust-1")
    void strangersGetNothingFromTheGrpcPort() throws Exception {
        assertThatThrownBy(() -> describe(Channels.plain())).hasMessageContaining("UNAVAILABLE");
        try (Identity stranger = new TestCertificates(dir.resolve("other")).user(Principal.Kind.OPERATOR, "eve")) {
            assertThatThrownBy(() -> describe(Channels.tls(stranger))).hasMessageContaining("UNAVAILABLE");
        }
        // without a certificate of its own, but with trust in the cluster's
        var context = io.muster.shaded.io.grpc.netty.GrpcSslContexts.forClient()
                .trustManager(dir.resolve("ca.pem").toFile())
                .build();
        ManagedChannel anonymous = io.muster.shaded.io.grpc.netty.NettyChannelBuilder.forTarget(first.toString())
                .sslContext(context)
                .build();
        try {
            assertThat(HealthGrpc.newBlockingStub(anonymous)
                            .withDeadlineAfter(10, TimeUnit.SECONDS)
                            .check(HealthCheckRequest.getDefaultInstance())
                            .isInitialized())
                    .isTrue();
            assertThatThrownBy(() -> AdminServiceGrpc.newBlockingStub(anonymous)
                            .withDeadlineAfter(10, TimeUnit.SECONDS)
                            .listBrokers(ListBrokersRequest.getDefaultInstance()))
                    .hasMessageContaining("none was presented");
        } finally {
            anonymous.shutdownNow();
        }
    }

    private static void describe(Channels channels) {
        ManagedChannel channel = channels.to(first.toString()).build();
        try {
            var unused = NodeServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .describeNode(DescribeNodeRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    @Tag("trust-1")
    @Tag("trust-2")
    void votersListenOnlyToVotersInTheirOwnName() throws Exception {
        try (Identity two = Identity.open(new SecurityFiles(
                        dir.resolve("node-2.key"), dir.resolve("node-2.pem"), dir.resolve("ca.pem")));
                Identity seven = certificates.user(Principal.Kind.NODE, "7");
                Identity operator = certificates.user(Principal.Kind.OPERATOR, "raft")) {
            assertThatThrownBy(() -> askForVote(two, "3", "1"))
                    .hasMessageContaining("in the name of voter 3 came with the certificate of node/2");
            assertThatThrownBy(() -> askForVote(two, "2", "3")).hasMessageContaining("but this is voter 1");
            assertThatThrownBy(() -> askForVote(seven, "7", "1")).hasMessageContaining("7 is not a voter");
            assertThatThrownBy(() -> askForVote(seven, "2", "1")).hasMessageContaining("certificate of node/7");
            assertThatThrownBy(() -> askForVote(operator, "2", "1"))
                    .hasMessageContaining("certificate of operator/raft");
        }
        assertThatThrownBy(() -> askForVote(null, "2", "1")).hasMessageContaining("UNAVAILABLE");
        assertThat(term()).isLessThan(FORGED_TERM);
    }

    private static long term() {
        return Answers.await(cluster.member(1).admin().describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                .getLeaderEpoch();
    }

    private static org.apache.ratis.thirdparty.io.grpc.ManagedChannel toRaftPort(
            HostPort node, @Nullable Identity identity) throws Exception {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(node.host(), node.port());
        if (identity == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                    .keyManager(identity.keyManager())
                    .trustManager(identity.trustManager())
                    .build());
        }
        return builder.build();
    }

    private static RaftRpcRequestProto.Builder header(String sender, String receiver) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(sender))
                .setReplyId(ByteString.copyFromUtf8(receiver));
    }

    @Test
    @Tag("trust-2")
    void voterWithoutALeaderTakesNoEntriesFromABroker() throws Exception {
        try (TestCluster lost = secured(3);
                Identity broker = certificates.user(Principal.Kind.NODE, "6")) {
            HostPort voter = raftListenerOf(lost);
            lost.kill(2);
            lost.kill(3);
            var channel = toRaftPort(voter, broker);
            var entries = AppendEntriesRequestProto.newBuilder()
                    .setLeaderTerm(FORGED_TERM)
                    .setServerRequest(header("6", "1"))
                    .build();
            try {
                // while the voter still believes in a leader, it refuses with another sentence
                await().atMost(Duration.ofSeconds(60))
                        .untilAsserted(() -> assertThatThrownBy(
                                        () -> org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls.blockingUnaryCall(
                                                channel,
                                                RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                                                RaftServerProtocolServiceGrpc.newStub(channel)
                                                        .getCallOptions(),
                                                entries))
                                .hasMessageContaining("as far as this voter and its bootstrap servers know"));
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void voterWithoutALeaderHearsTheNewDiskOfAVoterButNoBroker() throws Exception {
        try (TestCluster lost = secured(3);
                Identity three = Identity.open(new SecurityFiles(
                        dir.resolve("node-3.key"), dir.resolve("node-3.pem"), dir.resolve("ca.pem")));
                Identity broker = certificates.user(Principal.Kind.NODE, "18")) {
            HostPort voter = raftListenerOf(lost);
            String clusterId = Answers.await(
                            lost.member(1).admin().describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                    .getClusterId();
            ByteString group = RatisIds.groupId(clusterId, Generation.FIRST).toByteString();
            lost.kill(2);
            lost.kill(3);

            await().atMost(Duration.ofSeconds(60))
                    .ignoreExceptions() // it refuses while it still has a leader
                    .until(() -> askForPreVote(voter, group, three, "3-abc"));
            assertThatThrownBy(() -> askForPreVote(voter, group, broker, "18-abc"))
                    .hasMessageContaining("as far as this voter and its bootstrap servers know");
        }
    }

    private static boolean askForPreVote(HostPort node, ByteString group, Identity identity, String sender)
            throws Exception {
        return ask(
                node,
                identity,
                RequestVoteRequestProto.newBuilder()
                        .setPreVote(true)
                        .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(FORGED_TERM))
                        .setServerRequest(header(sender, "1")
                                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group))));
    }

    private static void askForVote(@Nullable Identity identity, String sender, String receiver) throws Exception {
        ask(
                raftListenerOf(cluster),
                identity,
                RequestVoteRequestProto.newBuilder().setServerRequest(header(sender, receiver)));
    }

    /** Returns whether the vote was granted. */
    private static boolean ask(HostPort node, @Nullable Identity identity, RequestVoteRequestProto.Builder vote)
            throws Exception {
        var channel = toRaftPort(node, identity);
        try {
            return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .requestVote(vote.setCandidateTerm(FORGED_TERM).build())
                    .getServerReply()
                    .getSuccess();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void memberDrainsItselfAndNobodyElse() throws InterruptedException {
        cluster.member(3).drain(Duration.ZERO); // it may lead what nobody else has
        cluster.member(3).endDrain();

        MusterAdmin own = cluster.member(3).admin();
        var drain = StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN_LEADERS)
                .addBrokers(3)
                .build();
        for (CompletionStage<?> refused : List.of(
                own.startOperation(drain.toBuilder().addBrokers(1).build()),
                own.startOperation(
                        drain.toBuilder().setKind(OperationKind.REMOVE).build()),
                own.startOperation(drain.toBuilder()
                        .setKind(OperationKind.DECOMMISSION)
                        .setBrokers(0, 1)
                        .build()),
                own.changeOperation(ChangeOperationRequest.newBuilder().setId(1).build()),
                own.setBrokerCordon(SetBrokerCordonRequest.newBuilder().setId(1).build()))) {
            assertThatThrownBy(() -> Answers.await(refused)).hasMessageStartingWith("node/3 may only");
        }
    }

    @Test
    void memberLeavesWithItsOwnCertificateAndMayReturn() {
        try (TestCluster own = secured(3)) {
            own.awaitActive();
            Answers.await(own.member(1)
                    .admin()
                    .createResource(CreateResourceRequest.newBuilder()
                            .setName("orders")
                            .setPartitions(6)
                            .setReplicas(1)
                            .setStateKind(StateKind.STATE_DURABLE)
                            .build()));

            assertThat(own.leave(3, Duration.ofMinutes(1))).isEqualTo(new LeaveResult(true, List.of()));
            own.restart(3);
            own.awaitActive();
        }
    }

    @Test
    void memberCannotLiftAnOperatorsCordon() {
        var uncordon = SetBrokerCordonRequest.newBuilder().setId(2).build();
        try (Credentials carl = credentials(certificates.issue(Principal.Kind.OPERATOR, "carl", Duration.ofHours(1)));
                MusterAdmin operator = MusterAdmin.connect(cluster.bootstrap(), TIMEOUT, carl)) {
            Answers.await(operator.setBrokerCordon(
                    uncordon.toBuilder().setCordoned(true).build()));

            cluster.member(2).endDrain();
            assertThatThrownBy(() -> Answers.await(cluster.member(2).admin().setBrokerCordon(uncordon)))
                    .hasMessageContaining("only an operator");

            assertThat(Answers.await(operator.setBrokerCordon(uncordon)).getMessage())
                    .contains("is no longer cordoned");
        }
    }

    @Test
    void theSharedCertificateServesOnlyBrokersWithAssignedIds() throws InterruptedException {
        SecurityFiles shared = certificates.issue(Principal.Kind.NODE, "auto", Duration.ofHours(1));
        try (TestCluster single = secured(1);
                Muster member = Muster.builder()
                        .set("node.id", "auto")
                        .set("process.roles", "broker")
                        .set("log.dir", dir + "/auto")
                        .set("listener", "127.0.0.1:" + new FreePorts(new Random()).next())
                        .set("controller.quorum.bootstrap.servers", single.bootstrap())
                        .set("security.mode", "required")
                        .set("security.key.file", shared.key().toString())
                        .set("security.certificate.file", shared.certificate().toString())
                        .set("security.ca.file", shared.authorities().toString())
                        .formatIfBlank(Answers.await(single.member(1)
                                        .admin()
                                        .describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                                .getClusterId())
                        .handlesAll()
                        .join(idle())) {
            assertThat(member.awaitUnfenced(TIMEOUT.multipliedBy(3))).isTrue();
            assertThatThrownBy(() -> Answers.await(member.admin()
                            .setBrokerCordon(
                                    SetBrokerCordonRequest.newBuilder().setId(1).build())))
                    .hasMessageContaining("node/auto may only");
            assertThatThrownBy(() -> Answers.await(member.admin()
                            .changeVoters(ChangeVotersRequest.newBuilder()
                                    .setAdd(member.nodeId())
                                    .build())))
                    .hasMessageContaining("node/auto may only run brokers");
            var two = StartOperationRequest.newBuilder()
                    .setKind(OperationKind.DRAIN_LEADERS)
                    .addAllBrokers(List.of(100_000, 100_001));
            assertThatThrownBy(() -> Answers.await(member.admin().startOperation(two.build())))
                    .hasMessageContaining("node/auto may only");
        }
    }

    @Test
    void brokerCannotMakeItselfAVoterUnlessTheVotersAllowIt() {
        try (Credentials eight = credentials(certificates.issue(Principal.Kind.NODE, "8", Duration.ofHours(1)));
                MusterAdmin admin = MusterAdmin.connect(cluster.bootstrap(), TIMEOUT, eight)) {
            assertThatThrownBy(() -> Answers.await(admin.changeVoters(
                            ChangeVotersRequest.newBuilder().setAdd(8).build())))
                    .hasMessageContainingAll("Access denied: node/8 may only", "controller.quorum.auto.join.enable");
        }
    }
}
