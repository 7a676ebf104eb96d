package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.it.Browser;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.compat.Cli;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Samples the status page four times a second through a drain, a kill and a lost quorum, and compares it with the nodes' own logs. */
@Tag("operations-3")
class VerdictIT {
    /** The page waits half a second for the controller and for the nodes, and pauses for one. */
    private static final Duration REFRESH = Duration.ofSeconds(2);

    /** Longer than an election. */
    private static final Duration CONTROLLER_TIMEOUT = Duration.ofSeconds(3);

    private record Sample(Instant time, String title, String verdict, String cards) {}

    private final List<Sample> samples = new ArrayList<>();

    @AutoClose
    private final Browser browser = new Browser();

    @Test
    void noStatementOutlivesItsFact(@TempDir Path dir) {
        try (ProcessCluster cluster = ProcessCluster.start(dir, 3, 0)) {
            cluster.create("orders", 120, 2);
            NodeProcess controller = cluster.node(cluster.controllerId());
            NodeProcess own = cluster.node(controller.id() % 3 + 1);
            NodeProcess third = cluster.node(own.id() % 3 + 1);
            browser.open("http://" + own.host() + ":" + own.httpPort() + "/");
            sampleUntil(sample -> sample.title.equals("Healthy"));

            Instant drained = Instant.now();
            Cli.ok("brokers drain " + third.id() + " --detach --bootstrap", cluster.bootstrap());
            sampleUntil(sample -> sample.title.equals("Healthy") && sample.cards.contains("1 cordoned"));
            assertThat(cluster.nodes()).flatMap(NodeProcess::lapses).isEmpty();
            assertNoneSince(
                    drained, "an alarm without a fault", sample -> sample.title.matches("Critical|Needs attention"));

            Instant killed = Instant.now();
            controller.kill();
            sampleUntil(sample -> sample.verdict.contains("Broker " + controller.id() + " is fenced")
                    && sample.cards.contains("Unserved 0"));
            assertNoneSince(killed.plus(REFRESH), "healthy without a node", sample -> sample.title.equals("Healthy"));
            assertNoneSince(
                    killed,
                    "a dead broker at work",
                    sample -> sample.verdict.contains("releasing on broker " + controller.id()));
            assertNoneSince(
                    lastLogged("is the controller in epoch", own, third).plus(REFRESH),
                    "no controller after its election",
                    sample -> sample.verdict.matches(".*(No controller responds|Quorum lost|has not answered).*"));

            Instant lost = Instant.now();
            third.kill();
            sampleUntil(_ -> !own.lapses().isEmpty()
                    && lastLogged("the lease has expired", own).isAfter(lost));
            Instant expired = lastLogged("the lease has expired", own);
            sampleUntil(sample -> sample.time.isAfter(expired.plus(REFRESH.multipliedBy(4))));
            assertNoneSince(
                    lost.plus(REFRESH),
                    "a majority of one",
                    sample -> sample.verdict.contains("A majority of the voters is running"));
            assertNoneSince(
                    expired.plus(REFRESH), "work without a lease", sample -> sample.verdict.contains("Work continues"));
            assertNoneSince(
                    expired.plus(REFRESH).plus(CONTROLLER_TIMEOUT),
                    "a quorum without a majority",
                    sample -> !sample.verdict.matches("Quorum lost: 1 of 3 voters up.*work that needs one stops.*"));
            assertNoneSince(
                    Instant.EPOCH,
                    "a green verdict beside unserved partitions",
                    sample -> sample.title.equals("Healthy") && sample.cards.matches(".*(Unserved|Unknown) [1-9].*"));
        }
    }

    private void sampleUntil(Predicate<Sample> isLast) {
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(250))
                .pollInSameThread()
                .until(this::sample, isLast);
    }

    /** One script reads all parts, so they are of one frame. */
    private Sample sample() {
        Instant time = Instant.now();
        String[] parts = browser.evaluate(
                        "['#verdict h2', '#verdict div', '.cards']"
                                + ".map(part => (document.querySelector(part)?.innerText ?? '').replace(/\\s+/g, ' ')).join('\\n')")
                .split("\n", -1);
        samples.add(new Sample(time, parts[0], parts[1], parts[2]));
        return samples.getLast();
    }

    private void assertNoneSince(Instant since, String statement, Predicate<Sample> isFalse) {
        assertThat(samples.stream().filter(sample -> sample.time.isAfter(since)).filter(isFalse))
                .as("%s since %s", statement, since)
                .map(sample -> sample.time + " " + sample.title + ": " + sample.verdict)
                .isEmpty();
    }

    private static Instant lastLogged(String text, NodeProcess... nodes) {
        return List.of(nodes).stream()
                .flatMap(node -> node.output().lines())
                .filter(line -> line.contains(text))
                .map(line -> OffsetDateTime.parse(line.substring(0, line.indexOf(' ')))
                        .toInstant())
                .max(Instant::compareTo)
                .orElseThrow();
    }
}
