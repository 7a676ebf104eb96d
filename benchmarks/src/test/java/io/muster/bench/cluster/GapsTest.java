package io.muster.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import org.junit.jupiter.api.Test;

class GapsTest {
    private final Gaps gaps = new Gaps(2, 100);

    @Test
    void aLateSampleIsNoGap() {
        sample(5_000, 0, 1);
        assertThat(gaps.longestNs()).isZero();
        assertThat(gaps.allServed()).isTrue();
    }

    @Test
    void aGapRunsBetweenTheSamplesAroundIt() {
        sample(110, 0, 1);
        sample(120, 0);
        assertThat(gaps.allServed()).isFalse();
        assertThat(gaps.longestNs()).isEqualTo(10);
        sample(150, 0, 1);
        sample(900, 0, 1);
        assertThat(gaps.longestNs()).isEqualTo(40);
    }

    @Test
    void gapsOfDifferentPartitionsDoNotAddUp() {
        sample(110, 0);
        sample(120, 1);
        sample(130, 0, 1);
        assertThat(gaps.longestNs()).isEqualTo(20);
    }

    private void sample(long nowNs, int... partitions) {
        BitSet valid = new BitSet();
        for (int partition : partitions) {
            valid.set(partition);
        }
        gaps.sample(valid, nowNs);
    }
}
