package io.muster.it.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.muster.Candidacy;
import io.muster.DataDirectory;
import io.muster.MemberState;
import io.muster.Muster;
import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.storage.FileTree;
import io.muster.rpc.v1.PartitionInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The controller raises the logs of earlier releases, also of clusters that were interrupted. */
@Tag("gate")
class RaisedDataTest {
    private static final String RAISE = "The log of an earlier release was upgraded";
    private static final Fixture KILLED = Fixture.interrupted(5, "killed");
    private static final Fixture WITHOUT_TERMS = Fixture.interrupted(8, "without-terms");
    private static final Fixture RECOVERED = Fixture.interrupted(4, "recovered");

    @TempDir
    Path dir;

    static Stream<Fixture> all() {
        return Stream.of(
                        StoredDataTest.levels(),
                        StoredDataTest.intermediateLevels(),
                        Stream.of(KILLED, WITHOUT_TERMS, RECOVERED))
                .flatMap(fixtures -> fixtures);
    }

    static Stream<Fixture> withTargetMarker() {
        return Stream.of(KILLED, WITHOUT_TERMS);
    }

    /** The other one has none, because no command can run at its crash point. */
    static Stream<Fixture> withBackup() {
        return Stream.of(KILLED, RECOVERED);
    }

    /** The voters of every fixture were killed. */
    @ParameterizedTest
    @MethodSource("all")
    void itOpensAfterACrashACleanStopAndAKillDuringTheRaise(Fixture fixture, @TempDir Path torn) throws Exception {
        fixture.unpack(dir);
        try (Nodes nodes = new Nodes(dir)) {
            List<Muster> voters = open(fixture, nodes, dir);
            if (needsRaise(fixture)) {
                fixture.unpack(torn);
                copyWithTornRaise(torn);
            }
            voters.forEach(Muster::close);
        }
        try (Nodes nodes = new Nodes(dir)) {
            open(fixture, nodes, dir);
        }
        if (needsRaise(fixture)) {
            try (Nodes nodes = new Nodes(torn)) {
                open(fixture, nodes, torn);
            }
        }
    }

    /** Broker 4 was the last ready replica of the journal and stopped uncleanly; broker 3 had drained itself. */
    @ParameterizedTest
    @MethodSource("withTargetMarker")
    void theBrokersOfAKilledClusterLeadEverythingWithoutAnOperator(Fixture fixture) throws Exception {
        fixture.unpack(dir);
        List<Muster> brokers = new ArrayList<>();
        try (Nodes nodes = new Nodes(dir)) {
            open(fixture, nodes, dir);
            assertThat(nodes.partitions())
                    .filteredOn(partition -> partition.getResource().equals("journal"))
                    .extracting(PartitionInfo::getLeader)
                    .containsExactly(-1);
            try {
                for (int id = 2; id <= 5; id++) {
                    brokers.add(broker(nodes, id));
                }
                nodes.awaitThat(
                        "the new processes lead everything",
                        () -> brokers.stream().allMatch(broker -> broker.state() == MemberState.ACTIVE)
                                && nodes.partitions().stream().allMatch(partition -> partition.getLeader() >= 0));
                assertThat(nodes.brokers().values()).noneMatch(broker -> broker.getCordoned());
            } finally {
                brokers.forEach(Muster::kill);
            }
        }
    }

    @Test
    void aRecoveryIsRecordedFirstAndAnOldDrainIsNamed() throws Exception {
        RECOVERED.unpack(dir);
        try (Nodes nodes = new Nodes(dir)) {
            open(RECOVERED, nodes, dir);

            List<String> history = history(nodes);
            assertThat(history.get(0)).startsWith("The quorum was recovered");
            assertThat(history.get(1)).contains(RAISE, "the cordon of broker 3", "muster brokers uncordon");
            assertThat(nodes.quorum().getLogId()).isZero();
        }
    }

