package io.muster.bench;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prints Markdown tables in the form of {@code docs/benchmarks.md}. Stateless. */
public final class Table {
    private Table() {}

    public static void header(String... titles) {
        row((Object[]) titles);
        System.out.println("|" + "---|".repeat(titles.length));
    }

    public static void row(Object... cells) {
        System.out.println(Arrays.stream(cells).map(String::valueOf).collect(Collectors.joining(" | ", "| ", " |")));
    }

    public static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }

    /** Minimum / median / maximum. */
    static String spread(double[] values) {
        var all = Arrays.stream(values).summaryStatistics();
        return format("%,.0f / %,.0f / %,.0f", all.getMin(), Latencies.median(values), all.getMax());
    }
}
