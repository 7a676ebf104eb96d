package io.muster.it.soak;

import java.util.EnumMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What one node uses at one time. */
public final class Sample {
    private final Map<Gauge, Long> values;

    Sample(Map<Gauge, Long> values) {
        this.values = new EnumMap<>(values);
    }

    /** For a node that is restarted: only its disk can be compared over time. */
    public static Sample ofDisk(long diskBytes) {
        return new Sample(Map.of(Gauge.DISK_KIB, diskBytes / 1024));
    }

    /** @param usage from {@link SoakNode#readUsage} */
    public static Sample of(long diskBytes, String usage) {
        long heap = number(usage, "^Total +\\d+ +(\\d+)");
        long byteArrays = number(usage, " (\\d+) +\\[B( |$)");
        return new Sample(Map.of(
                Gauge.HEAP_KIB, heap / 1024,
                Gauge.OBJECTS_KIB, (heap - byteArrays) / 1024,
                Gauge.THREADS,
                        usage.lines().filter(line -> line.startsWith("thread ")).count(),
                Gauge.DESCRIPTORS, number(usage, "^descriptors (\\d+)"),
                Gauge.DISK_KIB, diskBytes / 1024));
    }

    private static long number(String usage, String regex) {
        Matcher found = Pattern.compile(regex, Pattern.MULTILINE).matcher(usage);
        if (!found.find()) {
            throw new IllegalArgumentException("the node's usage has no line like " + regex + ":\n" + usage);
        }
        return Long.parseLong(found.group(1));
    }

    Map<Gauge, Long> values() {
        return values;
    }
}
