package io.muster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.client.locate.ControllerCall;
import io.muster.client.locate.KnownCluster;
import io.muster.client.transport.Channels;
import io.muster.client.transport.OpenChannels;
import io.muster.config.ports.FreePorts;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** An application's thread cannot avoid a call while SIGTERM closes the member, so that call must fail like any other. */
class ClosedAdminTest {
    private final String address = "127.0.0.1:" + new FreePorts(new Random()).next();

    @Test
    void aLaterCallFailsInItsStage() {
        MusterAdmin admin = MusterAdmin.connect(address);
        admin.close();

        List<CompletionStage<?>> calls = List.of(
                admin.describePartition("orders", 0),
                admin.ensureResource("orders", ResourceSpec.of(1, 1)),
                admin.readHistory(ReadHistoryRequest.getDefaultInstance(), piece -> {}));

        assertThat(calls)
                .allSatisfy(call -> assertThatThrownBy(() -> Answers.await(call))
                        .hasMessageContaining("is closed")
                        .isInstanceOfSatisfying(
                                MusterException.class,
                                e -> assertThat(e.code()).isEqualTo(ErrorCode.FAILED_PRECONDITION)));
    }

    @Test
    void aCallInProgressFailsWhenItTriesAnotherNode() {
        KnownCluster cluster = KnownCluster.of(address, Channels.plain());
        ControllerCall call = new ControllerCall(cluster, Duration.ofSeconds(30));
        cluster.close();

        assertThatThrownBy(() -> call.ask(admin -> admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance())))
                .isInstanceOf(MusterException.class);
    }

    @Test
    void noChannelStaysOpen() {
        OpenChannels channels = new OpenChannels(Channels.plain());
        channels.close();

        assertThat(channels.to(HostPort.parse(address)).isShutdown()).isTrue();
    }
}
