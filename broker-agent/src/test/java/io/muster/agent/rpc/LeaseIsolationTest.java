package io.muster.agent.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.muster.client.locate.VoterView;
import io.muster.client.transport.Channels;
import io.muster.client.transport.EventLoops;
import io.muster.client.transport.SeverableChannels;
import io.muster.node.rpc.RpcServer;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.WatchControllerRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("blocks the shared event loops")
class LeaseIsolationTest {
    private static final class Voter extends LeaseServiceGrpc.LeaseServiceImplBase {
        @Override
        public StreamObserver<LeaseRequest> renew(StreamObserver<LeasePromise> down) {
            down.onNext(LeasePromise.newBuilder().setVoterId(1).build());
            return new StreamObserver<>() {
                @Override
                public void onNext(LeaseRequest request) {
                    down.onNext(LeasePromise.newBuilder()
                            .setSequence(request.getSequence())
                            .build());
                }

                @Override
                public void onError(Throwable cause) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    @Test
    void aLeaseIsRenewedWhileTheOtherIoThreadsAreBusy() throws Exception {
        CompletableFuture<LeasePromise> answer = new CompletableFuture<>();
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        try (EventLoops loops = EventLoops.shared();
                RpcServer voter = RpcServer.open(
                        new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0),
                        List.of(new Voter()),
                        server -> {});
                VoterConnections broker = new VoterConnections(
                        new SeverableChannels(loops.hosting(Channels.plain())),
                        null,
                        new ReconnectThrottle(),
                        WatchControllerRequest.getDefaultInstance(),
                        new KnownVoters(new VoterView(List.of("127.0.0.1:" + voter.port())), () -> 1),
                        (endpoint, epoch) -> {},
                        answer::complete)) {
            loops.group().forEach(loop -> loop.execute(unblocked::join));
            broker.maintain(System.nanoTime());
            broker.requestLease(LeaseRequest.newBuilder().setSequence(7).build());

            assertThat(answer.get(30, TimeUnit.SECONDS).getSequence()).isEqualTo(7);
        } finally {
            unblocked.complete(true);
        }
    }
}
