package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.handover.MoveLeader;
import io.muster.rpc.v1.FollowerLag;
import io.muster.rpc.v1.MovePartitionRequest;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LaggingFollowerTest {
    private final HealingCluster c = HealingCluster.replicated(5, 1, 3);
    private final int follower = c.first().replica(1);

    private static FollowerLag.Builder stalled(int seconds) {
        return FollowerLag.newBuilder().setStalledSeconds(seconds);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFollowerThatStallsOrKeepsLaggingIsReplaced(boolean stalls) {
        c.lag = (broker, seconds) ->
                broker != follower ? null : stalled(stalls ? seconds : 0).setKeepsLagging(!stalls);
        c.evict(follower);
        c.run(25);
        assertThat(c.copiesStarted).isZero();
        c.run(15);
        assertThat(c.first().readyBrokers()).hasSize(3);
        assertThat(c.first().replicas()).doesNotContain(follower);
    }

    @Test
    void aFollowerThatLosesGroundOnceMayCatchUp() {
        c.delayMs = 60_000;
        c.lag = (broker, seconds) -> seconds > 150 ? null : stalled(0).setKeepsLagging(seconds >= 30 && seconds < 60);
        c.evict(follower);
        c.run(155);
        assertThat(c.first().isReady(follower)).isTrue();
        assertThat(c.copiesStarted).isZero();
    }

    @Test
    void twoFailedFollowersAreReplacedAlthoughOneCopyDoesNotRestoreTheMinimum() {
        int other = c.first().replica(2);
        c.lag = (broker, seconds) -> broker == follower || broker == other ? stalled(seconds) : null;
        c.evict(follower);
        c.evict(other);
        c.run(45);
        assertThat(c.first().readyBrokers()).hasSize(3);
        assertThat(c.first().replicas()).doesNotContain(follower, other);
    }

    @Test
    void aFollowerHasTimeForItsFirstFetchAfterALongPrepare() {
        HealingCluster grown = HealingCluster.replicated(3, 4, 2);
        grown.copySeconds = (broker, partition) -> 60;
        grown.lag = (broker, seconds) -> seconds < 3 ? stalled(60 + seconds) : null;
        grown.start(4);
        grown.run(70);
        assertThat(grown.count(state -> state.isReady(4))).isEqualTo(3);
        assertThat(grown.copiesDiscarded).isZero();
    }

    @Test
    void aLeaderBelowTheMinimumHandsOverIfNoReplacementCanCopyFromIt() {
        int cutOff = c.first().leader();
        c.lag = (broker, seconds) -> c.first().leader() == cutOff ? stalled(seconds) : null;
        c.kill(follower);
        c.run(60);
        assertThat(c.first().leader())
                .as("one stalled target may be at fault itself")
                .isEqualTo(cutOff);
        c.run(120);
        assertThat(c.first().isBelowMinReady()).isFalse();
    }

    @Test
    void changesOfTheLeaderDoNotKeepAHungTargetInPlace() {
        c.lag = (broker, seconds) -> c.first().isAdding(broker) && c.copiesStarted <= 2 ? stalled(seconds) : null;
        c.kill(follower);
        c.run(50);
        c.leadSeconds = 2;
        c.leadDeadlineSeconds = 20;
        for (int round = 0; round < 7; round++) {
            int next = Arrays.stream(c.first().readyBrokers())
                    .filter(id -> id != c.first().leader())
                    .findFirst()
                    .orElseThrow();
            c.decider.run(new MoveLeader(MovePartitionRequest.newBuilder()
                    .setResource("orders")
                    .setTo(next)
                    .build()));
            c.run(60);
        }
        assertThat(c.first().readyCount()).isEqualTo(3);
    }

    @Test
    void aLeaderWithoutReadyFollowersHandsOverToAnEligibleOneIfATargetStallsToo() {
        int cutOff = c.first().leader();
        int eligible = c.first().replica(2);
        c.lag = (broker, seconds) -> c.first().leader() == cutOff ? stalled(seconds) : null;
        c.kill(follower);
        c.evict(eligible);
        c.run(60);
        assertThat(c.leaders).startsWith(cutOff, eligible);
        assertThat(c.first().isBelowMinReady()).isFalse();
    }
}
