package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.it.jvm.JvmNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Periodic jobs skip and repeat no run while three voters are upgraded from the last release, rolled back, and upgraded for good. */
@Tag("upgrade-1")
class EarlierJobsTest {
    private static final Path PROGRAM = Baseline.HOME.resolve("programs/TickingBroker.java");
    private static final List<Integer> IDS = List.of(1, 2, 3);

    @TempDir
    Path dir;

    private final List<Long> ticks = new CopyOnWriteArrayList<>();
    private final List<Long> hourly = new CopyOnWriteArrayList<>();
    private final Map<Integer, AutoCloseable> running = new HashMap<>();
    private int hourlyRuns = 1;

    @Test
    void eachTickRunsOnce() throws Exception {
        LoadedRelease release = LoadedRelease.last(dir, PROGRAM);
        LoadedRelease current = LoadedRelease.current(dir, PROGRAM);
        try (Nodes nodes = Nodes.prepare(dir, 3, 0)) {
            try {
                IDS.forEach(id -> start(nodes.node(id), release));
                awaitTicks();
                await().atMost(Nodes.TIMEOUT).until(() -> !hourly.isEmpty());

                replace(nodes, 1, current);
                replace(nodes, 2, current);
                if (nodes.controllerId() == 3) {
                    nodes.ask("quorum transfer");
                }
                nodes.ask("brokers drain 1");
                nodes.ask("brokers drain 2");
                awaitListed(nodes, "hourly/0 .* 3  idle .*succeeded");
                runHourly(nodes);
                nodes.ask("brokers uncordon 1");
                nodes.ask("brokers uncordon 2");
                replace(nodes, 3, current);
                awaitListed(nodes, "hourly/0 .* idle .*succeeded");

                for (int id : IDS) {
                    replace(nodes, id, release);
                }
                awaitListed(nodes, "hourly/0 .* idle .*succeeded");
                for (int id : IDS) {
                    replace(nodes, id, current);
                }
                nodes.ask("features finalize");
                for (int id : IDS) {
                    drain(nodes, id);
                }
            } finally {
                for (AutoCloseable node : running.values()) {
                    node.close();
                }
            }
        }
    }

    private void start(JvmNode node, LoadedRelease version) {
        BiConsumer<String, Long> runs = (job, tick) -> (job.equals("ticks") ? ticks : hourly).add(tick);
        running.put(node.id(), (AutoCloseable) version.invoke("TickingBroker", "start", node.config(), runs));
    }

    private void replace(Nodes nodes, int id, LoadedRelease version) throws Exception {
        Cli.ok("brokers can-stop " + id + " --wait 60s --bootstrap", nodes.bootstrap());
        Objects.requireNonNull(running.remove(id)).close();
        start(nodes.node(id), version);
        Cli.ok("health --wait 60s --bootstrap", nodes.bootstrap());
        awaitTicks();
    }

    private void drain(Nodes nodes, int id) {
        nodes.ask("brokers drain " + id);
        nodes.ask("brokers uncordon " + id);
        awaitTicks();
    }

    private void runHourly(Nodes nodes) {
        hourlyRuns++;
        nodes.ask("jobs run hourly");
        await().atMost(Nodes.TIMEOUT).until(() -> hourly.size() == hourlyRuns);
    }

    private static void awaitListed(Nodes nodes, String pattern) {
        await().atMost(Nodes.TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.run("jobs", "list").out()).containsPattern(pattern));
    }

    /** Waits for another tick, and checks all runs so far. */
    private void awaitTicks() {
        int before = ticks.size();
        await().atMost(Nodes.TIMEOUT).until(() -> ticks.size() > before);
        List<Long> seen = List.copyOf(ticks);
        assertThat(seen)
                .isEqualTo(LongStream.range(seen.get(0), seen.get(0) + seen.size())
                        .boxed()
                        .toList());
        assertThat(hourly).hasSizeLessThanOrEqualTo(hourlyRuns);
    }
}
