package io.muster.quorum.engine;

import static io.muster.quorum.engine.QuorumHarness.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters come and go while the log grows. */
@Tag("gate")
class VoterChangeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path dir;

    private static void change(Node leader, List<VoterSeat> next) throws Exception {
        var unused = leader.log
                .changeVoters(leader.log.seats(), next)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }

    /** Asks again, as a client does: a leader that has just resigned, or needs every running voter for its majority, may lead no longer. */
    static void changeAtTheLeader(QuorumHarness quorum, Function<Node, List<VoterSeat>> next) {
        await().atMost(PATIENCE)
                .pollInSameThread()
                .ignoreException(ExecutionException.class)
                .untilAsserted(() -> {
                    Node leader = quorum.awaitLeader();
                    change(leader, next.apply(leader));
                });
    }

    private static List<VoterSeat> with(Node leader, VoterSeat added) {
        List<VoterSeat> next = new ArrayList<>(leader.log.seats());
        next.removeIf(seat -> seat.nodeId() == added.nodeId());
        next.add(added);
        return next;
    }

    static void add(QuorumHarness quorum, int id) throws Exception {
        Node added = quorum.startNewcomer(id);
        assertThat(added.log.isMember()).isFalse();
        changeAtTheLeader(quorum, leader -> with(leader, quorum.seat(id)));
        await().atMost(PATIENCE).until(added.log::isMember);
    }

    static void remove(QuorumHarness quorum, int id) {
        changeAtTheLeader(
                quorum,
                leader -> leader.log.seats().stream()
                        .filter(seat -> seat.nodeId() != id)
                        .toList());
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void oneVoterBecomesThreeAndTheFirstMayGo() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(dir, 1, PATIENT)) {
            quorum.start(1);
            QuorumHarness.appendMany(quorum.awaitLeader(), 50);
            add(quorum, 2);
            add(quorum, 3);
            QuorumHarness.appendMany(quorum.awaitLeader(), 50);
            quorum.awaitOffset(100);

            quorum.stop(1);
            QuorumHarness.appendMany(quorum.awaitLeader(), 50);
            quorum.awaitOffset(150);

            // all of them again, two without any list of voters in their settings
            quorum.stop(2);
            quorum.stop(3);
            quorum.start(1);
            quorum.startNewcomer(2);
            quorum.startNewcomer(3);
            QuorumHarness.appendMany(quorum.awaitLeader(), 50);
            quorum.awaitOffset(200);
            assertThat(quorum.node(3).log.voters())
                    .extracting(voter -> voter.id())
                    .containsExactly(1, 2, 3);
        }
    }

    /** Only the new leader's entries could tell the voter that was away who leads. */
    @Test
    void aVoterThatWasAwayFollowsALeaderThatItDoesNotKnow() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(dir, 3, PATIENT)) {
            QuorumHarness.appendMany(quorum.startAndElect(), 20);
            quorum.stop(3);
            add(quorum, 4);
            QuorumHarness.appendMany(quorum.awaitLeader(), 20);
            quorum.awaitOffset(40);
            for (int gone : new int[] {1, 2}) {
                Node leader = quorum.awaitLeader();
                if (leader.storage.identity().nodeId() == gone) {
                    assertThat(leader.log.resign().toCompletableFuture().get(10, TimeUnit.SECONDS))
                            .isTrue();
                }
                if (gone == 2) {
                    quorum.start(3);
                }
                remove(quorum, gone);
                quorum.stop(gone);
            }
            QuorumHarness.appendMany(quorum.awaitLeader(), 20);
            quorum.awaitOffset(60);
            assertThat(quorum.awaitLeader().log.voters()).hasSize(2);
        }
    }

    @Test
    void aLostDiskIsReplacedAndTheOldOneCountsForNothing() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(dir, 3, PATIENT)) {
            QuorumHarness.appendMany(quorum.startAndElect(), 50);
            quorum.stop(3);
            Path old = dir.resolve("old");
            Files.move(quorum.directory(3), old);
            add(quorum, 3);
            QuorumHarness.appendMany(quorum.awaitLeader(), 10);
            quorum.awaitOffset(60);

            quorum.stop(3);
            delete(quorum.directory(3));
            Files.move(old, quorum.directory(3));
            long term = quorum.awaitLeader().log.leadership().epoch();
            quorum.start(3); // nobody listens to it: it is voter 3 of before
            quorum.awaitFailedCampaigns(quorum.node(3));
            assertThat(quorum.awaitLeader().log.leadership().epoch()).isEqualTo(term);
            assertThat(quorum.node(3).log.image().nextOffset()).isLessThan(60);
        }
    }

    /** {@code VoterAdmission} tells it that it was removed; here nobody does. */
    @Test
    @Tag("trust-11")
    void aRemovedVoterDisturbsNobody() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(dir, 3, PATIENT)) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 10);
            int gone = leader.storage.identity().nodeId() % 3 + 1;
            change(
                    leader,
                    leader.log.seats().stream()
                            .filter(seat -> seat.nodeId() != gone)
                            .toList());
            long term = leader.log.leadership().epoch();
            quorum.awaitFailedCampaigns(quorum.node(gone));
            QuorumHarness.appendMany(leader, 10);
            assertThat(leader.log.leadership().epoch()).isEqualTo(term);
            assertThat(leader.log.voters()).hasSize(2);
        }
    }

    /** The stopped voter keeps the change from being committed, and the leader stays for its election timeout. */
    @Test
    void bothSidesReportAVoterThatAChangeInProgressAdds() throws Exception {
        try (var quorum = new QuorumHarness(dir, 2, settings -> settings.withElectionTimeoutMs(8000, 16_000))) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 1);
            Node added = quorum.startNewcomer(3);
            assertThat(leader.log.newestVoters().raftIds()).containsExactlyInAnyOrder("1", "2");
            quorum.stop(3 - leader.storage.identity().nodeId());

            var change = leader.log
                    .changeVoters(leader.log.seats(), with(leader, quorum.seat(3)))
                    .toCompletableFuture();

            await().atMost(PATIENCE)
                    .until(() -> added.log.isMember()
                            && added.log.reached().lastIndex()
                                    >= added.log.newestVoters().since());
            assertThat(change).isNotDone();
            assertThat(leader.log.settledSeats()).hasSize(2);
            quorum.stop(3);
            Node restarted = quorum.startNewcomer(3);
            for (Node node : List.of(leader, restarted)) {
                assertThat(node.log.newestVoters().raftIds()).containsExactlyInAnyOrder("1", "2", added.log.raftId());
                assertThat(node.log.newestVoters().since()).isGreaterThan(leader.log.settledSince());
            }
        }
    }

    @Test
    void aChangeThatRestsOnOldKnowledgeIsRefused() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(dir, 3, PATIENT)) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 1);
            List<VoterSeat> all = leader.log.seats();
            var stale = leader.log
                    .changeVoters(all.subList(0, 2), all.subList(0, 1))
                    .toCompletableFuture();
            assertThatThrownBy(() -> stale.get(10, TimeUnit.SECONDS)).hasMessageContaining("changed concurrently");
            assertThat(leader.log.seats()).isEqualTo(all);
        }
    }

    /** Nobody listens at the address of the new voter. */
    @Test
    @Tag("trust-9")
    void aChangeThatDoesNotGetOnEndsByItselfOrWhenItIsCancelled() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(dir, 3, PATIENT)) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 1);
            List<VoterSeat> all = leader.log.seats();
            List<VoterSeat> next = new ArrayList<>(all);
            next.add(new VoterSeat(RatisIds.newcomer(4), 4, "127.0.0.1:" + QuorumHarness.freePort()));

            var stuck = leader.log.changeVoters(all, next).toCompletableFuture();
            var another = leader.log.changeVoters(all, all.subList(0, 2)).toCompletableFuture();
            assertThatThrownBy(() -> another.get(10, TimeUnit.SECONDS)).hasMessageContaining("cancel-change");
            leader.log.cancelVoterChange().toCompletableFuture().get(10, TimeUnit.SECONDS);
            assertThatThrownBy(() -> stuck.get(10, TimeUnit.SECONDS)).hasMessageContaining("does not lead");

            Node second = quorum.awaitLeader();
            QuorumHarness.appendMany(second, 1);
            assertThat(second.log.seats()).isEqualTo(all);
            var alone = second.log.changeVoters(all, next).toCompletableFuture();
            QuorumHarness.appendMany(second, 1);
            assertThatThrownBy(() -> alone.get(20, TimeUnit.SECONDS)).hasMessageContaining("did not catch up");
            change(second, all.subList(0, 2));
        }
    }
}
