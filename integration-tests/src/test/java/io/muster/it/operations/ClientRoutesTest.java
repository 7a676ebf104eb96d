package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.MusterClient;
import io.muster.it.compat.Nodes;
import io.muster.it.jvm.JvmNode;
import io.muster.routes.Leader;
import io.muster.routes.RoutesChange;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that is no member of the cluster knows who leads what. */
@Tag("operations-1")
class ClientRoutesTest {
    @TempDir
    Path dir;

    @Test
    void aClientLearnsOfANewLeaderAndSurvivesTheRestartOfEveryNode() throws Exception {
        try (Nodes cluster = Nodes.prepare(dir, 3, 1).startAll();
                MusterClient client = MusterClient.connect(cluster.bootstrap(), Duration.ofSeconds(30))) {
            Queue<RoutesChange> told = new ConcurrentLinkedQueue<>();
            client.watch(told::add);
            cluster.create("orders", 4, 2);
            cluster.awaitThat("the client knows every leader", () -> ledOf(client) == 4);
            cluster.awaitThat("the routes are fresh", () -> client.age().toSeconds() < 5);
            for (JvmNode node : cluster.nodes()) {
                cluster.awaitThat("node " + node.id() + " serves the routes", () -> serves(node));
            }

            int lost = client.leaderOf("orders", 0).map(Leader::nodeId).orElseThrow();
            cluster.node(lost).kill();
            cluster.awaitThat(
                    "the client knows the next leader",
                    () -> client.leaderOf("orders", 0)
                            .filter(leader -> leader.nodeId() != lost)
                            .isPresent());
            cluster.awaitThat(
                    "its listener is told",
                    () -> told.stream()
                            .flatMap(change -> change.leadersOf("orders").stream())
                            .anyMatch(
                                    led -> led.before() != null && led.before().nodeId() == lost));

            for (JvmNode node : cluster.nodes()) {
                if (node.id() != lost) {
                    node.kill();
                }
            }
            assertThat(client.routes().partitionsOf("orders")).isEqualTo(4);
            for (JvmNode node : cluster.nodes()) {
                node.start();
            }
            cluster.awaitUnfenced(1, 2, 3, 4);
            cluster.create("mails", 1, 1);
            cluster.awaitThat(
                    "the client follows again",
                    () -> client.leaderOf("mails", 0).isPresent());
        }
    }

    private static long ledOf(MusterClient client) {
        int led = 0;
        for (int partition = 0; partition < 4; partition++) {
            led += client.leaderOf("orders", partition).isPresent() ? 1 : 0;
        }
        return led;
    }

    private static boolean serves(JvmNode node) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(node.http("/routes?resource=orders")).build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() == 200 && response.body().contains("\"partition\":3,\"leader\":");
    }
}
