package io.muster.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Follower;
import io.muster.agent.NotOwnerException;
import io.muster.agent.ReadySet;
import io.muster.agent.ReplicaView;
import io.muster.agent.ReplicationTracker;
import io.muster.client.Answers;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The real ready set and tracker of leader 1 with followers 2 and 3 and a minimum of two, as a user's unit test drives them. */
class ReplicationTrackerTest {
    private static final Duration LAG = Duration.ofSeconds(10);

    private final FakeOwnership ownership = FakeOwnership.of("log", 0, 40);
    private final FakeReplicas replicas = ownership.replicate(2, 2, 3);
    private final ReadySet readySet = ownership.readySet();

    private ReplicationTracker trackerAt(long end) {
        ReplicationTracker tracker = readySet.track(0, end, LAG);
        report(tracker, 2, end);
        report(tracker, 3, end);
        return tracker;
    }

    private boolean report(ReplicationTracker tracker, int follower, long position) {
        return tracker.replicated(replicas.follower(follower), position);
    }

    private static void assertRefused(CompletionStage<?> stage, ErrorCode code) {
        assertThat(stage).isDone();
        assertThatThrownBy(() -> Answers.await(stage))
                .isInstanceOfSatisfying(
                        MusterException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private void evict(int follower) {
        CompletionStage<Void> evicted = readySet.evict(follower, "a test");
        replicas.commit();
        assertThat(evicted).isCompleted();
    }

    @Test
    void theHighWatermarkIsTheLowestPositionOfTheReadySetAndTheLeader() {
        ReplicationTracker tracker = trackerAt(5);
        tracker.appended(9);
        CompletionStage<Void> write = tracker.committed(9);

        report(tracker, 2, 12);
        report(tracker, 3, 7);
        assertThat(tracker.highWatermark()).isEqualTo(7);
        assertThat(write).isNotDone();

        report(tracker, 3, 12);
        assertThat(tracker.highWatermark()).isEqualTo(9);
        assertThat(write).isCompleted();
    }

    @Test
    void aFollowerThatLagsCountsUntilItsEvictionIsCommitted() {
        ReplicationTracker tracker = trackerAt(5);
        tracker.appended(6);
        CompletionStage<Void> write = tracker.committed(6);
        report(tracker, 2, 6);

        replicas.advance(LAG.minusMillis(1));
        assertThat(replicas.commit()).isFalse();
        replicas.advance(Duration.ofMillis(1));
        assertThat(write).isNotDone();

        replicas.commit();
        assertThat(replicas.ready()).containsExactly(1, 2);
        assertThat(write).isCompleted();
    }

    @Test
    void neitherAnIdleFollowerNorOneThatIsAlwaysOneFetchBehindIsEvicted() {
        ReplicationTracker tracker = trackerAt(5);
        replicas.advance(LAG.multipliedBy(10));
        for (int end = 6; end < 100; end++) {
            tracker.appended(end);
            report(tracker, 2, end);
            report(tracker, 3, end - 1);
            replicas.advance(LAG.dividedBy(3));
        }

        assertThat(replicas.commit()).isFalse();
    }

    @Test
    void aFollowerIsRequiredFromTheMomentItHasCaughtUp() {
        ReplicationTracker tracker = trackerAt(5);
        evict(3);
        tracker.appended(8);
        report(tracker, 2, 8);
        report(tracker, 3, 7);
        assertThat(readySet.required()).containsExactly(1, 2);

        report(tracker, 3, 8);
        tracker.appended(9);
        report(tracker, 2, 9);

        assertThat(tracker.highWatermark()).isEqualTo(8);
        replicas.commit();
        assertThat(replicas.ready()).containsExactly(1, 2, 3);
    }

    @Test
    void aNewLeaderAdmitsNobodyBelowItsOwnFirstEnd() {
        evict(3);
        ReplicationTracker tracker = readySet.track(2, 10, LAG);

        report(tracker, 3, 9);

        assertThat(tracker.highWatermark()).isEqualTo(2);
        assertThat(replicas.commit()).isFalse();
    }

    @Test
    void aReportOfAnEarlierProcessVersionOrLeaderAdmitsNobody() {
        ReplicationTracker tracker = trackerAt(5);
        Follower earlierProcess = replicas.follower(3);
        replicas.restart(3);
        Follower earlierVersion = replicas.follower(3);
        replicas.restart(2);
        Follower now = replicas.follower(3);

        tracker.replicated(earlierProcess, 5);
        tracker.replicated(earlierVersion, 5);

        assertThat(tracker.replicated(new Follower(3, now.brokerEpoch(), 39, now.version()), 5))
                .isFalse();
        assertThat(tracker.replicated(new Follower(9, 1, 40, now.version()), 5)).isFalse();
        assertThat(replicas.commit()).isFalse();
    }

    @Test
    void aLateReportOfAnEarlierProcessDoesNotCountInANewTrackerEither() {
        ReplicationTracker tracker = trackerAt(5);
        tracker.appended(9);
        Follower earlierProcess = replicas.follower(3);
        replicas.restart(3);
        report(tracker, 3, 5);
        replicas.commit();

        ReplicationTracker next = readySet.track(5, 9, LAG);
        report(next, 2, 9);

        assertThat(next.replicated(earlierProcess, 9)).isFalse();
        assertThat(next.highWatermark()).isEqualTo(5);
    }

    @Test
    void belowTheMinimumNothingIsAcknowledged() {
        ReplicationTracker tracker = trackerAt(5);
        tracker.appended(6);
        CompletionStage<Void> write = tracker.committed(6);

        replicas.restart(2);
        replicas.restart(3);

        assertThat(readySet.hasMinimum()).isFalse();
        assertThat(tracker.highWatermark()).isEqualTo(5);
        assertRefused(write, ErrorCode.UNAVAILABLE);
    }

    @Test
    void aLeaderThatNoFollowerReachesGivesUp() {
        trackerAt(5).appended(6);

        replicas.advance(LAG);

        assertThat(ownership.givenUpFor()).contains("no follower");
        assertThat(replicas.ready()).containsExactly(1, 2, 3);
    }

    @Test
    void writesWaitDuringASuspensionAndFailAtTheEnd() {
        ReplicationTracker tracker = trackerAt(5);
        tracker.appended(7);
        CompletionStage<Void> first = tracker.committed(6);
        CompletionStage<Void> second = tracker.committed(7);
        ownership.suspend();
        report(tracker, 2, 6);
        report(tracker, 3, 6);
        assertThat(first).isNotDone();

        ownership.resume();
        replicas.advance(Duration.ofMillis(100));
        assertThat(first).isCompleted();

        ownership.end();
        assertThatThrownBy(() -> Answers.await(second)).isInstanceOf(NotOwnerException.class);
    }

    @Test
    void mayAcknowledgeNeedsTheReadySetAndPendingAdmissions() {
        assertThat(readySet.mayAcknowledge(Set.of(1, 2))).isFalse();
        evict(3);
        assertThat(readySet.mayAcknowledge(Set.of(2))).isFalse();
        assertThat(readySet.mayAcknowledge(Set.of(1, 2))).isTrue();

        CompletionStage<Void> admitted =
                readySet.admit(replicas.follower(3), () -> !readySet.mayAcknowledge(Set.of(1, 2)));
        replicas.commit();

        assertThat(admitted).isCompleted();
        assertThat(readySet.mayAcknowledge(Set.of(1, 2, 3))).isTrue();
        ownership.end();
        assertThat(readySet.mayAcknowledge(Set.of(1, 2, 3))).isFalse();
    }

    @Test
    void aStaleOrMalformedChangeIsRefusedWithItsCodeAndChangesNothing() {
        Follower stale = replicas.follower(3);
        evict(3);

        assertRefused(readySet.admit(stale, () -> true), ErrorCode.STALE_EPOCH);
        assertRefused(readySet.admit(replicas.follower(3), () -> false), ErrorCode.FAILED_PRECONDITION);
        assertRefused(readySet.admit(replicas.follower(1), () -> true), ErrorCode.INVALID_ARGUMENT);
        assertRefused(readySet.evict(1, "itself"), ErrorCode.INVALID_ARGUMENT);
        assertThatThrownBy(() -> readySet.admit(replicas.follower(3), () -> {
                    throw new IllegalStateException("broken");
                }))
                .hasMessage("broken");

        assertThat(replicas.commit()).isFalse();
        assertThat(readySet.required()).containsExactly(1, 2);
    }

    @Test
    void misuseIsRefused() {
        assertThatThrownBy(() -> readySet.track(6, 5, LAG)).hasMessageContaining("high watermark");
        assertThatThrownBy(() -> readySet.track(0, 5, Duration.ZERO)).hasMessageContaining("1 ms to 1 day");
        ReplicationTracker tracker = trackerAt(5);
        assertThatThrownBy(() -> report(tracker, 2, -1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> readySet.mayAcknowledge(Set.of(1, 2, 3))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(FakeOwnership.of("plain", 0, 1)::readySet).hasMessageContaining("not replicated");
        assertThatThrownBy(() -> Follower.decode("2:17:40")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aViewNamesWhomToFollowAndWhatToSend() {
        evict(3);

        ReplicaView view = replicas.view(3);

        assertThat(view.ready()).containsOnly(1, 2);
        assertThat(view.leaderToFollow().orElseThrow().nodeId()).isEqualTo(1);
        assertThat(replicas.view(1).leaderToFollow()).isEmpty();
        assertThat(Follower.decode(view.self().encode())).isEqualTo(replicas.follower(3));
    }

    /** Follower 3 misses one write until it is evicted, and then catches up. */
    private void relapse(ReplicationTracker tracker) {
        long end = tracker.highWatermark() + 1;
        tracker.appended(end);
        report(tracker, 2, end);
        replicas.advance(LAG);
        replicas.commit();
        assertThat(replicas.ready()).containsExactly(1, 2);
        report(tracker, 3, end);
    }

    @Test
    void aFollowerThatKeepsFallingBehindIsReadmittedWithBackoff() {
        ReplicationTracker tracker = trackerAt(5);
        relapse(tracker);
        assertThat(replicas.commit()).isTrue();
        for (int lagTimes : List.of(2, 4, 8, 16, 16)) {
            relapse(tracker);
            replicas.advance(LAG.multipliedBy(lagTimes).minusMillis(1));
            assertThat(replicas.commit()).isFalse();
            replicas.advance(Duration.ofMillis(1));
            assertThat(replicas.commit()).isTrue();
        }
        replicas.advance(LAG.multipliedBy(16));
        report(tracker, 3, tracker.highWatermark());
        relapse(tracker);
        assertThat(replicas.commit()).as("the record is cleared").isTrue();
    }

    @Test
    void aSlowFollowerStaysOutUntilTheMinimumNeedsIt() {
        ReplicationTracker tracker = trackerAt(5);
        relapse(tracker);
        replicas.commit();
        for (int i = 0; i < 40; i++) {
            relapse(tracker);
            assertThat(readySet.required()).containsExactly(1, 2);
        }
        replicas.restart(2);
        report(tracker, 3, tracker.highWatermark());
        replicas.commit();
        assertThat(replicas.ready()).containsExactly(1, 3);
    }

    @Test
    void aLeaderThatIsCutOffAtTheMinimumGivesUp() {
        ReplicationTracker tracker = trackerAt(5);
        evict(3);
        tracker.appended(6);
        replicas.advance(LAG);
        assertThat(ownership.givenUpFor()).contains("no follower");
    }

    @Test
    void belowTheMinimumALeaderStaysWhileAFollowerReachesItOrHasJustReturned() {
        ReplicationTracker tracker = trackerAt(5);
        replicas.restart(3);
        evict(2);
        for (int i = 0; i < 10; i++) {
            report(tracker, 3, 1);
            replicas.advance(LAG.dividedBy(2));
        }
        replicas.restart(3);
        replicas.advance(Duration.ofMinutes(5).minus(LAG));
        assertThat(ownership.isValid()).as("while it may be in prepare").isTrue();
        replicas.advance(LAG);
        assertThat(ownership.givenUpFor()).contains("no follower");
    }

    @Test
    void aReturnedFollowerThatHasReportedIsSilentAfterOneLagTime() {
        ReplicationTracker tracker = trackerAt(5);
        replicas.restart(3);
        evict(2);
        report(tracker, 3, 1);
        replicas.advance(LAG);
        assertThat(ownership.givenUpFor()).contains("no follower");
    }

    @Test
    void aLeaderThatBeginsBelowTheMinimumLeavesTimeForARepair() {
        evict(3);
        evict(2);
        readySet.track(0, 5, LAG);
        replicas.advance(Duration.ofSeconds(55));
        assertThat(ownership.isValid()).isTrue();
        replicas.advance(LAG);
        assertThat(ownership.givenUpFor()).contains("no follower");
    }

    @Test
    void aLeaderDoesNotHandOverToAFollowerThatWouldBeAlone() {
        FakeOwnership ofTwo = FakeOwnership.of("log", 1, 40);
        FakeReplicas two = ofTwo.replicate(2, 2);
        ofTwo.readySet().track(0, 5, LAG);
        two.advance(LAG);
        assertThat(two.commit()).isTrue();
        two.advance(LAG.multipliedBy(10));
        assertThat(ofTwo.isValid()).isTrue();
    }
}
