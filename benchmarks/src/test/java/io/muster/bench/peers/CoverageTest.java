package io.muster.bench.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CoverageTest {
    private final WorkLog first = new WorkLog();
    private final WorkLog second = new WorkLog();

    private static BitSet partitions(int... numbers) {
        BitSet set = new BitSet();
        IntStream.of(numbers).forEach(set::set);
        return set;
    }

    private Coverage coverage() {
        return Coverage.of(List.of(first, second), 2, 100, 1_000);
    }

    @BeforeEach
    void theFirstProcessHasAll() {
        first.round(0, 10, partitions(0, 1));
    }

    @Test
    void aHandOverRunsFromTheLastWorkToTheNext() {
        assertThat(coverage()).isEqualTo(new Coverage(0, 0, 0));
        first.round(200, 210, partitions(1));
        second.round(320, 330, partitions(0));
        assertThat(coverage()).isEqualTo(new Coverage(130, 0, 0));
    }

    @Test
    void aPartitionThatNobodyTakesOverCountsUntilTheEnd() {
        first.ended(200);
        first.ended(250);
        second.round(290, 300, partitions(0));
        assertThat(coverage()).isEqualTo(new Coverage(800, 0, 0));
    }

    @Test
    void aPauseIsAGapAlthoughTheProcessReportsNothing() {
        first.paused(200, 500);
        assertThat(coverage()).isEqualTo(new Coverage(300, 0, 0));
    }

    @Test
    void workAfterAPauseOverlapsTheSuccessor() {
        first.paused(200, 700);
        second.round(490, 500, partitions(0, 1));
        first.round(190, 710, partitions(1));
        first.round(740, 750, partitions());
        assertThat(coverage()).isEqualTo(new Coverage(310, 40, 1));
    }
}
