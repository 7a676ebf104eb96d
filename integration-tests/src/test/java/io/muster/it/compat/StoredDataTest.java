package io.muster.it.compat;

import static io.muster.it.compat.Fixture.voter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.cli.cluster.Contexts;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.broker.JobOrigins;
import io.muster.metadata.image.broker.Singleton;
import io.muster.metadata.image.broker.StoredLists;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.record.Feature;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens copies of the files that each release wrote. The expected content is that release's own output. */
class StoredDataTest {
    private static final List<Fixture> RELEASES = List.of(
            Fixture.ofRelease("c770419e", 5),
            Fixture.ofRelease("7072b79b", 6),
            Fixture.ofRelease("0c7de5a6", 7),
            Fixture.ofRelease("6c4ffe96", 8),
            Fixture.ofRelease("13cd04c8", 8),
            Fixture.ofRelease("7e66b386", 8),
            Fixture.ofRelease("7e66b386", 9));

    /** The singletons of {@code JobBroker}. */
    private static final List<String> JOBS = List.of("report", "sweep", "sync");

    @TempDir
    Path dir;

    static Stream<Fixture> levels() {
        return Stream.concat(IntStream.rangeClosed(1, LogCodec.NEWEST_LEVEL).mapToObj(Fixture::new), RELEASES.stream());
    }

    /** Clusters that a release upgraded and finalized below its newest level. */
    static Stream<Fixture> intermediateLevels() {
        return Stream.of(Fixture.ofRelease("c770419e", 3), Fixture.ofRelease("c770419e", 4));
    }

    /** Level 1 had no backups, plans or contexts. */
    static Stream<Fixture> levelsFromTwo() {
        return levels().skip(1);
    }

    @ParameterizedTest
    @MethodSource({"levels", "intermediateLevels"})
    void theLogAndTheSnapshotsHaveTheRecordedContent(Fixture fixture) throws IOException {
        fixture.unpack(dir);
        Path voter = voter(new Nodes(dir));

        assertThat(fixture.differences(dir.resolve("log-dump.json"), Cli.ok("log dump --all -o json -c", voter)))
                .isEmpty();
        JsonObject verified = parse(Cli.ok("log verify -o json -c", voter));
        assertThat(verified.get("firstOffset").getAsLong()).isZero();
        assertThat(verified.get("snapshotsCompared").getAsInt()).isPositive();
    }

    static Stream<Fixture> withJobs() {
        return levels().filter(Fixture::hasJobs);
    }

    @ParameterizedTest
    @MethodSource("withJobs")
    void theReservedTagsAndTheStateOfJobsKeepTheirMeaning(Fixture fixture) throws IOException {
        MetadataImage image = SnapshotFile.read(fixture.file("cluster.backup"));

        Broker owner = image.broker(7).orElseThrow();
        assertThat(JOBS).allMatch(job -> owner.carries(CodeTags.of(job)));
        assertThat(owner.configuredTags()).containsEntry("muster.time.zone", "Asia/Tokyo");
        assertThat(JobOrigins.in(owner.configuredTags()))
                .isEqualTo(JobOrigins.of("shop", Map.of("sweep", "shop.Sweeper")));
        assertThat(StoredLists.isMissingOn(owner)).isTrue();
        assertThat(StoredLists.isMissingOn(image.broker(2).orElseThrow())).isFalse();
        assertThat(JOBS)
                .map(job -> image.resource(job).orElseThrow())
                .allMatch(Resource::isOptional)
                .allMatch(Singleton::is);
        assertThat(image.resources())
                .filteredOn(resource -> Candidacies.isElection(image, resource))
                .map(Resource::name)
                .isEqualTo(Feature.CANDIDACY.isIn(fixture.level()) ? List.of("primary") : List.of());
        assertThat(image.checkpoints()
                        .failingJobs()
                        .mapToObj(slot -> image.partitionAt(slot).resource().name())
                        .toList())
                .isEqualTo(Feature.JOB_RECORDS.isIn(fixture.level()) ? List.of("sync") : List.of());
    }

