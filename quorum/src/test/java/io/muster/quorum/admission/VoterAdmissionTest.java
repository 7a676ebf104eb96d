package io.muster.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.muster.config.Voter;
import io.muster.error.MusterException;
import io.muster.metadata.image.Generation;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.net.HostPort;
import io.muster.quorum.NewestVoters;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.durability.StartChecks;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.quorum.files.DamagedFiles;
import io.muster.quorum.files.VoterMilestones;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three voters on real directories; who reaches whom is the test's. */
@Tag("gate")
class VoterAdmissionTest {
    private static final String CLUSTER = StorageIdentity.randomUuid();
    private static final List<Voter> VOTERS = List.of(
            new Voter(1, new HostPort("a", 1)), new Voter(2, new HostPort("b", 2)), new Voter(3, new HostPort("c", 3)));
    private static final VoterPosition FAR = new VoterPosition(3, 3, 70);

    @TempDir
    Path root;

    private final Map<Integer, VoterAdmission> reachable = new ConcurrentHashMap<>();
    private final Map<Integer, StorageDirectory> open = new HashMap<>();
    private long answerAfterMs;

    @AfterEach
    void close() {
        open.values().forEach(StorageDirectory::close);
    }

    /** Starts a process of a voter: it answers others at once. */
    private VoterAdmission start(int node) {
        stop(node);
        Path dir = root.resolve("data" + node);
        if (!Files.exists(dir)) {
            StorageDirectory.format(dir, CLUSTER, node, false);
        }
        StorageDirectory storage = StorageDirectory.open(dir, node);
        open.put(node, storage);
        storage.countStart();
        VoterAdmission[] own = new VoterAdmission[1];
        own[0] = new VoterAdmission(storage, Integer.toString(node), "", VOTERS, this::ask);
        reachable.put(node, own[0]);
        return own[0];
    }

    private VoterAdmission voter(int node) {
        return Objects.requireNonNull(reachable.get(node));
    }

    private StorageDirectory storage(int node) {
        return Objects.requireNonNull(open.get(node));
    }

    private VoterMilestones milestones(int node) {
        return new VoterMilestones(storage(node));
    }

    private void stop(int node) {
        reachable.remove(node);
        StorageDirectory storage = open.remove(node);
        if (storage != null) {
            storage.close();
        }
    }

    private CompletableFuture<PeerLog> ask(Voter voter, VoterClaim own, boolean takesPart) {
        VoterAdmission peer = reachable.get(voter.id());
        if (peer == null) {
            return CompletableFuture.failedFuture(new java.net.ConnectException("refused"));
        }
        CompletableFuture<PeerLog> answer = new CompletableFuture<>();
        CompletableFuture.delayedExecutor(answerAfterMs, TimeUnit.MILLISECONDS).execute(() -> {
            PeerLog log = peer.answer();
            answer.complete(log.withSeen(peer.answer(log, own, takesPart, node -> Optional.empty())));
        });
        return answer;
    }

