package io.muster.quorum.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.quorum.leadership.FollowerSilence.Lag;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FollowerSilenceTest {
    private static final long NEVER = 100;

    private final FollowerSilence silence = new FollowerSilence(2_000);

    private long secondsToReconnect(boolean replies, long acknowledged, Lag lag) {
        long seconds = 1;
        while (seconds < NEVER && !silence.check(1_000, replies, acknowledged, lag)) {
            seconds++;
        }
        return seconds;
    }

    private void reply(long acknowledged, Lag lag) {
        assertThat(silence.check(0, true, acknowledged, lag)).isFalse();
    }

    private long secondsToReconnectAfterReply(long acknowledged) {
        reply(acknowledged, Lag.ENTRIES);
        return secondsToReconnect(false, acknowledged, Lag.ENTRIES);
    }

    @Test
    void aLongOutageDoesNotRaiseTheTimeout() {
        reply(7, Lag.NONE);

        assertThat(LongStream.range(0, 100).map(i -> secondsToReconnect(false, 7, Lag.ENTRIES)))
                .containsOnly(2L);
    }

    @Test
    void repeatedOutagesDoNotRaiseTheTimeoutWhileEntriesArrive() {
        assertThat(LongStream.range(0, 100).map(this::secondsToReconnectAfterReply))
                .containsOnly(2L);
    }

    @Test
    void theTimeoutDoublesWhileOnlyHeartbeatsArriveAndIsResetWhenTheFollowerHasCaughtUp() {
        reply(7, Lag.NONE);

        assertThat(LongStream.range(0, 7).map(i -> secondsToReconnect(true, 7, Lag.ENTRIES)))
                .containsExactly(2L, 2L, 4L, 8L, 16L, 24L, 24L);
        assertThat(secondsToReconnectAfterReply(8))
                .as("the next append is as large")
                .isEqualTo(24);

        reply(9, Lag.NONE);

        assertThat(secondsToReconnect(false, 9, Lag.NONE)).isEqualTo(2);
    }

    @Test
    void aFollowerThatIsIdleOrCatchesUpKeepsItsConnections() {
        assertThat(secondsToReconnect(true, 7, Lag.NONE)).isEqualTo(NEVER);
        assertThat(secondsToReconnect(true, 7, Lag.SNAPSHOT)).isEqualTo(NEVER);
        assertThat(LongStream.range(8, 100)).noneMatch(index -> silence.check(1_000, true, index, Lag.ENTRIES));
    }

    @Test
    void aChunkOfASnapshotGetsTheLongestTimeout() {
        assertThat(secondsToReconnect(false, 7, Lag.SNAPSHOT)).isEqualTo(24);
    }
}
