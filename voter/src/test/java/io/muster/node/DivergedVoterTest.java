package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.status.StatusWatch;
import io.muster.metadata.image.Generation;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.storage.FileTree;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.node.config.NodeConfig;
import io.muster.quorum.files.RatisLogReader;
import io.muster.quorum.recovery.NewQuorum;
import io.muster.quorum.recovery.SurvivingLog;
import io.muster.quorum.wire.RatisReflection;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Finding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three voters and three more brokers, so that each voter feeds a broker of another node. */
@Timeout(240)
@Tag("quorum-3")
class DivergedVoterTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration REPORTED = Duration.ofSeconds(10);
    private static final int PARTITIONS = 12;

    private final LocalCluster cluster;

    DivergedVoterTest(@TempDir Path dir) throws InterruptedException {
        cluster = new LocalCluster(dir, 3, 3);
        cluster.start(1, 2, 3, 4, 5, 6);
        cluster.awaitUnfenced();
        cluster.create("kept", PARTITIONS, 1);
        await().atMost(SOON).until(() -> cluster.led() == PARTITIONS);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Returns the former controller, which has acknowledged a resource that its successor lacks. */
    private int loseACreation() {
        int former = cluster.controller();
        cluster.node(former).routes().routes();
        try (var lost = new LostCommit(cluster.node(former));
                MusterAdmin admin = MusterAdmin.connect(cluster.address(former))) {
            Answers.await(admin.describeQuorum());
            var creation = new CompletableFuture<Object>();
            var request = CreateResourceRequest.newBuilder()
                    .setName("lost")
                    .setPartitions(PARTITIONS)
                    .setReplicas(1);
            lost.commitAlone(
                    () -> admin.createResource(request.build()).thenAccept(creation::complete),
                    () -> creation.isDone()
                            && cluster.image(former).resource("lost").isPresent());

            await().atMost(SOON)
                    .until(() -> !List.of(-1, former)
                            .contains(cluster.describe(former % 3 + 1).getControllerId()));
        }
        return former;
    }

    private List<String> warnings() {
        return new StatusWatch(cluster.admin())
                .whole().getFindingsList().stream()
                        .filter(finding -> finding.getSeverity() != Finding.Severity.HEALTHY)
                        .map(Finding::getSentence)
                        .toList();
    }

    private void awaitRejoined(int voter) {
        await().atMost(SOON).until(() -> {
            List<VoterSeat> seats = LostCommit.log(cluster.node(voter)).settledSeats();
            return seats.size() == 3
                    && seats.stream().anyMatch(seat -> seat.raftId().startsWith(voter + "-"));
        });
    }

    private void assertOnlyTheQuorumsHistoryIsServed() {
        cluster.create("later", PARTITIONS, 1);
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(cluster.nodes.values()).allSatisfy(node -> {
                assertThat(node.image().resource("lost")).isEmpty();
                assertThat(node.routes().routes().resources()).containsExactlyInAnyOrder("kept", "later");
                assertThat(node.readiness()).allMatch(check -> check.ask().isEmpty());
            });
            assertThat(cluster.led()).isEqualTo(2 * PARTITIONS);
        });
        assertThat(cluster.failures).isEmpty();
    }

    @Test
    void theVoterKeepsItsLogAndRejoinsInItsProcessAndItsBrokersReload() throws Exception {
        int former = loseACreation();

        await().atMost(REPORTED)
                .until(() ->
                        warnings().stream().anyMatch(warning -> warning.contains("other changes than its leader")));
        awaitRejoined(former);
        assertOnlyTheQuorumsHistoryIsServed();

        Path kept = cluster.node(former).config().logDir().resolve("replaced/1/raft");
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(warnings()).singleElement().asString().contains(kept.toString()));
        List<String> entries = new ArrayList<>();
        RatisLogReader.readLogWhile(kept, item -> entries.add(item.toString()));
        assertThat(entries).anyMatch(entry -> entry.contains("name: \"lost\""));
        FileTree.delete(kept);
        assertThat(warnings()).isEmpty();

        cluster.kill(
                IntStream.of(1, 2, 3).filter(id -> id != former).findFirst().orElseThrow());
        cluster.create("needs-its-vote", 1, 1);
    }

    @Test
    void itKeepsItsLogThroughARestartWhileTheOthersAreNoMajority() {
        int voter = cluster.controller() % 3 + 1;
        int other = voter % 3 + 1;
        cluster.stop(other);
        LostCommit.log(cluster.node(voter)).diverged("The test says so.");
        cluster.stop(voter);

        cluster.start(voter);
        await().during(Duration.ofSeconds(4))
                .until(() -> cluster.describe(voter).hasHalt());
        assertThat(cluster.node(voter).config().logDir().resolve("replaced")).doesNotExist();

        cluster.start(other);
        await().during(Duration.ofSeconds(1))
                .atMost(SOON)
                .until(() -> !cluster.describe(voter).hasHalt());
        awaitRejoined(voter);
        assertOnlyTheQuorumsHistoryIsServed();
    }

    /** Two leaders of one term would leave entries that Raft takes for equal. */
    @Test
    void aFollowerWithAnotherDigestRejoins() {
        int voter = cluster.controller() % 3 + 1;
        Object services = RatisReflection.part(RatisReflection.part(cluster.node(voter), "voter"), "services");
        Object history = RatisReflection.part(RatisReflection.part(services, "ring"), "history");
        synchronized (history) {
            long[] digests = (long[]) RatisReflection.part(history, "digests");
            IntStream.range(0, digests.length).forEach(i -> digests[i]++);
        }

        await().atMost(SOON)
                .until(() ->
                        warnings().stream().anyMatch(warning -> warning.contains("other changes than its leader")));
        awaitRejoined(voter);
        assertOnlyTheQuorumsHistoryIsServed();
    }

    @Test
    void afterARecoveryFromAnotherDiskItLeavesItsLogInTheOldGeneration() throws Exception {
        for (int voter : List.of(2, 3)) {
            LostCommit.log(cluster.node(voter)).diverged("The test says so.");
        }
        NodeConfig source = cluster.node(2).config();
        Path kept = cluster.node(3).config().logDir().resolve("raft");
        cluster.kill(1);
        cluster.kill(2);
        try (StorageDirectory storage = StorageDirectory.open(source.logDir(), 2)) {
            SurvivingLog log = SurvivingLog.read(storage);
            NewQuorum.begin(
                    storage, source.quorumEndpoint().toString(), log.image(), log.reached(), Generation.FIRST + 1);
        }
        cluster.start(2);

        await().atMost(SOON).until(() -> cluster.failures.containsKey(3));
        cluster.kill(3);
        cluster.start(3);
        await().atMost(SOON).until(() -> cluster.describe(3).getAwaitsAddition());

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(warnings())
                        .filteredOn(warning -> warning.contains("former log"))
                        .singleElement()
                        .asString()
                        .contains(kept.toString()));
        FileTree.delete(kept);
        assertThat(warnings()).noneMatch(warning -> warning.contains("former log"));
        cluster.kill(3);
        cluster.start(3);
        await().atMost(SOON).until(() -> cluster.describe(3).getAwaitsAddition());
    }
}
