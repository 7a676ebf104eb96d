package io.muster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.cli.cert.CertificateAuthority;
import io.muster.cli.cert.CertificateFiles;
import io.muster.cli.cert.TestCertificates;
import io.muster.security.Principal.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In the module of {@code muster cert}, which issues the certificates. */
@Tag("gate")
class IdentityTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    Path dir;

    private TestCertificates certificates;
    private SecurityFiles one;

    @BeforeEach
    void issue() {
        certificates = new TestCertificates(dir.resolve("ca"));
        one = certificates.node(1);
    }

    private static Peer peer(Identity self, SecurityFiles files) throws CertificateException {
        return self.peer(CertificateFiles.all(files.certificate()).toArray(new X509Certificate[0]));
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void filesThatDoNotFitTogetherAreRefusedWithASentence() {
        SecurityFiles two = certificates.node(2);
        CertificateAuthority other = CertificateAuthority.create(dir.resolve("other"), "test", HOUR);
        assertThatThrownBy(() -> Identity.open(new SecurityFiles(two.key(), one.certificate(), one.authorities())))
                .hasMessageContaining("node-2.key")
                .hasMessageContaining("does not belong to the certificate in");
        assertThatThrownBy(() -> Identity.open(new SecurityFiles(one.key(), one.certificate(), other.file())))
                .hasMessageContaining("no trusted authority has issued the certificate of CN=node/1");
        assertThatThrownBy(() -> Identity.open(new SecurityFiles(one.certificate(), one.key(), other.file())))
                .hasMessageContaining("cannot be used for TLS");
        assertThatThrownBy(() ->
                        Identity.open(new SecurityFiles(dir.resolve("no.key"), one.certificate(), one.authorities())))
                .hasMessageContaining("it does not exist");
    }

    @Test
    void renewedCertificateIsTakenAndAWrongOneIsNot() throws IOException {
        SecurityFiles two = certificates.node(2);
        try (Identity identity = Identity.open(one)) {
            long before = identity.endMs();
            certificates.authority().renew(one.certificate(), Optional.of(Duration.ofMinutes(30)));
            assertThat(identity.reload()).isEmpty();
            assertThat(identity.endMs()).isLessThan(before);

            long renewed = identity.endMs();
            copy(two.certificate(), one.certificate());
            assertThat(identity.reload()).contains("does not belong");
            copy(two.key(), one.key());
            assertThat(identity.reload()).contains("spiffe://test/node/2", "this process is spiffe://test/node/1");
            assertThat(identity.problem()).isNotEmpty();
            assertThat(identity.endMs()).isEqualTo(renewed);
        }
    }

    @Test
    void revokedPeerIsRefusedOnAnOpenConnection() throws Exception {
        SecurityFiles bob = certificates.issue(Kind.VIEWER, "bob", HOUR);
        SecurityFiles eve = certificates.issue(Kind.OPERATOR, "eve", HOUR);
        try (Identity identity = Identity.open(one)) {
            Peer viewer = peer(identity, bob);
            Peer operator = peer(identity, eve);
            assertThat(viewer.problem()).isEmpty();
            String serial = CertificateFiles.all(eve.certificate())
                    .get(0)
                    .getSerialNumber()
                    .toString(16);
            identity.revoke(Set.of("viewer/bob", RevokedSubject.parse("00:" + serial.toUpperCase(Locale.ROOT))));
            assertThat(viewer.problem()).contains("viewer/bob is revoked");
            assertThat(operator.problem()).contains("operator/eve is revoked");
            assertThat(peer(identity, certificates.node(3)).problem()).isEmpty();
            certificates.authority().renew(one.certificate(), Optional.empty());
            assertThat(identity.reload()).isEmpty();
            assertThat(viewer.problem()).as("new files change nothing about it").contains("revoked");
            identity.revoke(Set.of());
            assertThat(viewer.problem()).isEmpty();
        }
    }

    @Test
    void connectionsAreReplacedWhenOtherCertificatesCount() throws Exception {
        try (Identity identity = Identity.open(one)) {
            AtomicInteger renewals = new AtomicInteger();
            Runnable end = identity.onChange(renewals::incrementAndGet);
            identity.revoke(Set.of("node/9"));
            await().atMost(Duration.ofSeconds(10)).until(() -> renewals.get() == 1);
            SecurityFiles brief = certificates.issue(Kind.NODE, "2", Duration.ofSeconds(3));
            identity.accepted(CertificateFiles.all(brief.certificate()));
            await().atMost(Duration.ofSeconds(10)).until(() -> renewals.get() == 2);
            end.run();
            certificates.authority().renew(one.certificate(), Optional.empty());
            assertThat(identity.reload()).isEmpty();
            assertThat(renewals).hasValue(2);
        }
    }

    @Test
    void anAuthorityIsNotRenewedAsIfItWereACertificateOfANode() {
        assertThatThrownBy(() -> certificates.authority().renew(one.authorities(), Optional.empty()))
                .hasMessageContaining("is a CA certificate");
    }

    @Test
    void authorityIsReplacedInThreeSteps() throws Exception {
        CertificateAuthority next = CertificateAuthority.create(dir.resolve("next"), "test", HOUR);
        SecurityFiles old = certificates.node(2);
        SecurityFiles renewed = next.issue(new Principal("test", Kind.NODE, "2"), java.util.List.of(), HOUR, dir);
        SecurityFiles own = next.issue(new Principal("test", Kind.NODE, "1"), java.util.List.of(), HOUR, dir);
        Path trusted = dir.resolve("trusted.pem");
        copy(one.authorities(), trusted);
        try (Identity identity = Identity.open(new SecurityFiles(one.key(), one.certificate(), trusted))) {
            Peer before = peer(identity, old);
            assertThat(peer(identity, renewed).problem()).contains("no trusted authority");

            Files.writeString(trusted, Files.readString(one.authorities()) + Files.readString(next.file()));
            assertThat(identity.reload()).isEmpty();
            assertThat(before.problem()).isEmpty();
            assertThat(peer(identity, renewed).problem()).isEmpty();

            copy(own.key(), one.key());
            copy(own.certificate(), one.certificate());
            assertThat(identity.reload()).isEmpty();

            copy(next.file(), trusted);
            assertThat(identity.reload()).isEmpty();
            assertThat(before.problem()).contains("no trusted authority");
            assertThat(peer(identity, renewed).problem()).isEmpty();
        }
    }

    @Test
    void certificateThatEndsIsRefusedOnAnOpenConnection() throws Exception {
        try (Identity identity = Identity.open(one)) {
            // On a stalled machine, a certificate can expire before its first check.
            AtomicInteger attempts = new AtomicInteger();
            Peer peer = await().until(
                            () -> peer(
                                    identity,
                                    certificates.issue(
                                            Kind.VIEWER, "brief-" + attempts.incrementAndGet(), Duration.ofSeconds(3))),
                            issued -> issued.problem().isEmpty());
            await().atMost(Duration.ofSeconds(10)).until(() -> peer.problem().contains("has expired"));
        }
    }

    @Test
    void anotherTrustDomainIsRefused() throws Exception {
        SecurityFiles foreign = certificates
                .authority()
                .issue(new Principal("elsewhere", Kind.OPERATOR, "x"), java.util.List.of(), HOUR, dir);
        try (Identity identity = Identity.open(one)) {
            assertThat(peer(identity, foreign).problem()).contains("is not in the trust domain test");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spiffe://d/node/x",
                "spiffe://d/node/01",
                "spiffe://d/admin/x",
                "spiffe://d/node/1/2",
                "spiffe:///node/1",
                "https://d/node/1",
                "spiffe://d/operator/a%20b",
                "spiffe://d/operator/a?b",
                "spiffe://d/operator/"
            })
    void otherNamesNameNobody(String uri) {
        assertThatThrownBy(() -> Principal.parse(uri)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void principalsAreReadAsTheyAreWritten() {
        assertThat(Principal.parse("spiffe://d/node/7").isNode(7)).isTrue();
        assertThat(Principal.parse("spiffe://d/operator/7").isNode(7)).isFalse();
        assertThat(Principal.parse("spiffe://d/operator/anna").uri()).isEqualTo("spiffe://d/operator/anna");
    }
}
