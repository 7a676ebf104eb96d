package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.client.ResourceSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The voters come back at other addresses, or with other disks. */
@Tag("applications-4")
class ChangedVotersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    /** One old address is dead, and the other two lead to the wrong voter. */
    @Test
    void theQuorumFormsAtNewAddressesAndSurvivesAFailover() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 1)) {
            cluster.start(1, 2, 3);
            cluster.awaitUnfenced();
            cluster.create("orders", 6, 3);
            List.of(1, 2, 3).forEach(cluster::kill);

            cluster.rotateRaftAddresses();
            cluster.start(1, 2, 3);
            cluster.awaitUnfenced();

            await().atMost(TIMEOUT).until(() -> cluster.led() == 6);
            cluster.kill(cluster.controller());
            await().atMost(TIMEOUT).until(() -> cluster.led() == 6);
            cluster.create("later", 1, 1);
            assertThat(cluster.failures).isEmpty();
        }
    }

    @Test
    void afterAFormatAClientReloadsAndABrokerStaysOut() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1);
                MusterClient client = MusterClient.start(cluster.address(1));
                MusterAdmin admin = MusterAdmin.connect(cluster.address(1), TIMEOUT)) {
            Set<String> told = ConcurrentHashMap.newKeySet();
            client.watch(change -> change.leaders().forEach(led -> {
                String name = led.resource() + "/" + led.partition();
                var unused = led.after() == null ? told.remove(name) : told.add(name);
            }));
            cluster.start(1, 2);
            cluster.awaitUnfenced();
            cluster.create("old", 2, 1);
            cluster.create("both", 1, 1);
            await().atMost(TIMEOUT).until(() -> told.size() == 3 && cluster.led(2) > 0);

            cluster.kill(1);
            cluster.reformat(1);
            cluster.start(1);
            Answers.await(admin.ensureResource("both", ResourceSpec.of(1, 1)));

            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(told).containsExactly("both/0"));
            assertThat(client.leaderOf("old", 0)).isEmpty();
            await().atMost(TIMEOUT)
                    .until(() ->
                            cluster.node(2).broker().orElseThrow().because().contains("formatted again"));
            await().atMost(TIMEOUT).until(() -> cluster.led(2) == 0);
            assertThat(cluster.image(1).broker(2)).isEmpty();
        }
    }
}
