package io.muster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.stub.StreamObserver;
import io.muster.agent.script.LogScript;
import io.muster.agent.script.ScriptedFeed;
import io.muster.agent.script.Voters;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("gate")
class MusterClientTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final LogScript log = new LogScript();
    private final Voters nodes = new Voters();
    private final MusterClient client = MusterClient.start("a:1,b:1", nodes);

    MusterClientTest() {
        log.register(1, "i");
        log.setState(1, BrokerState.UNFENCED);
        log.create("orders", StateKind.STATE_NONE, 2, 1, 1);
    }

    @AfterEach
    void close() {
        client.close();
        nodes.close();
    }

    /** Says that the node at {@code controller} is the controller; this node itself if that is empty. */
    private static final class Names extends NodeServiceGrpc.NodeServiceImplBase {
        private final String controller;

        Names(String controller) {
            this.controller = controller;
        }

        @Override
        public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> reply) {
            reply.onNext(DescribeNodeReply.newBuilder()
                    .setNodeId(controller.isEmpty() ? 1 : 7)
                    .setControllerId(1)
                    .setController(controller)
                    .build());
            reply.onCompleted();
        }
    }

    /** Tells the offset of the log. */
    private final class Controller extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumReply> reply) {
            assertThat(request.getStrict()).isTrue();
            reply.onNext(DescribeQuorumReply.newBuilder()
                    .setMetadataOffset(log.image().nextOffset())
                    .setClusterId(log.image().clusterId())
                    .setLogId(log.image().logId())
                    .build());
            reply.onCompleted();
        }
    }

    @Test
    void mayStartBeforeTheClusterAndSurvivesTheRestartOfEveryNode() throws InterruptedException {
        assertThat(client.awaitOffset(0, Duration.ofMillis(100))).isFalse();
        assertThat(client.leaderOf("orders", 0)).isEmpty();

        nodes.start("b:1", new ScriptedFeed(log, true));
        assertThat(client.awaitOffset(0, SOON)).isTrue();
        assertThat(client.leaderOf("orders", 1))
                .hasValueSatisfying(leader -> assertThat(leader.nodeId()).isEqualTo(1));

        nodes.kill("b:1");
        assertThat(client.routes().resources()).containsExactly("orders"); // what it knew last
        long offset = log.delete("orders").offset();
        nodes.start("a:1", new ScriptedFeed(log, true));
        assertThat(client.awaitOffset(offset, SOON)).isTrue();
        assertThat(client.routes().resources()).isEmpty();
    }

    @Test
    void anyNodeWillDoBecauseItNamesTheController() throws InterruptedException {
        nodes.start("c:1", new ScriptedFeed(log, true), new Controller(), new Names(""));
        nodes.start("a:1", new Names("c:1")); // a broker: it has no feed
        assertThat(client.awaitOffset(0, SOON)).isTrue();
        await().atMost(SOON).until(() -> client.age().compareTo(SOON) < 0);
    }

    @Test
    void withoutAControllerTheAgeIsNotKnown() throws InterruptedException {
        nodes.start("a:1", new ScriptedFeed(log, true));
        assertThat(client.awaitOffset(0, SOON)).isTrue();
        assertThat(client.age()).isGreaterThan(Duration.ofDays(1));
    }

    @Test
    void anotherClusterAtTheSameAddressIsNotTaken() throws InterruptedException {
        nodes.start("a:1", new ScriptedFeed(log, true));
        assertThat(client.awaitOffset(0, SOON)).isTrue();
        nodes.kill("a:1");
        ScriptedFeed other = new ScriptedFeed(new LogScript(), true);
        nodes.start("a:1", other);
        await().atMost(SOON).until(() -> !other.requests.isEmpty());
        assertThat(other.requests.get(0).getClusterId()).isEqualTo(LogScript.CLUSTER); // so that it can refuse
    }

    @Test
    void whoCannotConnectIsToldWhy() {
        assertThatThrownBy(() -> MusterClient.connect("127.0.0.1:1", Duration.ofMillis(2_500)))
                .isInstanceOfSatisfying(
                        MusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE))
                .hasMessageContainingAll("within 2500 ms", "127.0.0.1:1: unavailable", "Check the addresses");
        assertThatThrownBy(() -> MusterClient.connect("nonsense")).isInstanceOf(IllegalArgumentException.class);
    }
}