    @Test
    void aClusterThatWasNeverFinalizedGetsTheFeaturesOfLevelNine() throws Exception {
        Fixture unfinalized = Fixture.ofRelease("7e66b386", 8);
        unfinalized.unpack(dir);
        try (Nodes nodes = new Nodes(dir);
                DataBrokers brokers = new DataBrokers(nodes, dir)) {
            open(unfinalized, nodes, dir);

            assertThat(history(nodes)).anyMatch(sentence -> sentence.startsWith(RAISE) && sentence.contains("(was 8)"));
            assertThat(nodes.ask("resources alter orders --proof-of-death always"))
                    .contains("immediate failover");
            try (Candidacy candidacy = brokers.start(2).enter("primary")) {
                assertThat(candidacy.awaitOwnership(Nodes.TIMEOUT)).isPresent();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("withBackup")
    void theBackupOfARunningClusterIsRestored(Fixture fixture) throws IOException {
        try (Nodes nodes = new Nodes(dir)) {
            Path voter = Fixture.voter(nodes);
            Cli.ok("storage restore --new-cluster-id -c", voter, "--from", fixture.file("cluster.backup"));
            nodes.start(voter);
            StoredDataTest.awaitRaise(nodes);

            assertThat(nodes.partitions()).hasSize(partitions(fixture));
        }
    }

    private static int partitions(Fixture interrupted) {
        return interrupted.equals(RECOVERED) ? 10 : 12;
    }

    private static boolean needsRaise(Fixture fixture) {
        return fixture.level() < LogCodec.OLDEST_RUNNING_LEVEL;
    }

    /** Starts the voters, and checks that nothing is lost and that the log was raised once. */
    private static List<Muster> open(Fixture fixture, Nodes nodes, Path home) throws IOException {
        List<Path> configs = Fixture.voters(nodes, home);
        List<Muster> voters = configs.stream().map(nodes::start).toList();
        nodes.awaitThat(
                "the history has the raise",
                () -> !needsRaise(fixture) || history(nodes).stream().anyMatch(sentence -> sentence.startsWith(RAISE)));

        assertThat(nodes.quorum().getFormatLevel()).isEqualTo(Math.max(fixture.level(), LogCodec.OLDEST_RUNNING_LEVEL));
        if (fixture.hasAnswers()) {
            assertThat(fixture.differences(nodes)).isEmpty();
        } else {
            assertThat(nodes.partitions()).hasSize(partitions(fixture));
        }
        // The other voters joined later, with a snapshot, so their history begins there.
        long first = configs.size() == 1 ? 0 : nodes.historyFrom(0).get(0).getOffset();
        List<String> recorded = recordedHistory(home, first);
        List<String> history = history(nodes);
        assertThat(history.stream().limit(recorded.size())).containsExactlyElementsOf(recorded);
        assertThat(history).filteredOn(sentence -> sentence.startsWith(RAISE)).hasSize(needsRaise(fixture) ? 1 : 0);
        configs.forEach(config -> Cli.ok("log verify -c", config));
        return voters;
    }

    private static List<String> history(Nodes nodes) {
        return nodes.historyFrom(0).stream()
                .map(change -> change.getCause().getSentence())
                .toList();
    }

    /** The history omits the changes of the clock and of checkpoints. */
    private static List<String> recordedHistory(Path home, long first) throws IOException {
        JsonElement dump = JsonParser.parseString(Files.readString(home.resolve("log-dump.json")));
        return dump.getAsJsonObject().getAsJsonArray("entries").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(entry -> entry.has("batch"))
                .map(entry -> entry.getAsJsonObject("batch"))
                .filter(batch -> batch.get("baseOffset").getAsLong() >= first)
                .map(batch -> batch.getAsJsonObject("cause"))
                .filter(cause -> !cause.get("kind").getAsString().matches("CLOCK|CHECKPOINT"))
                .map((JsonObject cause) -> cause.get("sentence").getAsString())
                .toList();
    }

    /** Gives a fresh copy of the fixture the Raft logs of the running voters, which end in the middle of the raise. */
    private void copyWithTornRaise(Path copy) throws IOException {
        int tornLogs = 0;
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path log : files.filter(file -> file.endsWith("current")).toList()) {
                Path target = copy.resolve(dir.relativize(log));
                FileTree.delete(target);
                Files.createDirectories(target);
                Path mark = target.resolve("../../../committed").normalize();
                if (Files.notExists(mark)) { // a new generation gets it with its first election, before the raise
                    Files.copy(copy.resolve("node-1/committed"), mark);
                }
                try (Stream<Path> parts = Files.list(log)) {
                    for (Path part : parts.toList()) {
                        byte[] bytes = Files.readAllBytes(part);
                        int raise = new String(bytes, ISO_8859_1).indexOf(RAISE);
                        if (raise >= 0) {
                            Arrays.fill(bytes, raise, bytes.length, (byte) 0);
                            tornLogs++;
                        }
                        Files.write(target.resolve(part.getFileName()), bytes);
                    }
                }
            }
        }
        assertThat(tornLogs).isPositive();
    }

    private Muster broker(Nodes nodes, int id) throws IOException {
        Path data = dir.resolve("data-" + id);
        DataDirectory directory = id < 4 ? DataDirectory.forced(data) : DataDirectory.buffered(data, () -> {});
        return Muster.builder(nodes.configure(
                        id,
                        "broker",
                        "broker.rack=rack-" + id,
                        id < 4 ? "broker.tags=disk=ssd" : "broker.tags=store=log"))
                .data(directory.storedExactly(nodes.replicasOf(id)))
                .handlesAll()
                .shutdownHook(false)
                .onFailure(exit -> {})
                .join(new Workload() {
                    @Override
                    public LogPosition position(Partition partition) {
                        return new LogPosition(1, 1);
                    }

                    @Override
                    public void lead(Ownership ownership) {}

                    @Override
                    public void release(Ownership ownership, Duration timeLeft) {}
                });
    }
}
