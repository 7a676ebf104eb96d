package io.muster.it.compat;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The baseline lines of a Prometheus page: each of Muster's metrics with its type and label names. */
final class MetricSurface {
    private static final Pattern FAMILY = Pattern.compile("# TYPE (muster_\\w+) (\\w+)\n(.*)");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    private MetricSurface() {}

    static Set<String> of(String page) {
        Set<String> lines = new TreeSet<>();
        FAMILY.matcher(page).results().forEach(family -> {
            lines.add(family.group(1) + " " + family.group(2));
            LABEL.matcher(family.group(3))
                    .results()
                    .forEach(label -> lines.add(family.group(1) + " label " + label.group(1)));
        });
        return lines;
    }
}
