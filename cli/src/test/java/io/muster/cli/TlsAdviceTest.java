package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands against a node that requires TLS. */
@Tag("faults-2")
class TlsAdviceTest {
    @Test
    void aMissingCertificatePointsToConfig(@TempDir Path dir) {
        Outcome.muster("cert", "ca", "--dir", dir.toString());
        for (String line : List.of("cert node 1 --host 127.0.0.1", "cert user anna")) {
            Outcome issued = Outcome.muster((line + " --ca " + dir + " --dir " + dir).split(" "));
            assertThat(issued.code()).as(issued.err()).isZero();
        }
        try (TestCluster cluster = TestCluster.of(1)
                .set("security.mode", "required")
                .set("security.key.file", dir + "/node-1.key")
                .set("security.certificate.file", dir + "/node-1.pem")
                .set("security.ca.file", dir + "/ca.pem")) {
            cluster.joinAll(id -> new IdleWorkload());
            String create =
                    "resources create orders --partitions 1 --replicas 1 -c " + dir + "/operator-anna.properties";
            assertThat(Outcome.at(cluster.bootstrap(), create.split(" ")).err()).isEmpty();
            for (String line : List.of("health", "status", "nodes", "brokers list", "routes list --timeout 3s")) {
                assertThat(Outcome.at(cluster.bootstrap(), line.split(" ")).err())
                        .as(line)
                        .contains("--config");
                Outcome secured = Outcome.at(
                        cluster.bootstrap(),
                        (line.replace(" --timeout 3s", "") + " -c " + dir + "/operator-anna.properties").split(" "));
                assertThat(secured.err()).as(line).isEmpty();
                assertThat(secured.out()).as(line).isNotEmpty();
            }
        }
    }
}
