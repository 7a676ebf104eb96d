package io.muster.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.TlsServerCredentials;
import io.grpc.stub.StreamObserver;
import io.muster.client.locate.NodeQuestions;
import io.muster.client.transport.Channels;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.security.Identity;
import io.muster.security.Principal;
import io.muster.security.SecurityFiles;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertifiedReplyTest {
    @ParameterizedTest
    @CsvSource({"2, 2, true", "9, 2, false", "auto, 100000, false"})
    void aNodeCountsAsAVoterOnlyWithThatVotersCertificate(
            String certified, int claimed, boolean counts, @TempDir Path dir) throws IOException {
        TestCertificates certificates = new TestCertificates(dir);
        SecurityFiles files = certificates.issue(Principal.Kind.NODE, certified, Duration.ofHours(1));
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress("127.0.0.1", 0),
                        TlsServerCredentials.create(
                                files.certificate().toFile(), files.key().toFile()))
                .addService(new NodeServiceGrpc.NodeServiceImplBase() {
                    @Override
                    public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> out) {
                        out.onNext(DescribeNodeReply.newBuilder()
                                .setNodeId(claimed)
                                .addRoles("controller")
                                .build());
                        out.onCompleted();
                    }
                })
                .build()
                .start();
        try (Identity voter = certificates.user(Principal.Kind.NODE, "1")) {
            assertThat(new NodeQuestions(Channels.tls(voter))
                            .ask(new HostPort("127.0.0.1", server.getPort()), 30_000)
                            .isPresent())
                    .isEqualTo(counts);
        } finally {
            server.shutdownNow();
        }
    }
}
