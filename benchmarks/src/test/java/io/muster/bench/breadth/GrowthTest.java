package io.muster.bench.breadth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.bench.breadth.Timings.Kind;
import io.muster.bench.breadth.Timings.Time;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrowthTest {
    private static Growth row(String title, Kind kind, double smallMs, double largeMs) {
        return new Growth("jobs", title, new Time(kind, smallMs), new Time(kind, largeMs));
    }

    @Test
    void theCheckNamesOnlyTheRowsBeyondTheLimit() {
        List<Growth> rows = List.of(row("drain", Kind.EVENT, 100, 1500), row("join", Kind.EVENT, 100, 1510));

        assertThatThrownBy(() -> Growth.check(rows))
                .hasMessageContaining("join, with jobs: 15.1")
                .hasMessageNotContaining("drain");
    }

    @Test
    void aTimeBelowTheFloorCountsAsTheFloor() {
        assertThat(row("noise", Kind.READ, 0.1, 4).ratio()).isEqualTo(1);
        assertThat(row("gap", Kind.READ, 0.1, 100).ratio()).isEqualTo(20);
    }

    @Test
    void callsHaveALowerFloor() {
        assertThat(row("gap", Kind.CALL, 0.002, 0.2).ratio()).isGreaterThan(Growth.RATIO_MAX);
    }
}
