package io.muster.controller.rpc.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.log.HistoryStart;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HistoryRangeTest {
    /** Offsets 100 to 4,000, at the times 1 to 40. */
    private static final List<HistoryStart> STARTS = LongStream.rangeClosed(1, 40)
            .mapToObj(i -> new HistoryStart(100 * i, i))
            .toList();

    @Test
    void aReplayBeginsAtTheNewestStartThatLosesNoMatch() {
        assertThat(HistoryRange.of(STARTS, 0, 0).fromOffset()).isEqualTo(100);
        assertThat(HistoryRange.of(STARTS, 299, 0).fromOffset()).isEqualTo(200);
        assertThat(HistoryRange.of(STARTS, 300, 0).fromOffset()).isEqualTo(300);
        assertThat(HistoryRange.of(STARTS, 0, 3).fromOffset()).isEqualTo(200);
        assertThat(HistoryRange.of(STARTS, 0, 99).fromOffset()).isEqualTo(4_000);
        assertThat(HistoryRange.of(STARTS, 0, 99).firstOffset()).isEqualTo(100);
    }

    @Test
    void aSearchWidensUntilItCoversTheRange() {
        assertThat(HistoryRange.of(STARTS, 0, 0).searchOffsets()).containsExactly(3_900L, 3_300L, 100L);
        assertThat(HistoryRange.of(STARTS, 3_800, 0).searchOffsets()).containsExactly(3_800L);
    }
}
