package io.muster.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.rpc.v1.TimelineSample;
import org.junit.jupiter.api.Test;

class TimelineBufferTest {
    private final TimelineBuffer buffer = new TimelineBuffer();

    private static TimelineSample.Builder at(long ms) {
        return TimelineSample.newBuilder().setTimeMs(ms);
    }

    @Test
    void keepsOneHourAlsoWhenTheClockStepsBack() {
        for (long ms = 0; ms <= 9_000_000; ms += 10_000) {
            buffer.add(at(ms).build(), ms);
        }
        assertThat(buffer.read().getSamplesList())
                .hasSize(360)
                .endsWith(at(9_000_000).build());
        buffer.add(at(10_000).build(), 10_000);
        assertThat(buffer.read().getSamplesList()).containsExactly(at(10_000).build());
    }

    @Test
    void mergesNodesByMaximumAndKeepsZeroDistinctFromUnmeasured() {
        buffer.add(at(19_999).setRenewalMs(7).build(), 20_000);
        buffer.add(at(20_030).setRenewalMs(3).setUnserved(0).build(), 20_030);
        assertThat(buffer.read().getSamplesList())
                .containsExactly(at(20_000).setRenewalMs(7).setUnserved(0).build());
    }
}
