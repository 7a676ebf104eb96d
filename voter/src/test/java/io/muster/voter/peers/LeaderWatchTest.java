package io.muster.voter.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.muster.client.transport.Channels;
import io.muster.config.ports.FreePorts;
import io.muster.net.HostLookup;
import io.muster.net.HostPort;
import io.muster.node.rpc.NodeService;
import io.muster.node.rpc.RpcServer;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.voter.rpc.ConnectionEnds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A leader's process is gone when all signs agree, and not before. */
class LeaderWatchTest {
    private static final int SELF = 2;
    private static final int LEADER = 1;
    private static final String CLUSTER = "the-cluster";
    private static final int LOOKS = 20;
    private static final int MANY = 1000;

    private final Quorum quorum = new Quorum();
    private RpcServer listener;
    private ServerSocket raft;
    private LeaderWatch watch;

    @BeforeEach
    void open() throws IOException {
        // An ephemeral port can go to another test's connection between a close and the next listener.
        FreePorts ports = new FreePorts(new Random());
        listener = listen(LEADER, ports.next());
        raft = new ServerSocket(ports.next(), MANY, InetAddress.getByName("127.0.0.1"));
        quorum.raftPort = raft.getLocalPort();
        quorum.listenerPort = listener.port();
        watch = new LeaderWatch(Channels.plain(), SELF, CLUSTER, quorum);
        watch.start();
    }

    @AfterEach
    void close() throws IOException {
        watch.close();
        listener.close();
        raft.close();
    }

    private RpcServer listen(int nodeId, int port) {
        DescribeNodeReply reply = DescribeNodeReply.newBuilder()
                .setNodeId(nodeId)
                .setClusterId(CLUSTER)
                .setIncarnation("start-" + nodeId)
                .build();
        return RpcServer.open(
                new InetSocketAddress("127.0.0.1", port),
                List.of(new NodeService(request -> {
                    quorum.described.incrementAndGet();
                    return reply;
                })),
                ConnectionEnds::watch);
    }

    /** Until the watch knows who listens there: it asks no more. Each look asks first who leads. */
    private void awaitVerified() {
        await().until(() -> {
            int described = quorum.described.get();
            int before = quorum.asked.get();
            await().until(() -> {
                watch.wake();
                return quorum.asked.get() >= before + 3;
            });
            return described > 0 && quorum.described.get() == described;
        });
    }

    /** Until the watch has looked at a broken connection so often that it would have drawn its conclusion. */
    private void awaitLooks() {
        int before = quorum.looks.get();
        await().until(() -> quorum.looks.get() >= before + LOOKS);
    }

    @Test
    @Tag("gate")
    void goneIsWhoseListenerAndRaftPortRefuseAndWhoHasHungUp() throws Exception {
        awaitVerified();
        listener.close();
        raft.close();
        quorum.hungUp = true;
        await().until(() -> quorum.told.get() > 0);
        assertThat(watch.isGone(LEADER, "start-1")).isTrue();
        assertThat(watch.isGone(LEADER, "start-of-another-process")).isFalse();
        assertThat(watch.isGone(3, "start-1")).isFalse();
        assertThat(quorum.stillGone.getAsBoolean()).isTrue();
    }

    @Test
    @Tag("gate")
    void itSleepsWhileTheLeaderIsConnected() {
        awaitVerified();
        int before = quorum.asked.get();

        // Each check asks twice, and one that the last wake-up caused may still come.
        await().during(Duration.ofSeconds(1)).until(() -> quorum.asked.get() <= before + 4);
    }

    @Test
    @Tag("gate")
    void checksOfAnOpenConnectionDoNotAccumulateCallbacks() {
        var news = new AtomicInteger();
        Channels direct = Channels.plain().map(builder -> builder.directExecutor());
        var address = new HostPort("127.0.0.1", listener.port());
        try (var verified = new VerifiedListener(
                direct, LEADER, CLUSTER, address, HostLookup::addressesOf, MANY, news::incrementAndGet)) {
            await().until(verified::isConnected);
            for (int i = 0; i < MANY; i++) {
                assertThat(verified.isConnected()).isTrue();
            }
        }
        await().until(() -> news.get() > 0);
        assertThat(news).hasValue(1);
    }

    @Test
    @Tag("gate")
    void leaderWhoseRaftPortAnswersIsNotGone() throws Exception {
        awaitVerified();
        listener.close();
        quorum.hungUp = true;
        awaitLooks();
        assertThat(quorum.told).hasValue(0);
        raft.close();
        await().until(() -> quorum.told.get() > 0);
    }

