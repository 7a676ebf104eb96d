package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.log.VoterView;
import io.muster.quorum.durability.StartChecks;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.task.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The conditions that ADR 12 puts on the log. */
@Tag("quorum-7")
class VoterViewTest {
    private static final List<String> THREE = List.of("1", "2", "3");
    private static final List<String> TWO = List.of("1", "2");

    private final Path dir;
    private final QuorumHarness quorum;
    private final ScriptedLeader first;
    private final ScriptedLeader second;
    private final LogEntryProto initial;

    VoterViewTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        quorum = new QuorumHarness(dir, 3, QuorumHarness.PATIENT);
        first = new ScriptedLeader(quorum, 1);
        second = new ScriptedLeader(quorum, 2);
        initial = first.configuration(0, 3, 1, 2);
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    @Test
    void votersAgreeAfterATransferARestartAndAChange() throws Exception {
        Node old = quorum.startAndElect();
        QuorumHarness.appendMany(old, 3);
        VoterView before = awaitAgreement(old);
        int target = before.nodeId() == 3 ? 2 : 3;

        assertThat(old.log.transferTo(9).toCompletableFuture().get()).isFalse();
        assertThat(old.log.transferTo(target).toCompletableFuture().get()).isTrue();
        Node leader = quorum.awaitLeader();
        assertThat(awaitAgreement(leader).nodeId()).isEqualTo(target);
        assertThat(old.log.voterView().orElseThrow().transitions()).isEqualTo(before.transitions());

        quorum.stop(before.nodeId());
        assertThat(old.log.voterView()).isEmpty();
        quorum.start(before.nodeId());
        VoterView restarted = awaitAgreement(leader);

        leader.log.takeSnapshot().toCompletableFuture().get();
        Node added = quorum.startNewcomer(4);
        assertThat(added.log.voterView()).isEmpty();
        List<VoterSeat> seats = leader.log.seats();
        leader.log
                .changeVoters(
                        seats,
                        Stream.concat(seats.stream(), Stream.of(quorum.seat(4))).toList())
                .toCompletableFuture()
                .get();
        VoterView changed = awaitAgreement(leader);
        assertThat(changed.voters()).containsExactly("1", "2", "3", added.log.raftId());
        assertThat(changed.transitions()).isEqualTo(restarted.transitions() + 1);
    }

    @Test
    void answersWhileRatisHoldsItsLocks() throws Exception {
        VoterView before = boot();
        RaftServer.Division division = log().division();
        synchronized (division) {
            try (var unused = ((RaftLogBase) division.getRaftLog()).writeLock()) {
                assertThat(inBackground(log()::voterView).get(20, TimeUnit.SECONDS))
                        .contains(before);
            }
        }
    }

