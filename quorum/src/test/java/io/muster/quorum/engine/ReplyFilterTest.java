package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.io.ObjectInputFilter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.thirdparty.com.google.common.collect.ImmutableList;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.IOUtils;
import org.junit.jupiter.api.Test;

class ReplyFilterTest {

    /** A class that no reply between voters contains. */
    private static final class Gadget extends IOException {
        private static final long serialVersionUID = 1;
    }

    @Test
    void ratisReadsItsOwnExceptionsAndNothingElse() throws Exception {
        RatisProcess.interceptChannels();

        assertThat(readByRatis(new NotLeaderException(null, null, List.of()))).isInstanceOf(NotLeaderException.class);
        assertThat(readByRatis(new Gadget())).isNotInstanceOf(Gadget.class);
    }

    @Test
    void ratisReadsNoCollectionOfItsGuava() throws Exception {
        RatisProcess.interceptChannels();

        assertThat(readByRatis(new NotLeaderException(null, null, ImmutableList.of())))
                .isNotInstanceOf(NotLeaderException.class);
    }

    @Test
    void theFilterFactoryRemainsTheHostPrograms() {
        RatisProcess.interceptChannels();

        assertThat(ObjectInputFilter.Config.getSerialFilterFactory().getClass().getName())
                .startsWith("java.io.");
    }

    private static Throwable readByRatis(Exception sent) throws Exception {
        Metadata trailers = new Metadata();
        trailers.put(
                Metadata.Key.of("exception-object-bin", Metadata.BINARY_BYTE_MARSHALLER), IOUtils.object2Bytes(sent));
        Server voter = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .maxInboundMetadataSize(1 << 20)
                .addService(new RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase() {
                    @Override
                    public void requestVote(
                            RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
                        reply.onError(Status.INTERNAL.asRuntimeException(trailers));
                    }
                })
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forTarget("127.0.0.1:" + voter.getPort())
                .maxInboundMetadataSize(1 << 20)
                .usePlaintext()
                .build();
        try {
            return GrpcUtil.unwrapException(catchThrowableOfType(
                    StatusRuntimeException.class,
                    () -> RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                            .requestVote(RequestVoteRequestProto.getDefaultInstance())));
        } finally {
            channel.shutdownNow();
            voter.shutdownNow().awaitTermination();
        }
    }
}
