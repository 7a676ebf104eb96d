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
    public static String spread(double[] values) {
        var all = Arrays.stream(values).summaryStatistics();
        return format("%,.0f / %,.0f / %,.0f", all.getMin(), median(values), all.getMax());
    }

    public static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