    @ParameterizedTest
    @MethodSource("levels")
    @Tag("gate")
    void theVoterAndTheBrokersResumeFromTheirDirectories(Fixture fixture) throws Exception {
        fixture.unpack(dir);
        try (Nodes nodes = new Nodes(dir);
                DataBrokers dataBrokers = new DataBrokers(nodes, dir)) {
            nodes.start(voter(nodes));
            awaitRaise(nodes);

            assertThat(fixture.differences(nodes)).isEmpty();
            assertThat(parse(nodes.ask("features describe")).get("formatLevel").getAsInt())
                    .isEqualTo(Math.max(fixture.level(), LogCodec.OLDEST_RUNNING_LEVEL));
            String retried =
                    nodes.ask("resources create orders --partitions 4 --replicas 2 --request-id create-orders");
            assertThat(fixture.differences(fixture.file("create-orders.json"), retried))
                    .isEmpty();

            assertBrokersLeadEverything(fixture, nodes, dataBrokers);
            if (fixture.hasJobs()) {
                assertJobsResume(nodes, dataBrokers);
            }
            if (Files.exists(dir.resolve("node-auto"))) { // its broker was forgotten
                assertThat(dataBrokers.startAutomatic("node-new").nodeId()).isEqualTo(100_001);
                assertThat(dataBrokers.startAutomatic("node-auto").nodeId()).isEqualTo(100_000);
            }
            for (int id = 1; id <= 3; id++) {
                String identity = Cli.ok("storage info -o json -c", dir.resolve(id + ".properties"));
                assertThat(fixture.differences(dir.resolve("identity-" + id + ".json"), identity))
                        .isEmpty();
            }
            nodes.finalizeWithoutOldBrokers();
            assertThat(parse(nodes.ask("features describe")).get("formatLevel").getAsInt())
                    .isEqualTo(LogCodec.NEWEST_LEVEL);
        }
    }

