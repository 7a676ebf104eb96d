package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.muster.Muster;
import io.muster.client.MusterClient;
import io.muster.it.EarlierVersion;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.snapshot.SnapshotFile;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client and the command line of the last release work with a cluster of the newest format level. */
@Tag("upgrade-1")
class EarlierClientsTest {
    private static final String CREATE_REPLICATED =
            "resources create events --partitions 4 --replicas 2 --state replicated --min-ready 2 --release-timeout 1m"
                    + " --proof-of-death always";

    @TempDir
    Path dir;

    @Test
    void aClientFollowsTheRoutesThroughFinalize() throws Exception {
        Clients clients = new Clients(LoadedRelease.last(dir), LoadedRelease.current(dir));
        new Fixture(EarlierVersion.last().formatLevel()).unpack(dir);
        try (Nodes nodes = new Nodes(dir);
                DataBrokers brokers = new DataBrokers(nodes, dir)) {
            Path config = Fixture.voter(nodes);
            Muster voter = nodes.start(config);
            brokers.start(2);
            Muster follower = brokers.start(3);
            try (AutoCloseable running = clients.connect(nodes)) {
                clients.assertCurrent(nodes, running);

                nodes.ask("brokers remove 6 --reason retired"); // it was never upgraded
                nodes.finalizeWithoutOldBrokers();
                nodes.ask(CREATE_REPLICATED);
                nodes.ask("resources alter orders --proof-of-death always");
                clients.assertCurrent(nodes, running);

                follower.close(); // the ready sets fall below their minimum
                Muster automatic = brokers.startAutomatic("node-auto");
                clients.assertCurrent(nodes, running);

                assertThat(automatic.drain(Nodes.TIMEOUT)).isTrue();
                automatic.close();
                nodes.ask("settings set broker.forget.after.ms=1000");
                await().atMost(Nodes.TIMEOUT)
                        .until(() -> voter.routes().member(automatic.nodeId()).isEmpty());
                clients.assertCurrent(nodes, running);

                voter.close();
                nodes.start(config);
                brokers.startAutomatic("node-auto");
                clients.assertCurrent(nodes, running);
            }
            try (AutoCloseable fromSnapshot = clients.connect(nodes)) {
                brokers.start(3);
                clients.assertCurrent(nodes, fromSnapshot);
            }
        }
        assertThat(LoadedRelease.feedLog(dir))
                .content()
                .as("a client that rejects a batch can still recover from a snapshot")
                .contains("following")
                .doesNotContainPattern("(?m)^ERROR");
    }

    /** The cluster is new, so the voter still has every batch. */
    @Test
    void commandsWorkAndABackupIsCompleteOrRejected() throws Exception {
        LoadedRelease release = LoadedRelease.last(dir);
        try (Nodes nodes = new Nodes(dir);
                DataBrokers brokers = new DataBrokers(nodes, dir)) {
            Path config = nodes.configure(1, "controller");
            Cli.ok("storage format -c", config, "--cluster-id", Fixture.CLUSTER_ID);
            Muster voter = nodes.start(config);
            brokers.start(2);
            Muster follower = brokers.start(3);
            nodes.ask(CREATE_REPLICATED);

            Path backup = dir.resolve("cluster.backup");
            String saved = muster(release, nodes, "backup create", backup.toString());
            if (EarlierVersion.last().formatLevel() < LogCodec.NEWEST_LEVEL) {
                assertThat(saved).doesNotStartWith("exit 0").contains("has format level " + LogCodec.NEWEST_LEVEL);
                assertThat(backup).doesNotExist();
            } else {
                assertThat(saved).startsWith("exit 0");
                assertThat(SnapshotFile.read(backup).broker(2).orElseThrow().dataId())
                        .isNotEmpty();
            }

            follower.close();
            brokers.startAutomatic("node-auto");
            for (String command : List.of(
                    "routes list",
                    "resources list",
                    "resources describe events",
                    "partitions list",
                    "partitions describe events/0",
                    "history",
                    "resources alter events --replacement-delay 1h")) {
                assertPrints(release, nodes, command, "events");
            }
            assertPrints(release, nodes, "brokers list", "100000");
            assertPrints(release, nodes, "features describe", "100000");
            assertPrints(release, nodes, "settings list", "broker.forget.after.ms");
            assertThat(muster(release, nodes, "health -o json")).contains("\"findings\"");
            assertThat(voter.routes().isReplicated("events")).isTrue();
        }
    }

    private static void assertPrints(LoadedRelease release, Nodes nodes, String command, String text) {
        for (String format : List.of("table", "json")) {
            assertThat(muster(release, nodes, command, "-o", format))
                    .as(command)
                    .startsWith("exit 0")
                    .contains(text);
        }
    }

    private static String muster(LoadedRelease release, Nodes nodes, String words, String... more) {
        String line = words + " --bootstrap " + nodes.bootstrap();
        return release.muster(
                Stream.concat(Stream.of(line.split(" ", -1)), Stream.of(more)).toArray(String[]::new));
    }

    private record Clients(LoadedRelease release, LoadedRelease current) {
        AutoCloseable connect(Nodes nodes) {
            return (AutoCloseable) release.call("connect", nodes.bootstrap());
        }

        /** Waits until {@code client} has the same routes as a client of this version. */
        void assertCurrent(Nodes nodes, Object client) throws InterruptedException {
            long offset = JsonParser.parseString(nodes.ask("resources list"))
                    .getAsJsonObject()
                    .get("offset")
                    .getAsLong();
            try (MusterClient reference = MusterClient.connect(nodes.bootstrap(), Nodes.TIMEOUT)) {
                assertThat(reference.awaitOffset(offset - 1, Nodes.TIMEOUT)).isTrue();
                await().atMost(Nodes.TIMEOUT)
                        .untilAsserted(() -> assertThat(release.call("describeClient", client))
                                .isEqualTo(current.call("describeClient", reference)));
            }
        }
    }
}
