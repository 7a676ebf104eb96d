package io.muster.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsServerCredentials;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.Channels;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.node.rpc.AccessControl;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.security.Identity;
import io.muster.security.Principal;
import io.muster.security.Refusals;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The caller's certificate is revoked after the service has received the request. */
@Tag("faults-2")
class RevokedDuringCallTest {
    private Identity node;
    private Identity anna;
    private AccessControl access;
    private Server server;
    private ManagedChannel channel;
    private AdminServiceBlockingStub admin;

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        TestCertificates certificates = new TestCertificates(dir);
        node = Identity.open(certificates.node(1));
        anna = certificates.user(Principal.Kind.OPERATOR, "anna");
        access = new AccessControl(node, new Refusals((kind, method) -> {}));
        server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        TlsServerCredentials.newBuilder()
                                .keyManager(node.keyManager())
                                .trustManager(node.trustManager())
                                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                                .build())
                .addService(new Revoking())
                .intercept(access)
                .build()
                .start();
        channel = Channels.tls(anna).to("127.0.0.1:" + server.getPort()).build();
        admin = AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        anna.close();
        node.close();
    }

    @Test
    void aChangeMayHaveBeenAppliedAndTheNextOneIsDenied() {
        Runnable move = () -> admin.movePartition(MovePartitionRequest.getDefaultInstance());

        assertThat(failureOf(move)).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
        assertThat(failureOf(move)).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void aReadIsDenied() {
        assertThat(failureOf(() -> admin.listBrokers(ListBrokersRequest.getDefaultInstance())))
                .isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    private static ErrorCode failureOf(Runnable call) {
        StatusRuntimeException failure = catchThrowableOfType(StatusRuntimeException.class, call::run);
        assertThat(failure).hasMessageContaining("Access denied").hasMessageContaining("revoked");
        return ErrorStatus.codeOf(failure);
    }

    private final class Revoking extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void movePartition(MovePartitionRequest request, StreamObserver<ChangeReply> reply) {
            revoke();
        }

        @Override
        public void listBrokers(ListBrokersRequest request, StreamObserver<ListBrokersReply> reply) {
            revoke();
        }

        private void revoke() {
            node.revoke(Set.of("operator/anna"));
            access.check();
        }
    }
}
