package io.muster.it.operations;

import static org.awaitility.Awaitility.await;

import io.muster.agent.work.NoWorkload;
import io.muster.config.ports.FreePorts;
import io.muster.it.Browser;
import io.muster.it.Certificates;
import io.muster.it.Script;
import io.muster.testkit.cluster.TestCluster;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status page of a node that requires TLS, under a path of nginx. */
@Tag("operations-3")
class ProxiedPageIT {
    private static final String TOKEN = "a-token-of-some-length";

    private final FreePorts ports = new FreePorts(new Random());

    @TempDir
    Path dir;

    @Test
    void anActionReachesTheClusterAndItsEffectThePage() throws Exception {
        Certificates certificates = Certificates.issue(dir, 1, NodeHosts.LOOPBACK);
        int nodePort = ports.next();
        int proxyPort = ports.next();
        Process nginx = startProxy(certificates, proxyPort, nodePort);
        try (Browser browser = new Browser();
                TestCluster cluster = TestCluster.of(1)) {
            certificates
                    .required(Map.of(
                            "http.listener",
                            "127.0.0.1:" + nodePort,
                            "security.http.tls",
                            "true",
                            "http.status.token.file",
                            Files.writeString(dir.resolve("token"), TOKEN).toString(),
                            "http.status.operator.file",
                            certificates.config(Certificates.ANNA)))
                    .forEach((key, value) -> cluster.set(key, value.replace("${node.id}", "1")));
            cluster.joinAll(_ -> new NoWorkload());
            await().ignoreException(ConnectException.class)
                    .untilAsserted(() -> new Socket("127.0.0.1", proxyPort).close());

            browser.open("http://127.0.0.1:" + proxyPort + "/muster/");
            browser.sees("#verdict", "Healthy");
            browser.sees("#charts", "Dashed lines");
            browser.press("Pause balancing…");
            browser.type("dialog input", TOKEN + "\n");
            browser.sees("dialog", "Nothing has changed yet");
            browser.press("Apply");
            browser.sees("dialog", "Done");
            browser.press("Close");
            browser.sees("#moves", "Balancing is paused");
            browser.sees("#history", "operator/anna");
            browser.inspect("proxied");
        } finally {
            nginx.destroy();
            nginx.waitFor();
        }
    }

    private Process startProxy(Certificates certificates, int port, int nodePort) throws IOException {
        Path config = Files.writeString(dir.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; error_log stderr;
                events {}
                http {
                  access_log off;
                  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
                  server {
                    listen 127.0.0.1:%d;
                    add_header Content-Security-Policy "default-src 'self'";
                    location /muster/ {
                      proxy_pass https://127.0.0.1:%d/;
                      proxy_ssl_protocols TLSv1.3;
                      proxy_ssl_certificate %s;
                      proxy_ssl_certificate_key %s;
                    }
                  }
                }
                """.formatted(
                        port,
                        nodePort,
                        certificates.file(Certificates.BOB + ".pem"),
                        certificates.file(Certificates.BOB + ".key")));
        return new ProcessBuilder(Script.require("nginx").toString(), "-p", dir.toString(), "-c", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("nginx.log").toFile())
                .start();
    }
}