    @Test
    void namesAnUncommittedSetUntilItIsTruncated() throws Exception {
        VoterView before = boot();
        LogEntryProto same = first.configuration(1, 1, 2, 3);
        first.append(initial, 0, same, first.configuration(2, 1, 2));
        assertThat(view().voterSets()).containsExactly(THREE, TWO);

        try (var stall = new LogStatementStall("set configuration", "1@")) {
            CompletableFuture<?> unused = CompletableFuture.runAsync(() -> first.append(initial, 0, same));
            assertThat(stall.reached.await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(view().voterSets()).as("during a repeated append").containsExactly(THREE, TWO);
        }

        second.append(same, 2, second.configuration(2, 1, 2, 3));
        second.append(second.configuration(2), 2);
        VoterView after = awaitVersion(2);
        assertThat(after.voterSets()).containsExactly(THREE);
        assertThat(after.transitions()).isEqualTo(before.transitions());
    }

    @Test
    void returningToAnEarlierSetIsATransition() {
        VoterView before = boot();
        first.append(initial, 2, first.configuration(1, 1, 2), first.configuration(2, 1, 2, 3));
        assertThat(awaitVersion(2).transitions()).isNotEqualTo(before.transitions());
    }

    @Test
    void aRestartedVoterWaitsUntilItsTailIsAppliedOrTruncated() {
        boot();
        first.append(initial, 0, first.configuration(1, 1, 2), first.configuration(2, 1, 2));
        restart();

        first.append(initial, 0);
        await().until(() -> log().division().getInfo().getLastAppliedIndex() == 0);
        assertThat(log().voterView()).isEmpty();

        second.append(initial, 1, second.configuration(1, 1, 2, 3));

        second.append(second.configuration(1), 1);
        assertThat(awaitVersion(1).voters()).isEqualTo(THREE);
    }

    @Test
    void anEntryAppliedDuringATruncationIsNotDurable() throws Exception {
        boot();
        first.append(initial, 0, first.configuration(1, 1, 2));
        LogEntryProto replacing = second.configuration(1, 1, 2, 3);

        try (var stall = LogStatementStall.inTruncation(dir)) {
            CompletableFuture<?> unused = CompletableFuture.runAsync(() -> second.append(initial, 0, replacing));
            assertThat(stall.reached.await(20, TimeUnit.SECONDS)).isTrue();
            second.append(replacing, 1);
            assertThat(awaitVersion(1).isDurable()).isFalse();
        }
        await().until(() -> view().isDurable());
    }

    @Test
    void theVoterSetChangesTogetherWithASnapshot() throws Exception {
        VoterView before = boot();
        LogEntryProto changed = first.configuration(5, 1, 2);

        first.snapshot(9, changed, false);
        assertThat(view().voterSets()).containsExactly(THREE);

        first.snapshot(9, changed, true);
        VoterView after = awaitVersion(5);
        assertThat(after.voterSets()).containsExactly(TWO);
        assertThat(after.image().nextOffset()).isEqualTo(1);
        assertThat(after.transitions()).isNotEqualTo(before.transitions());
        assertThat(after.isDurable()).isTrue();

        restart();
        assertThat(awaitVersion(5).voterSets()).containsExactly(TWO);
    }

    @Test
    void aConfigurationThatIsNewerThanItsSnapshotIsNotApplied() throws Exception {
        boot();
        LogEntryProto changed = first.configuration(10, 1, 2);

        first.snapshot(9, changed, true);
        quorum.awaitOffset(1);
        assertThat(view().image().nextOffset()).isZero();
        assertThat(view().voterSets()).containsExactly(THREE, TWO);
        assertThat(view().isDurable()).isFalse();
        restart();
        assertThat(log().voterView()).isEmpty();

        first.append(first.configuration(9), 10, changed);
        assertThat(awaitVersion(10).voterSets()).containsExactly(TWO);
    }

    @Test
    void theConfigurationIsStoredBeforeItsSnapshot() throws Exception {
        boot();
        Future<?> installed;
        try (var stall = new LogStatementStall("successfully install the entire snapshot", "1@")) {
            installed = inBackground(() -> {
                first.snapshot(9, first.configuration(5, 1, 2), true);
                return true;
            });
            assertThat(stall.reached.await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(StartChecks.votersSince(quorum.node(1).storage)).isEqualTo(5);
        }
        installed.get();
    }

    private VoterView boot() {
        assertThat(quorum.start(1).log.voterView()).isEmpty();
        first.append(null, 0, initial);
        return awaitVersion(0);
    }

    private void restart() {
        quorum.stop(1);
        quorum.start(1);
    }

    private RatisMetadataLog log() {
        return quorum.node(1).log;
    }

    private VoterView view() {
        return log().voterView().orElseThrow();
    }

    private VoterView awaitVersion(long version) {
        return awaitView(quorum.node(1), view -> view.votersVersion() == version);
    }

    /** Returns the leader's view. */
    private VoterView awaitAgreement(Node leader) {
        VoterView expected = awaitView(
                leader,
                view -> view.votersVersion() == leader.log.newestVoters().since());
        for (Node node : quorum.nodes()) {
            awaitView(
                    node,
                    view -> view.isDurable()
                            && view.votersVersion() == expected.votersVersion()
                            && view.voterSets().equals(expected.voterSets())
                            && view.image().nextOffset() == expected.image().nextOffset());
        }
        return expected;
    }

    private static VoterView awaitView(Node node, Predicate<VoterView> condition) {
        return await().pollInterval(Duration.ofMillis(5))
                .atMost(QuorumHarness.PATIENCE)
                .until(node.log::voterView, view -> view.filter(condition).isPresent())
                .orElseThrow();
    }

    private static <T> Future<T> inBackground(Callable<T> task) {
        var future = new FutureTask<>(task);
        Threads.daemon("voter-view-test", future).start();
        return future;
    }
}
