package io.muster.it.soak;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Checks that each node's gauges level off. It compares the floor, which is the lowest sample, of the first and the last third of a
 * series. A leak raises the floor; a burst of threads or a cache that fills and is evicted does not. Not thread-safe.
 */
final class Levels {
    static final String HEADER = "NODE  ROLE    GAUGE           FIRST     LAST    RISE   LIMIT  RESULT";

    record Row(int node, boolean isVoter, Gauge gauge, long first, long last) {
        boolean grows() {
            return last - first > gauge.riseMax(isVoter);
        }

        String format(boolean isJudged) {
            String result = grows() ? "GROWS" : "level";
            return "%-5d %-7s %-12s %8d %8d %+7d %7d  %s"
                    .formatted(
                            node,
                            isVoter ? "voter" : "broker",
                            gauge.label(),
                            first,
                            last,
                            last - first,
                            gauge.riseMax(isVoter),
                            isJudged ? result : "-");
        }
    }

    private final Map<Integer, Map<Gauge, List<Long>>> series = new TreeMap<>();
    private final IntPredicate isVoter;

    Levels(IntPredicate isVoter) {
        this.isVoter = isVoter;
    }

    void add(int node, Sample sample) {
        Map<Gauge, List<Long>> gauges = series.computeIfAbsent(node, id -> new EnumMap<>(Gauge.class));
        sample.values()
                .forEach((gauge, value) ->
                        gauges.computeIfAbsent(gauge, key -> new ArrayList<>()).add(value));
    }

    List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        series.forEach((node, gauges) -> gauges.forEach((gauge, values) -> {
            int third = Math.max(1, values.size() / 3);
            long first = Collections.min(values.subList(0, third));
            long last = Collections.min(values.subList(values.size() - third, values.size()));
            rows.add(new Row(node, isVoter.test(node), gauge, first, last));
        }));
        return rows;
    }
}