    private static CompletableFuture<Void> awaiting(VoterAdmission voter) {
        return CompletableFuture.runAsync(() -> {
            try {
                voter.await(5);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private void formAll() {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            all.add(awaiting(start(node)));
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).join();
    }

    @Test
    void theFirstQuestionOfALateVoterEndsThePauseOfAWaitingOne() throws Exception {
        VoterAdmission early = start(1);
        VoterAdmission other = start(2);
        var admitted = new FutureTask<>(() -> {
            early.await(TimeUnit.HOURS.toMillis(1));
            return true;
        });
        Thread thread = new Thread(admitted);
        thread.start();
        try {
            await().until(() -> early.waits().contains("c:3")
                    && !early.waits().contains("b:2")
                    && thread.getState() == Thread.State.TIMED_WAITING);
            CompletableFuture.allOf(awaiting(start(3)), awaiting(other)).join();
            assertThat(admitted.get(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            thread.interrupt();
            thread.join();
        }
    }

    private static void assertRefused(VoterAdmission voter, String why) {
        assertThatThrownBy(() -> voter.await(5))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining(why)
                .hasMessageContaining("Restore the directory of voter");
        assertThat(voter.waits()).contains(why);
    }

    private static void assertWaits(VoterAdmission voter, String why) throws InterruptedException {
        var start = new FutureTask<>(() -> {
            voter.await(5);
            return true;
        });
        Thread thread = new Thread(start);
        thread.start();
        try {
            await().during(Duration.ofMillis(100)).until(() -> voter.waits().contains(why) && !start.isDone());
        } finally {
            thread.interrupt();
            thread.join();
        }
    }

    private Path copy(String name, int node) throws IOException {
        Path to = root.resolve(name);
        Path from = root.resolve("data" + node);
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
        return to;
    }

    private void putBack(Path copy, int node) throws IOException {
        DamagedFiles.deleteTree(root.resolve("data" + node));
        Files.move(copy, root.resolve("data" + node));
    }

    @Test
    void firstStartWaitsForBothOthersAndLaterOnesForOne() throws Exception {
        CompletableFuture<Void> first = awaiting(start(1));
        start(2);
        await().during(Duration.ofMillis(100)).until(() -> !first.isDone());
        start(3);
        first.join();
        assertThat(milestones(1).knownDirectories()).containsOnlyKeys(2, 3);
        stop(3);
        stop(1);
        start(1).await(5);
    }

    /** Names that can be resolved one after the other: each voter reaches each other one at some time, never all at once. */
    @Test
    void answersAreRememberedAcrossRoundsSoThatVotersThatAreNeverThereTogetherFormOneQuorum() throws Exception {
        start(1);
        start(2);
        start(3);
        VoterAdmission two = voter(2);
        reachable.remove(2);
        VoterAdmission one = voter(1);
        CompletableFuture<Void> first = awaiting(one);
        await().until(() -> one.waits().contains("waiting for 2@"));
        reachable.remove(3);
        reachable.put(2, two);
        await().until(() -> milestones(1).wasAdmitted() && one.waits().contains("waiting for 3@"));
        reachable.put(3, new VoterAdmission(storage(3), "3", "", VOTERS, this::ask));
        first.join();

        // 2 and 3 come when 1 has long been admitted, and has a log.
        milestones(1).markBootstrapped(0);
        two.await(5);
        milestones(2).markBootstrapped(0);
        voter(3).await(5);
        assertThat(milestones(3).hasJoined()).isTrue();
    }

    @Test
    void answersThatTakeLongerThanARoundAreWaitedFor() {
        answerAfterMs = 400;
        formAll();
        assertThat(open.keySet()).allMatch(node -> milestones(node).hasJoined());
    }

    @Test
    void voterWhoseDirectoryWasFormattedAnewWaitsForAMajority() throws Exception {
        formAll();
        stop(1);
        DamagedFiles.deleteTree(root.resolve("data1"));
        milestones(2).markBootstrapped(0);
        assertWaits(start(1), "joins when a majority of its voters is running");
        assertThat(milestones(1).wasAdmitted()).isFalse();

        stop(2);
        assertWaits(start(1), "nodes with a log: 2");
    }

    @Test
    void copyFromJustAfterTheFormatIsRefused() throws Exception {
        stop(1);
        StorageDirectory.format(root.resolve("data1"), CLUSTER, 1, false);
        Path copy = copy("formatted", 1);
        formAll();
        stop(1);
        putBack(copy, 1);
        assertRefused(start(1), "participated with the same directory");
    }

    @Test
    void copyFromBetweenTwoStartsIsRefusedWithOneVoterDown() throws Exception {
        formAll();
        stop(1);
        Path copy = copy("older", 1);
        start(1).await(5);
        stop(1);
        stop(2);
        putBack(copy, 1);
        assertRefused(start(1), "process start 2 of this directory is recorded there");
    }

    @Test
    void anInterruptedRejoinDoesNotEraseTheRecordOfTheOldDirectory() throws Exception {
        formAll();
        stop(1);
        Path copy = copy("older", 1);
        start(1).await(5);
        stop(1);
        for (int witness : List.of(2, 3)) {
            var rejoining = new VoterClaim(1, CLUSTER, "second", 2, "r", FAR, "1-a", 0, true);
            voter(witness).answer(voter(witness).answer(), rejoining, true, node -> Optional.empty());
            start(witness);
        }
        putBack(copy, 1);
        assertRefused(start(1), "process start 2 of this directory is recorded there");
    }

    @Test
    void copyThatCrossesNoStartIsRefusedByHowFarItWas() throws Exception {
        formAll();
        Path copy = copy("while it ran", 1);
        assertThat(voter(1).show(FAR)).isEmpty();
        await().until(() ->
                knownOf(1, 2).reached().equals(FAR) && knownOf(1, 3).reached().equals(FAR));
        stop(1);
        stop(2);
        putBack(copy, 1);
        assertRefused(start(1), "contained the Raft log up to index 70 of term 3");
    }

    private VoterClaim knownOf(int voter, int witness) {
        return new VoterNotes(
                        root.resolve("data" + witness + "/voters.seen"),
                        root.resolve("data" + witness + "/voters.marks"),
                        CLUSTER)
                .of(Integer.toString(voter))
                .orElseThrow();
    }

    /** 3 was away all the time that the forgotten process ran, and 2, which knows it, is down: nobody who answers can tell. */
    @Test
    void copyWhoseNewerSelfRanWhileTheOnlyWitnessWasAwayWaitsForTheOther() throws Exception {
        formAll();
        stop(3);
        stop(1);
        Path copy = copy("older", 1);
        start(1).await(5);
        stop(1);
        VoterAdmission witness = voter(2);
        reachable.remove(2);
        putBack(copy, 1);
        start(3);
        VoterAdmission back = start(1);
        CompletableFuture<Void> waiting = awaiting(back);
        await().until(() -> back.waits().contains("was copied, moved or restored"));
        assertThat(waiting).isNotDone();
        reachable.put(2, witness);
        assertThatThrownBy(waiting::join).hasMessageContaining("process start 2 of this directory is recorded there");
    }

    @Test
    void runningVoterLearnsLateThatItForgotSomething() throws Exception {
        formAll();
        VoterAdmission witness = voter(2);
        VoterClaim later = new VoterClaim(1, CLUSTER, storage(1).identity().directoryId(), 9, "a later process", FAR);
        witness.answer(witness.answer(), later, true, node -> Optional.empty());
        VoterAdmission running = voter(1);
        await().until(() -> running.show(FAR)
                .filter(said -> String.valueOf(said.getMessage()).contains("process start 9"))
                .isPresent());
    }

    @Test
    void anAbandonedQuestionDoesNotDelayTheNext() {
        formAll();
        answerAfterMs = 3_600_000;
        voter(1).show(VoterPosition.NONE);
        voter(1).show(VoterPosition.NONE);
        answerAfterMs = 0;

        voter(1).abandonQuestions();
        voter(1).show(FAR);

        VoterClaim probe = new VoterClaim(1, CLUSTER, storage(1).identity().directoryId(), 9, "probe", FAR);
        await().untilAsserted(() -> assertThat(
                        voter(2).answer(voter(2).answer(), probe, false, node -> Optional.empty())
                                .map(VoterClaim::reached))
                .contains(FAR));
    }

    @Test
    void fullRestartWaitsForNobodyWhoIsDownForGood() {
        formAll();
        Set.of(1, 2, 3).forEach(this::stop);
        CompletableFuture<Void> one = awaiting(start(1));
        CompletableFuture<Void> three = awaiting(start(3));
        CompletableFuture.allOf(one, three).join();
    }

    @Test
    void directoryThatWasMovedWithAllItHoldsIsAdmittedByAllOthers() throws Exception {
        formAll();
        stop(1);
        putBack(copy("moved", 1), 1);
        start(1).await(5);
        assertThat(storage(1).wasMoved()).isFalse();
    }

    @Test
    void whatWasSeenSurvivesARestartAndAnUnreadableMark() throws Exception {
        formAll();
        voter(1).show(FAR);
        await().until(() -> knownOf(1, 2).reached().equals(FAR));
        Files.writeString(root.resolve("data2/voters.marks"), "1 garbage");
        assertThat(knownOf(1, 2).start()).isEqualTo(1);
        assertThat(knownOf(1, 2).reached()).isEqualTo(VoterPosition.NONE);
        Files.writeString(root.resolve("data2/voters.seen"), "1 garbage");
        assertThatThrownBy(() -> knownOf(1, 2))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining("voters.seen");
    }

    /** Voter 4 has replaced voter 2 while voter 1 was down, and starts after it. Voter 3 stays down. */
    @Test
    void aWaitingVoterLearnsOfVotersThatStartLater() throws Exception {
        formAll();
        start(1);
        List<VoterSeat> seats =
                List.of(new VoterSeat("1", 1, "a:1"), new VoterSeat("3", 3, "c:3"), new VoterSeat("4-aa", 4, "d:4"));
        PeerLog four = TestPeers.running(4, CLUSTER, seats, 9);
        AtomicInteger surveys = new AtomicInteger();
        VoterAdmission stale = new VoterAdmission(storage(1), "1", "", VOTERS, new PeerLogProbe() {
            @Override
            public CompletableFuture<PeerLog> ask(Voter voter, VoterClaim own, boolean takesPart) {
                return voter.id() == 4
                        ? CompletableFuture.completedFuture(four)
                        : CompletableFuture.failedFuture(new java.net.ConnectException("refused"));
            }

            @Override
            public List<PeerLog> everybody() {
                return surveys.getAndIncrement() == 0 ? List.of() : List.of(four);
            }
        });

        assertTimeoutPreemptively(Duration.ofSeconds(10), () -> stale.await(5));

        assertThat(stale.waits()).isEmpty();
    }

    /** The log that it catches up on begins with the initial voters, among them the one that had its node id. */
    @Test
    void aNewVoterIsNotTakenForTheRemovedInitialVoterOfItsNode() throws Exception {
        start(3);
        storeInitialConfiguration(storage(3));
        List<VoterSeat> seats = List.of(new VoterSeat("1", 1, "a:1"), new VoterSeat("2", 2, "b:2"));
        PeerLogProbe others = answering(TestPeers.running(1, CLUSTER, seats, 9));

        assertThatCode(new VoterAdmission(storage(3), "3-aa", "", List.of(), others)::checkCanBeAdded)
                .doesNotThrowAnyException();
        assertThatThrownBy(new VoterAdmission(storage(3), "3", "", VOTERS, others)::checkCanBeAdded)
                .hasMessageContaining("Voter 3 was removed from the quorum");
    }

    @Test
    void aListedVoterThatRestartsWithAPartOfTheLogStillWaitsToBeAdded() throws Exception {
        start(2);
        var first = new VoterAdmission(
                storage(2), "2", "", VOTERS, answering(TestPeers.running(1, CLUSTER, TestPeers.seats(Set.of(1)), 0)));
        first.await(5);
        Path snapshots = Files.createDirectories(StartChecks.current(storage(2)).resolveSibling("sm"));
        Files.createFile(snapshots.resolve("snapshot.1_5"));
        Files.createFile(snapshots.resolve("snapshot.1_5.md5"));

        try (var log = new RatisMetadataLog(QuorumSettings.of(VOTERS, "", 2), storage(2))) {
            assertThat(log.raftId()).startsWith("2-").isNotEqualTo(first.raftId());
            assertThat(log.isMember()).isFalse();
        }
    }

    private static void storeInitialConfiguration(StorageDirectory storage) throws IOException {
        var configuration = RaftConfigurationProto.newBuilder();
        RatisIds.peers(VOTERS).forEach(peer -> configuration.addPeers(peer.getRaftPeerProto()));
        Files.write(
                Files.createDirectories(StartChecks.current(storage)).resolve("raft-meta.conf"),
                LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setConfigurationEntry(configuration)
                        .build()
                        .toByteArray());
    }

    private static PeerLogProbe peersOf(long generation) {
        return answering(TestPeers.running(3, CLUSTER, generation, List.of(), -1, NewestVoters.UNKNOWN));
    }

    private static PeerLogProbe answering(PeerLog peer) {
        return new PeerLogProbe() {
            @Override
            public CompletableFuture<PeerLog> ask(Voter voter, VoterClaim own, boolean takesPart) {
                return CompletableFuture.completedFuture(peer);
            }

            @Override
            public List<PeerLog> everybody() {
                return List.of(peer);
            }
        };
    }

    @Test
    void aVoterWithoutALogEntersTheRecoveredQuorum() throws Exception {
        start(1);
        VoterAdmission blank = new VoterAdmission(storage(1), "1", "", VOTERS, peersOf(7));
        blank.await(5);
        assertThat(blank.raftId()).startsWith("1-");
        assertThat(storage(1).generation()).isEqualTo(7);
        assertThat(storage(1).raftDirectory()).isEmptyDirectory();
        start(1);
        assertThat(storage(1).generation()).as("after a restart").isEqualTo(7);
        new VoterAdmission(storage(1), "1-aa", "", VOTERS, peersOf(2)).await(5);
        assertThat(storage(1).generation()).isEqualTo(7);
    }

    @Test
    void aVoterOfTheOldQuorumIsToldThatItWasRecovered() throws Exception {
        formAll();
        start(1);
        VoterAdmission old = new VoterAdmission(storage(1), "1", "", VOTERS, peersOf(7));
        assertThatThrownBy(() -> old.await(5)).hasMessageContaining("The quorum was recovered without voter 1");
        assertThat(storage(1).generation()).isEqualTo(Generation.FIRST);
        assertThat(storage(1).newestGeneration()).isEqualTo(7);
        start(1);
        assertThat(milestones(1).wasAdmitted()).as("in the new quorum").isFalse();
    }

    @Test
    void aBlankSoleVoterWaitsForSlowNodesThatKnowOtherVoters() throws Exception {
        start(1);
        List<VoterSeat> seats = List.of(new VoterSeat("2-aa", 2, "host:9093"));
        PeerLog slow = TestPeers.running(2, CLUSTER, seats, 9);
        VoterAdmission blank = new VoterAdmission(storage(1), "1", "", VOTERS.subList(0, 1), new PeerLogProbe() {
            @Override
            public CompletableFuture<PeerLog> ask(Voter voter, VoterClaim own, boolean takesPart) {
                return CompletableFuture.completedFuture(slow);
            }

            @Override
            public Survey everybodyEvenIfSlow() {
                return new Survey(List.of(slow), List.of());
            }
        });
        blank.await(5);
        assertThat(blank.raftId()).startsWith("1-");
    }
}
