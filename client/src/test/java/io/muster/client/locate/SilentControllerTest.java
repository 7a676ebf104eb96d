package io.muster.client.locate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.Channels;
import io.muster.config.ports.FreePorts;
import io.muster.net.HostPort;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import io.muster.task.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The fake nodes answer gRPC's keep-alive pings, so only Muster's own checks can notice their silence. */
@Tag("gate")
class SilentControllerTest {
    private final FakeNode one = new FakeNode(1);
    private final FakeNode two = new FakeNode(2);
    private final KnownCluster cluster = KnownCluster.of(one.address() + "," + two.address(), Channels.plain());

    SilentControllerTest() throws IOException {}

    @AfterEach
    void close() {
        cluster.close();
        one.server.shutdownNow();
        two.server.shutdownNow();
    }

    private static int controllerOf(KnownCluster cluster) {
        return new ControllerCall(cluster, Duration.ofSeconds(30))
                .ask(admin -> admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                .getLeaderId();
    }

    @Test
    void aCallToASilentControllerIsRetriedAtItsSuccessor() {
        assertThat(controllerOf(cluster)).isPositive();
        cluster.controller = HostPort.parse(one.address());
        one.isSilent = true;

        assertThat(controllerOf(cluster)).isEqualTo(2);
    }

    @Test
    void aSlowCallToAResponsiveControllerIsNotRetried() {
        two.hint = one.address();
        one.repliesAfter = new CountDownLatch(4);

        assertThat(controllerOf(cluster)).isEqualTo(1);
        assertThat(one.calls).hasValue(1);
    }

    @Test
    void aHintThatLeadsNowhereDoesNotEndTheSearch() {
        one.hint = "127.0.0.1:" + new FreePorts(new Random()).next();

        assertThat(controllerOf(cluster)).isEqualTo(2);
    }

    @Test
    void anEarlierControllerIsAskedWhenTheBootstrapNodeIsGone() throws InterruptedException {
        one.hint = two.address();
        try (KnownCluster viaOne = KnownCluster.of(one.address(), Channels.plain())) {
            assertThat(controllerOf(viaOne)).isEqualTo(2);
            one.server.shutdownNow().awaitTermination();
            viaOne.controller = null;

            assertThat(controllerOf(viaOne)).isEqualTo(2);

            two.clusterId = "b";
            viaOne.controller = null;
            assertThatThrownBy(() -> new ControllerCall(viaOne, Duration.ofSeconds(2)).ask(admin -> "reached"))
                    .hasMessageContaining("node 2 belongs to another cluster");
        }
    }

    @Test
    void aRetryJustBeforeTheDeadlineKeepsTheEarlierReason() throws InterruptedException {
        one.hint = two.address();
        two.hint = one.address();
        var search = new ControllerSearch(cluster, () -> one.isSilent ? 1 : 30_000);
        await().untilAsserted(() -> {
            assertThat(search.round()).isNull();
            assertThat(search.giveUp(Duration.ofSeconds(30))).hasMessageContaining("node 1 reports");
        });
        one.isSilent = true;

        assertThat(search.round()).isNull();

        assertThat(search.giveUp(Duration.ofSeconds(30))).hasMessageContaining("node 1 reports");
    }

    @Test
    void aCachedControllerIsCheckedAgainOnANewConnection() {
        one.hint = two.address();
        try (KnownCluster viaOne = KnownCluster.of(one.address(), Channels.plain())) {
            assertThat(controllerOf(viaOne)).isEqualTo(2);
            one.hint = "";
            two.clusterId = "b";
            var channel = viaOne.channels.to(HostPort.parse(two.address()));
            channel.enterIdle();
            await().until(() -> channel.getState(false) == ConnectivityState.IDLE);

            assertThat(controllerOf(viaOne)).isEqualTo(1);
        }
    }

    private static final class FakeNode extends NodeServiceGrpc.NodeServiceImplBase {
        final int id;
        final Server server;
        final AtomicInteger calls = new AtomicInteger();
        volatile String hint = "";
        volatile String clusterId = "a";
        volatile boolean isSilent;
        /** Counts descriptions down. */
        volatile CountDownLatch repliesAfter = new CountDownLatch(0);

        FakeNode(int id) throws IOException {
            this.id = id;
            this.server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(this)
                    .addService(new Admin())
                    .build()
                    .start();
        }

        String address() {
            return "127.0.0.1:" + server.getPort();
        }

        @Override
        public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> out) {
            reply(
                    out,
                    DescribeNodeReply.newBuilder()
                            .setNodeId(id)
                            .setClusterId(clusterId)
                            .setControllerId(hint.isEmpty() ? id : -1)
                            .setController(hint)
                            .build());
            repliesAfter.countDown();
        }

        private <T> void reply(StreamObserver<T> out, T reply) {
            if (!isSilent) {
                out.onNext(reply);
                out.onCompleted();
            }
        }

        private final class Admin extends AdminServiceGrpc.AdminServiceImplBase {
            @Override
            public void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumReply> out) {
                calls.incrementAndGet();
                if (Waits.uninterruptibly(repliesAfter, Waits.deadlineNs(Duration.ofSeconds(30)))) {
                    reply(out, DescribeQuorumReply.newBuilder().setLeaderId(id).build());
                }
            }
        }
    }
}
