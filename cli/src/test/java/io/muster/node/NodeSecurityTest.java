package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.cli.cert.CertificateFiles;
import io.muster.cli.cert.TestCertificates;
import io.muster.node.config.NodeConfigReader;
import io.muster.security.Identity;
import io.muster.security.Principal;
import io.muster.security.SecurityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which renewed certificates a node accepts. In the module of {@code muster cert}, which issues them. Opens no connection. */
@Tag("gate")
class NodeSecurityTest {
    @TempDir
    Path dir;

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private TestCertificates certificates;
    private SecurityFiles files;

    @BeforeEach
    void issue() {
        certificates = new TestCertificates(dir);
        files = certificates.node(1);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 127.0.0.1, other.test, 127.0.0.1",
        "127.0.0.1, 127.0.0.1, 127.0.0.2, 127.0.0.1",
        "a.grpc.test, a.raft.test, a.grpc.test, a.raft.test",
        "a.grpc.test, a.raft.test, *.raft.test, a.grpc.test",
        "a.grpc.test, a.grpc.test, *.test, a.grpc.test",
        "a.grpc.test, a.raft.test, A.GRPC.test *.raft.test, ''",
        "[::1], 127.0.0.1, 0:0:0:0:0:0:0:1 127.0.0.1, ''"
    })
    void aRenewalMustKeepTheHostsOfTheNode(String advertised, String quorum, String renewed, String missing)
            throws IOException {
        renew("127.0.0.1 ::1 a.grpc.test a.raft.test");
        try (NodeSecurity security = start(advertised, quorum)) {
            Identity identity = security.transport().identity().orElseThrow();
            long endMs = identity.endMs();

            renew(renewed, Duration.ofMinutes(20));
            String problem = identity.reload();

            if (missing.isEmpty()) {
                assertThat(problem).isEmpty();
                assertThat(identity.endMs()).isLessThan(endMs);
            } else {
                assertThat(problem).contains("node-1.pem", "is not valid for " + missing);
                assertThat(identity.endMs()).isEqualTo(endMs);
                assertThat(reloadFailed()).isEqualTo(1);
                renew("127.0.0.1 a.grpc.test a.raft.test");
                assertThat(identity.reload()).isEmpty();
            }
            assertThat(reloadFailed()).isZero();
        }
    }

    @Test
    void aNodeWhoseCertificateNeverNamedItsHostCanRenewIt() throws IOException {
        try (NodeSecurity security = start("a.grpc.test", "127.0.0.1")) {
            renew("127.0.0.1");

            assertThat(security.transport().identity().orElseThrow().reload()).isEmpty();
        }
    }

    @Test
    void aRevokedCertificateDoesNotReplaceAWorkingOne() throws IOException {
        try (NodeSecurity security = start("127.0.0.1", "127.0.0.1")) {
            renew("127.0.0.1");
            security.check(Set.of(CertificateFiles.all(files.certificate())
                    .get(0)
                    .getSerialNumber()
                    .toString(16)));

            assertThat(security.transport().identity().orElseThrow().reload()).contains("is revoked");
        }
    }

    private double reloadFailed() {
        return registry.get("muster.certificate.reload.failed").gauge().value();
    }

    private void renew(String hosts) throws IOException {
        renew(hosts, Duration.ofMinutes(40));
    }

    private void renew(String hosts, Duration valid) throws IOException {
        SecurityFiles next = certificates
                .authority()
                .issue(
                        new Principal(TestCertificates.DOMAIN, Principal.Kind.NODE, "1"),
                        List.of(hosts.split(" ", -1)),
                        valid,
                        Files.createTempDirectory(dir, "renewed"));
        Files.move(next.key(), files.key(), StandardCopyOption.REPLACE_EXISTING);
        Files.move(next.certificate(), files.certificate(), StandardCopyOption.REPLACE_EXISTING);
    }

    private NodeSecurity start(String advertised, String quorum) {
        return new NodeSecurity(
                NodeConfigReader.read(Map.of(
                        "node.id",
                        "1",
                        "process.roles",
                        "controller,broker",
                        "log.dir",
                        dir.resolve("data").toString(),
                        "listener",
                        advertised + ":9090",
                        "controller.quorum.voters",
                        "1@" + quorum + ":9091",
                        "security.mode",
                        "required",
                        "security.key.file",
                        files.key().toString(),
                        "security.certificate.file",
                        files.certificate().toString(),
                        "security.ca.file",
                        files.authorities().toString())),
                registry);
    }
}