    @ParameterizedTest
    @MethodSource("levelsFromTwo")
    @Tag("gate")
    void theBackupIsRestored(Fixture fixture) throws IOException {
        try (Nodes nodes = new Nodes(dir)) {
            Path voter = voter(nodes);
            Cli.ok("storage restore --new-cluster-id -c", voter, "--from", fixture.file("cluster.backup"));
            nodes.start(voter);
            JsonObject recorded = parse(Files.readString(fixture.file("answers/resources_list.json")));
            for (JsonElement resource : recorded.getAsJsonArray("resources")) {
                if (!resource.getAsJsonObject().get("paused").getAsBoolean()) { // no broker runs
                    nodes.ask(
                            "resources resume --accept-loss",
                            resource.getAsJsonObject().get("name").getAsString());
                }
            }

            assertThat(fixture.differences(nodes)).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("levelsFromTwo")
    @Tag("gate")
    void theSavedPlanIsApplied(Fixture fixture) throws IOException {
        fixture.unpack(dir);
        try (Nodes nodes = new Nodes(dir)) {
            nodes.start(voter(nodes));

            nodes.ask("plan apply", fixture.file("plan.json"));

            // This also shows that the comparison notices changed content.
            assertThat(fixture.differences(nodes))
                    .containsExactly(".resources[2].properties.owner was \"shop\", is \"billing\"");
        }
    }

    @ParameterizedTest
    @MethodSource({"levelsFromTwo", "intermediateLevels"})
    void theContextsAreRead(Fixture fixture) {
        Contexts contexts =
                new Contexts(Map.of("XDG_CONFIG_HOME", fixture.file("").toString()));

        assertThat(contexts.names()).containsExactly("production", "staging");
        assertThat(contexts.current()).contains("production");
        assertThat(contexts.get("staging")).isEqualTo(new Contexts.Target("staging.invalid:9090", null));
        assertThat(contexts.get("production"))
                .isEqualTo(new Contexts.Target(
                        "one.invalid:9090,two.invalid:9090", Path.of("/srv/muster/tls/operator-admin.properties")));
    }

    @Tag("upgrade-1")
    @ParameterizedTest
    @MethodSource("intermediateLevels")
    void nodesStartAtAnIntermediateLevel(Fixture fixture, @TempDir Path restored, @TempDir Path planned)
            throws Exception {
        theVoterAndTheBrokersResumeFromTheirDirectories(fixture);
        dir = restored;
        theBackupIsRestored(fixture);
        dir = planned;
        theSavedPlanIsApplied(fixture);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {a: [{b: 2}]}         | .a[0].b was 1, is 2
            {a: [{c: 1}]}         | .a[0].b is missing
            {a: []}               | .a was
            {a: [{b: 1}, {b: 1}]} | .a was
            """)
    void plantedMisreadingsAreFound(String misread, String finding) throws IOException {
        Path recorded = Files.writeString(dir.resolve("answer.json"), "{a: [{b: 1}]}");

        assertThat(new Fixture(1).differences(recorded, misread))
                .singleElement()
                .asString()
                .startsWith(finding);
    }

    /** A broker whose data id is misread loses its durable replicas, and their partitions stay leaderless. */
    private void assertBrokersLeadEverything(Fixture fixture, Nodes nodes, DataBrokers dataBrokers) throws Exception {
        Map<String, Long> epochs = new ConcurrentHashMap<>();
        Workload workload = new Workload() {
            @Override
            public void lead(Ownership ownership) {
                epochs.merge(ownership.partition().toString(), ownership.epoch(), Math::min);
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        };
        List<Muster> brokers = new ArrayList<>();
        for (int id = 2; id <= 3; id++) {
            brokers.add(dataBrokers.join(id, workload));
        }
        for (Muster broker : brokers) {
            assertThat(broker.awaitUnfenced(Nodes.TIMEOUT))
                    .as("broker %d is unfenced", broker.nodeId())
                    .isTrue();
        }
        if (Feature.CANDIDACY.isIn(fixture.level())) { // it is dormant until a new process enters
            brokers.get(0).enter("primary", workload);
        }
        JsonObject recorded = parse(Files.readString(fixture.file("answers/partitions_list.json")));
        await().atMost(Nodes.TIMEOUT)
                .untilAsserted(() -> assertThat(epochs)
                        .hasSize(recorded.getAsJsonArray("partitions").size() - (fixture.hasJobs() ? JOBS.size() : 0)));
        assertThat(epochs.values())
                .as("fencing tokens keep rising")
                .allMatch(epoch -> epoch >= recorded.get("offset").getAsLong());
    }

    /** A job whose checkpoint is misread runs at once. Only "sweep" has never run. */
    private static void assertJobsResume(Nodes nodes, DataBrokers dataBrokers) throws IOException {
        List<String> runs = new CopyOnWriteArrayList<>();
        Duration pause = Duration.ofDays(36_500);
        long laterMs = Instant.now().plus(pause.dividedBy(2)).toEpochMilli();
        ScheduledExecutorService threads = Executors.newSingleThreadScheduledExecutor();
        try {
            dataBrokers.joinWithSingletons(
                    8, JOBS, job -> Workloads.periodicWithCheckpoint(threads, pause, owner -> runs.add(job)));
            await().atMost(Nodes.TIMEOUT)
                    .untilAsserted(() -> assertThat(parse(nodes.ask("jobs list"))
                                    .getAsJsonArray("jobs")
                                    .asList())
                            .map(JsonElement::getAsJsonObject)
                            // without an owner, a job shows its saved plan
                            .filteredOn(job -> job.get("activity").getAsString().equals("IDLE"))
                            .map(job -> job.getAsJsonObject("state")
                                    .get("nextRunMs")
                                    .getAsLong())
                            .hasSameSizeAs(JOBS)
                            .allMatch(nextRunMs -> nextRunMs > laterMs));
            assertThat(runs).containsExactly("sweep");
        } finally {
            threads.shutdownNow();
        }
    }

    static void awaitRaise(Nodes nodes) {
        nodes.awaitThat("the log is raised", () -> nodes.quorum().getFormatLevel() >= LogCodec.OLDEST_RUNNING_LEVEL);
    }

    private static JsonObject parse(String json) {
        return JsonParser.parseString(json).getAsJsonObject();
    }
}
