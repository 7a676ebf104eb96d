package io.muster.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.SetRevocationRequest;
import io.muster.security.Identity;
import io.muster.security.Peer;
import io.muster.security.Principal;
import io.muster.security.SecurityFiles;
import io.muster.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code security.shared.identity}. */
class SharedCertificateTest {
    private static final String KEY = "security.shared.identity";
    private static final String URI = "spiffe://test/node/orders";
    private static final Duration VALID = Duration.ofHours(1);

    @TempDir
    Path dir;

    private TestCertificates certificates;
    private SecurityFiles shared;

    @BeforeEach
    void issue() {
        certificates = new TestCertificates(dir);
        shared = certificates.issue(Principal.Kind.NODE, "orders", VALID);
    }

    private static Path config(SecurityFiles files, String uri) throws IOException {
        return Files.writeString(
                Path.of(files.key() + ".properties"), CertificateFiles.configText(files) + KEY + "=" + uri + "\n");
    }

    private static Identity open(SecurityFiles files, String uri) throws IOException {
        return Identity.open(SecurityFiles.read(config(files, uri)));
    }

    private static X509Certificate[] chain(SecurityFiles files) {
        return CertificateFiles.all(files.certificate()).toArray(new X509Certificate[0]);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spiffe://test/node/auto",
                "spiffe://test/operator/anna",
                "spiffe://test/viewer/page",
                "spiffe://test/ns/*",
                "spiffe://test",
                "node/1",
                "https://test/orders",
                "spiffe://test/a,spiffe://test/b"
            })
    void rejectsReservedAndInexactIdentities(String uri) {
        assertThatThrownBy(() -> SecurityFiles.read(config(shared, uri))).hasMessageContainingAll(KEY, uri);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "spiffe://other/node/orders", "spiffe://test/node", "spiffe://test/node/Orders"})
    void onlyTheExactUriNamesAllNodes(String uri) {
        assertThatThrownBy(() -> open(shared, uri)).hasMessageContainingAll(URI, KEY);
    }

    @Test
    void otherCertificatesKeepTheirRights() throws Exception {
        try (Identity node = open(shared, URI)) {
            assertThat(node.peer(chain(shared)).principal()).matches(all -> all.isVoter(1) && all.isVoter(2));
            assertThat(node.peer(chain(certificates.node(2))).principal().isNode(1))
                    .isFalse();
            assertThat(node.peer(chain(certificates.issue(Principal.Kind.OPERATOR, "all", VALID)))
                            .principal()
                            .isNode(1))
                    .isFalse();
            assertThatThrownBy(() -> node.peer(chain(certificates.issue(Principal.Kind.NODE, "all", VALID))))
                    .isInstanceOf(CertificateException.class);
        }
    }

    @Test
    void revocationsApply() throws Exception {
        SecurityFiles files = certificates.node(0);
        try (Identity node = open(files, "spiffe://test/node/0")) {
            Peer peer = node.peer(chain(files));
            assertThat(peer.problem()).isEmpty();
            for (String subject : List.of(
                    "node/0", "node/all", chain(files)[0].getSerialNumber().toString(16))) {
                node.revoke(Set.of(subject));
                assertThat(peer.problem()).as(subject).contains("is revoked");
            }
        }
    }

    @Test
    @Tag("faults-2")
    void threeVotersShareItWithTheRightsOfANode() throws Exception {
        Path anna = config(certificates.issue(Principal.Kind.OPERATOR, "anna", VALID), URI);
        try (TestCluster cluster =
                TestCluster.of(3).set("security.mode", "required").set(KEY, URI)) {
            CertificateFiles.configLines(shared).forEach(cluster::set);
            cluster.joinAll(id -> new Idle());
            try (Credentials ofNode = Credentials.read(config(shared, URI));
                    Credentials ofAnna = Credentials.read(anna);
                    MusterAdmin node = MusterAdmin.connect(cluster.bootstrap(), MusterAdmin.DEFAULT_TIMEOUT, ofNode);
                    MusterAdmin operator =
                            MusterAdmin.connect(cluster.bootstrap(), MusterAdmin.DEFAULT_TIMEOUT, ofAnna)) {
                Answers.await(node.ensureResource("orders", ResourceSpec.of(3, 3)));

                assertThatThrownBy(() -> revoke(node, "operator/anna")).hasMessageContaining("node/all may not call");
                assertThatThrownBy(() -> Answers.await(node.changeVoters(
                                ChangeVotersRequest.newBuilder().setAdd(4).build())))
                        .hasMessageContaining("controller.quorum.auto.join.enable");
                assertThatThrownBy(() -> revoke(operator, "node/all")).hasMessageContaining("identity of all nodes");
                String inUse = chain(shared)[0].getSerialNumber().toString(16);
                assertThatThrownBy(() -> revoke(operator, inUse)).hasMessageContaining("identity of all nodes");
                assertThat(revoke(operator, "1f")).isEqualTo("The certificate 1f is revoked");
                assertThat(revoke(operator, "viewer/page")).isEqualTo("All certificates of viewer/page are revoked");
                assertThat(revoke(operator, "node/7")).contains("keeps its access");
            }
        }
    }

    @Test
    @Tag("faults-2")
    void clientsNeedTheKeyAndCheckTheHost() throws Exception {
        Principal holder = new Principal(TestCertificates.DOMAIN, Principal.Kind.NODE, "orders");
        SecurityFiles byAddress =
                certificates.authority().issue(holder, List.of("127.0.0.1"), VALID, dir.resolve("node"));
        SecurityFiles anna = certificates.issue(Principal.Kind.OPERATOR, "anna", VALID);
        try (TestCluster cluster =
                TestCluster.of(1).set("security.mode", "required").set(KEY, URI)) {
            CertificateFiles.configLines(byAddress).forEach(cluster::set);
            cluster.joinAll(id -> new Idle());
            String byName = cluster.bootstrap().replace("127.0.0.1", "localhost");

            read(cluster.bootstrap(), config(anna, URI));
            assertThatThrownBy(() -> read(cluster.bootstrap(), config(anna, "")))
                    .hasMessageContaining(KEY);
            assertThatThrownBy(() -> read(byName, config(anna, URI)))
                    .hasMessageContainingAll("TLS failed", "localhost");
        }
    }

    private static void read(String bootstrap, Path config) {
        try (Credentials credentials = Credentials.read(config);
                MusterAdmin admin = MusterAdmin.connect(bootstrap, MusterAdmin.DEFAULT_TIMEOUT, credentials)) {
            Answers.await(admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()));
        }
    }

    private static String revoke(MusterAdmin admin, String subject) {
        return Answers.await(admin.setRevocation(SetRevocationRequest.newBuilder()
                        .setSubject(subject)
                        .setRevoked(true)
                        .build()))
                .getMessage();
    }

    private static final class Idle implements Workload {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }
}