    @Test
    @Tag("gate")
    void leaderWhoseRaftConnectionsStandIsNotGone() throws Exception {
        awaitVerified();
        listener.close();
        raft.close();
        awaitLooks();
        assertThat(quorum.told).hasValue(0);
        assertThat(watch.isGone(LEADER, "start-1")).isFalse();
        quorum.hungUp = true;
        await().until(() -> quorum.told.get() > 0);
        quorum.hungUp = false;
        assertThat(quorum.stillGone.getAsBoolean())
                .as("it was heard of again, just before this voter stood")
                .isFalse();
    }

    @Test
    @Tag("gate")
    void addressAtWhichAnotherNodeAnswersProvesNothing() throws Exception {
        watch.close();
        listener.close();
        listener = listen(3, quorum.listenerPort);
        quorum.described.set(0);
        watch = new LeaderWatch(Channels.plain(), SELF, CLUSTER, quorum);
        watch.start();
        await().until(() -> quorum.described.get() > 2);
        listener.close();
        raft.close();
        quorum.hungUp = true;
        int before = quorum.asked.get();
        await().until(() -> quorum.asked.get() >= before + 5);
        assertThat(quorum.told).hasValue(0);
        assertThat(watch.isGone(LEADER, "start-3")).isFalse();
    }

    @Test
    @Tag("faults-1")
    void listenerThatIsNotProvablyDirectProvesNothing() throws Exception {
        watch.close();
        listener.close();
        listener = listen(LEADER, quorum.listenerPort);
        quorum.described.set(0);
        // Drops the call option that sends the socket addresses.
        ClientInterceptor withoutAddresses = new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return next.newCall(method, CallOptions.DEFAULT.withExecutor(options.getExecutor()));
            }
        };
        watch = new LeaderWatch(
                endpoint -> Channels.plain().to(endpoint).intercept(withoutAddresses), SELF, CLUSTER, quorum);
        watch.start();
        awaitVerified();

        listener.close();
        raft.close();
        quorum.hungUp = true;
        awaitLooks();

        assertThat(quorum.told).hasValue(0);
        assertThat(watch.isGone(LEADER, "start-1")).isFalse();
    }

    @Test
    @Tag("faults-1")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback address 127.0.0.2")
    void anOutdatedAddressOfAnotherNodeIsReplaced() throws Exception {
        var known = new AtomicReference<>(InetAddress.getByName("127.0.0.2"));
        AtomicInteger strayCalls = new AtomicInteger();
        NodeService anotherNode = new NodeService(request -> {
            strayCalls.incrementAndGet();
            return DescribeNodeReply.getDefaultInstance();
        });
        try (RpcServer stranger = RpcServer.open(
                        new InetSocketAddress(known.get(), listener.port()),
                        List.of(anotherNode),
                        ConnectionEnds::watch);
                var leader = new VerifiedListener(
                        Channels.plain(),
                        LEADER,
                        CLUSTER,
                        new HostPort("leader.test", stranger.port()),
                        host -> Set.of(known.get()),
                        10_000,
                        () -> {})) {
            await().pollInSameThread().until(() -> !leader.isConnected() && strayCalls.get() > 0);

            known.set(InetAddress.getByName("127.0.0.1"));

            await().pollInSameThread().until(leader::isConnected);
            assertThat(leader.verified()).containsExactly("127.0.0.1");
        }
    }

    @Test
    @Tag("gate")
    void whoBecomesTheLeaderStillProvesThatItsPredecessorIsGone() throws Exception {
        awaitVerified();
        quorum.leader = SELF;
        listener.close();
        raft.close();
        awaitLooks();
        quorum.hungUp = true;
        await().until(() -> watch.isGone(LEADER, "start-1"));
        assertThat(quorum.told).as("nobody stands against itself").hasValue(0);
    }

    private static final class Quorum implements LeaderWatch.Quorum {
        final AtomicInteger looks = new AtomicInteger();
        final AtomicInteger asked = new AtomicInteger();
        final AtomicInteger told = new AtomicInteger();
        final AtomicInteger described = new AtomicInteger();
        volatile int leader = LEADER;
        volatile int listenerPort;
        volatile int raftPort;
        volatile boolean hungUp;
        volatile BooleanSupplier stillGone = () -> false;

        @Override
        public int leaderId() {
            asked.incrementAndGet();
            return leader;
        }

        @Override
        public Optional<HostPort> listenerOf(int voter) {
            return Optional.of(new HostPort("127.0.0.1", listenerPort));
        }

        @Override
        public Optional<HostPort> raftOf(int voter) {
            return Optional.of(new HostPort("127.0.0.1", raftPort));
        }

        @Override
        public boolean hasHungUp(int voter) {
            looks.incrementAndGet();
            return hungUp;
        }

        @Override
        public void leaderIsGone(int dead, BooleanSupplier look) {
            stillGone = look;
            told.incrementAndGet();
        }
    }
}
