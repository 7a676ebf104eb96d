package io.muster.it.faults;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.history.CommitGap;
import io.muster.it.history.VoterPeriod;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StallsTest {
    @Test
    void aGapOnABusyMachineIsAViolation() {
        assertThat(gapWithTicksAt(1, 3, 4, 6).isTooLong()).isTrue();
    }

    @Test
    void aGapDuringAStallIsNoViolation() {
        assertThat(gapWithTicksAt(1, 5, 6).isTooLong()).isFalse();
    }

    @Test
    void aGapThatContinuesAfterAStallIsAViolation() {
        assertThat(gapWithTicksAt(4, 6, 8, 10).isTooLong()).isTrue();
    }

    /** Nothing is committed between second 0 and the last tick. */
    private static CommitGap gapWithTicksAt(long... seconds) {
        Stalls stalls = new Stalls(Set.of(1, 2, 3), 0);
        LongStream.of(seconds).map(SECONDS::toNanos).forEach(stalls::tick);
        List<Long> commits = List.of(0L, SECONDS.toNanos(seconds[seconds.length - 1]));
        VoterPeriod always = new VoterPeriod(Long.MIN_VALUE, Long.MAX_VALUE, Set.of(1, 2, 3));
        return CommitGap.find(commits, stalls.periods(), List.of(always)).get(0);
    }
}
