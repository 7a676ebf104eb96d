package io.muster.bench.breadth;

import io.muster.bench.Table;
import io.muster.bench.breadth.Timings.Time;
import java.util.List;
import java.util.Objects;

/** One row: the same step at two sizes. */
public record Growth(String shape, String title, Time small, Time large) {
    static final int SIZE_FACTOR = 10;
    static final int RATIO_MAX = 15;

    static List<Growth> of(String shape, Timings small, Timings large) {
        return small.rows.entrySet().stream()
                .map(row -> new Growth(
                        shape, row.getKey(), row.getValue(), Objects.requireNonNull(large.rows.get(row.getKey()))))
                .toList();
    }

    /** A time below the floor of its kind counts as the floor. */
    double ratio() {
        double floorMs = small.kind().floorMs;
        return Math.max(floorMs, large.ms()) / Math.max(floorMs, small.ms());
    }

    void print() {
        Table.row(title, shape, text(small), text(large), Table.format("%.1f", ratio()));
    }

    private static String text(Time time) {
        return time.ms() < 0.1 ? Table.format("%.2f us", time.ms() * 1000) : Table.format("%,.1f ms", time.ms());
    }

    /** @throws IllegalStateException if a row grows too fast */
    static void check(List<Growth> rows) {
        List<String> gaps = rows.stream()
                .filter(row -> row.ratio() > RATIO_MAX)
                .map(row -> Table.format("%s, with %s: %.1f", row.title, row.shape, row.ratio()))
                .toList();
        if (!gaps.isEmpty()) {
            throw new IllegalStateException("These rows take over " + RATIO_MAX + " times as long at " + SIZE_FACTOR
                    + " times the size:\n" + String.join("\n", gaps));
        }
    }
}
