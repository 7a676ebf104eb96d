package io.muster.voter.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.stub.StreamObserver;
import io.muster.client.transport.Channels;
import io.muster.net.HostPort;
import io.muster.node.rpc.RpcServer;
import io.muster.rpc.v1.ConfirmDeathReply;
import io.muster.rpc.v1.ConfirmDeathRequest;
import io.muster.rpc.v1.SessionServiceGrpc;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OtherVotersClientTest {
    private final AtomicInteger pings = new AtomicInteger();
    private final AtomicLong nowNs = new AtomicLong();
    private RpcServer voter = listen(0);
    private final int port = voter.port();
    private final OtherVotersClient client = new OtherVotersClient(
            Channels.plain(),
            "the-cluster",
            () -> Set.of(2),
            () -> Set.of(2),
            id -> Optional.of(new HostPort("127.0.0.1", port)),
            List.of(),
            nowNs::get);

    private RpcServer listen(int at) {
        var service = new SessionServiceGrpc.SessionServiceImplBase() {
            @Override
            public void confirmDeath(ConfirmDeathRequest request, StreamObserver<ConfirmDeathReply> reply) {
                pings.addAndGet(request.getBrokerId() < 0 ? 1 : 0);
                reply.onNext(ConfirmDeathReply.getDefaultInstance());
                reply.onCompleted();
            }
        };
        return RpcServer.open(new InetSocketAddress("127.0.0.1", at), List.of(service), builder -> {});
    }

    @AfterEach
    void close() {
        client.close();
        voter.close();
    }

    /** Returns the number of pings that one check sent. A later request on the same connection is answered after them. */
    private int check() throws Exception {
        int before = pings.get();
        client.keepConnected();
        var answered = new CompletableFuture<ConfirmDeathReply>();
        client.askAll(9, "", answered::complete);
        answered.get(2, TimeUnit.SECONDS);
        return pings.get() - before;
    }

    private void awaitCheckWith(int expectedPings) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .until(() -> check() == expectedPings);
    }

    @Test
    void anOpenConnectionIsTestedOnlyAfterTheInterval() throws Exception {
        awaitCheckWith(0);
        assertThat(pings).hasPositiveValue();

        nowNs.addAndGet(OtherVotersClient.PING_NS - 1);
        assertThat(check()).isZero();
        nowNs.incrementAndGet();
        assertThat(check()).isOne();
        assertThat(check()).isZero();
    }

    @Test
    void aClosedConnectionIsOpenedWithinTheInterval() {
        awaitCheckWith(0);
        voter.close();
        pings.set(0);
        voter = listen(port);

        await().pollInterval(Duration.ofMillis(10)).until(() -> {
            client.keepConnected();
            return pings.get() > 0;
        });
    }
}
