import io.muster.Muster;
import io.muster.shaded.io.grpc.ManagedChannel;
import io.muster.shaded.io.grpc.Metadata;
import io.muster.shaded.io.grpc.Server;
import io.muster.shaded.io.grpc.Status;
import io.muster.shaded.io.grpc.StatusRuntimeException;
import io.muster.shaded.io.grpc.netty.NettyChannelBuilder;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import io.muster.shaded.io.grpc.stub.StreamObserver;
import io.muster.shaded.org.apache.ratis.grpc.GrpcUtil;
import io.muster.shaded.org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import io.muster.shaded.org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import io.muster.shaded.org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import io.muster.shaded.org.apache.ratis.protocol.exceptions.NotLeaderException;
import io.muster.shaded.org.apache.ratis.util.IOUtils;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** Prints what the Ratis of muster-embedded deserializes from a reply, before a voter has started in this JVM and afterwards. */
public class ShadedReplies {
    public static void main(String[] args) throws Exception {
        Exception foreign = new java.io.IOException(new SQLException("a class outside java.base"));
        System.out.println("without a voter: " + read(foreign));
        try (Muster muster = Muster.builder(Path.of(args[0])).handlesAll().join(new io.muster.it.GuestNode())) {
            if (!muster.awaitUnfenced(Duration.ofSeconds(60))) {
                throw new IllegalStateException("the node did not start");
            }
            System.out.println("foreign: " + read(foreign));
            System.out.println("own: " + read(new NotLeaderException(null, null, List.of())));
        }
    }

    private static String read(Exception sent) throws Exception {
        Metadata trailers = new Metadata();
        trailers.put(Metadata.Key.of("exception-object-bin", Metadata.BINARY_BYTE_MARSHALLER), IOUtils.object2Bytes(sent));
        Server voter = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase() {
                    @Override
                    public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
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
            return "a reply: " + RaftServerProtocolServiceGrpc.newBlockingStub(channel).requestVote(RequestVoteRequestProto.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            Throwable read = GrpcUtil.unwrapException(e);
            return (read.getCause() == null ? read : read.getCause()).getClass().getSimpleName();
        } finally {
            channel.shutdownNow();
            voter.shutdownNow().awaitTermination();
        }
    }
}
