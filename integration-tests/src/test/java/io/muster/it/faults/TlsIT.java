package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.transport.Channels;
import io.muster.it.Certificates;
import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Script;
import io.muster.it.Witness;
import io.muster.log.v1.BrokerState;
import io.muster.security.Identity;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with certificates that {@code muster cert} has issued. */
@Tag("faults-2")
class TlsIT {
    @TempDir
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    private static String muster(String... args) {
        Distribution.Result result = Distribution.run(args);
        assertThat(result.exitCode()).as(result.all()).isZero();
        return result.out();
    }

    @Test
    @Tag("trust-1")
    @Tag("trust-3")
    @Tag("trust-4")
    void onlyHoldersOfCertificatesGetInAndCertificatesAreReplacedWithoutARestart() throws Exception {
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), 3, NodeHosts.LOOPBACK);
        try (Identity anna = certificates.identity(Certificates.ANNA);
                ProcessCluster cluster =
                        ProcessCluster.prepare(dir, 3, 0, witness.nodeArgs(), certificates.required(Map.of()))) {
            cluster.connectWith(Channels.tls(anna));
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3);
            cluster.create("orders", 6, 2);
            cluster.awaitAllLedBy(1, 2, 3);

            assertThat(refusedWithoutTls(cluster)).contains("TLS");
            Distribution.Result byViewer = Distribution.run(
                    "resources",
                    "delete",
                    "orders",
                    "--bootstrap",
                    cluster.bootstrap(),
                    "--config",
                    certificates.config(Certificates.BOB));
            assertThat(byViewer.exitCode()).as(byViewer.all()).isNotZero();
            assertThat(byViewer.err()).contains("viewer/bob may not call");
            assertThat(muster(
                            "history",
                            "--limit",
                            "0",
                            "--bootstrap",
                            cluster.bootstrap(),
                            "--config",
                            certificates.config(Certificates.ANNA)))
                    .contains("operator/anna");

            String before = serial(cluster.node(1));
            certificates.renew(1, "30d");
            cluster.awaitThat(
                    "node 1 shows its new certificate",
                    () -> !serial(cluster.node(1)).equals(before));

            cluster.node(2).kill();
            cluster.awaitAllLedBy(1, 3);
            cluster.node(2).start();
            cluster.awaitUnfenced(1, 2, 3);

            muster(
                    "access",
                    "revoke",
                    "viewer/bob",
                    "--bootstrap",
                    cluster.bootstrap(),
                    "--config",
                    certificates.config(Certificates.ANNA));
            cluster.awaitThat(
                    "bob is refused",
                    () -> Distribution.run(
                                    "brokers",
                                    "list",
                                    "--bootstrap",
                                    cluster.bootstrap(),
                                    "--config",
                                    certificates.config(Certificates.BOB))
                            .err()
                            .contains("It may be revoked"));
            cluster.awaitUnfenced(1, 2, 3);

            certificates.renew(3, "30s");
            cluster.setPatience(Duration.ofSeconds(90));
            cluster.awaitThat(
                    "node 3 announces the end of its certificate",
                    () ->
                            Script.found(
                                            "(?m)^muster_certificate_expiry_seconds\\S* (.*)",
                                            cluster.node(3).metrics())
                                    .stream()
                                    .anyMatch(seconds -> Double.parseDouble(seconds) <= 30));
            cluster.awaitState(BrokerState.FENCED, 3);
            cluster.awaitAllLedBy(1, 2);
            cluster.create("without-the-third", 2, 2);
            certificates.renew(3, "30d");
            cluster.awaitUnfenced(1, 2, 3);
            witness.seesAllServedByOneOwner(cluster);
        }
    }

    @Test
    @Tag("trust-5")
    void clusterChangesFromPlaintextToTlsNodeByNode() throws InterruptedException {
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), 3, NodeHosts.LOOPBACK);
        try (Identity anna = certificates.identity(Certificates.ANNA);
                ProcessCluster cluster = ProcessCluster.start(dir, 3, 0, witness.nodeArgs(), certificates.settings())) {
            cluster.create("orders", 6, 2);
            restartEach(cluster, "security.mode=permissive");
            restartEach(cluster, "security.mode=permissive", "security.dial.tls=true");
            cluster.connectWith(Channels.tls(anna));
            restartEach(cluster, "security.mode=required");
            cluster.awaitAllLedBy(1, 2, 3);
            witness.seesAllServedByOneOwner(cluster);
            assertThat(cluster.nodes())
                    .allSatisfy(node ->
                            assertThat(node.output().lines()).noneMatch(line -> line.matches(".* (ERROR|SEVERE) .*")));
            assertThat(refusedWithoutTls(cluster)).contains("TLS");
        }
    }

    /** Gives each node in turn other lines about security; the cluster must take a change after each restart. */
    private static void restartEach(ProcessCluster cluster, String... lines) {
        for (NodeProcess node : cluster.nodes()) {
            cluster.awaitCanStop(node.id());
            node.stop();
            rewrite(node.config(), lines);
            node.start();
            cluster.awaitUnfenced(1, 2, 3);
            cluster.create("after-" + Math.abs(String.join("", lines).hashCode()) + "-" + node.id(), 1, 1);
        }
    }

    private static void rewrite(Path config, String... lines) {
        try {
            List<String> others = Files.readAllLines(config).stream()
                    .filter(line -> !line.startsWith("security.mode") && !line.startsWith("security.dial"))
                    .toList();
            Files.write(config, others);
            Files.write(config, List.of(lines), StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The error of a command without TLS. It retries until its timeout, so that is short. */
    private static String refusedWithoutTls(ProcessCluster cluster) {
        Distribution.Result result =
                Distribution.run("brokers", "list", "--bootstrap", cluster.bootstrap(), "--timeout", "5s");
        assertThat(result.exitCode()).as(result.all()).isNotZero();
        return result.err();
    }

    /** The serial number of the certificate that a node shows to a new connection. */
    private static String serial(NodeProcess node) throws Exception {
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(null, new TrustManager[] {new TrustAll()}, null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(node.host(), node.rpcPort())) {
            socket.startHandshake();
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0])
                    .getSerialNumber()
                    .toString(16);
        }
    }

    private static final class TrustAll extends javax.net.ssl.X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, java.net.Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, java.net.Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, javax.net.ssl.SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, javax.net.ssl.SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
