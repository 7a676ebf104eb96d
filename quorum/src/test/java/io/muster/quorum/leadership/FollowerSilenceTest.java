package io.muster.quorum.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FollowerSilenceTest {
    private final FollowerSilence silence = new FollowerSilence(2_000);

    private long secondsToReconnect(long matchIndex, boolean needsSnapshot) {
        long seconds = 1;
        while (!silence.silentFor(1_000, matchIndex, needsSnapshot)) {
            seconds++;
        }
        return seconds;
    }

    private long secondsToReconnectAfterReply(long matchIndex) {
        silence.replied(false);
        return secondsToReconnect(matchIndex, false);
    }

    @Test
    void aLongOutageDoesNotRaiseTheTimeout() {
        silence.replied(true);

        assertThat(LongStream.range(0, 100).map(i -> secondsToReconnect(7, false)))
                .containsOnly(2L);
    }

    @Test
    void repeatedOutagesDoNotRaiseTheTimeoutWhileEntriesArrive() {
        assertThat(LongStream.range(0, 100).map(this::secondsToReconnectAfterReply))
                .containsOnly(2L);
    }

    @Test
    void theTimeoutDoublesWhileOnlyHeartbeatsArriveAndIsResetWhenTheFollowerHasCaughtUp() {
        assertThat(LongStream.range(0, 7).map(i -> secondsToReconnectAfterReply(7)))
                .containsExactly(2L, 2L, 4L, 8L, 16L, 24L, 24L);
        assertThat(secondsToReconnectAfterReply(8))
                .as("the next append is as large")
                .isEqualTo(24);

        silence.replied(true);

        assertThat(secondsToReconnect(9, false)).isEqualTo(2);
    }

    @Test
    void aChunkOfASnapshotGetsTheLongestTimeout() {
        assertThat(secondsToReconnect(7, true)).isEqualTo(24);
    }
}
