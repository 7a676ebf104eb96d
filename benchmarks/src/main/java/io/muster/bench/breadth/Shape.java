package io.muster.bench.breadth;

import java.util.List;
import java.util.stream.IntStream;

/** How a cluster's partitions are divided into resources. */
enum Shape {
    /** Declared resources with one partition and one replica. */
    RESOURCES("small resources"),
    /** Singletons that run a periodic job. */
    JOBS("jobs"),
    /** Elections that every member has entered. */
    ELECTIONS("elections"),
    /** One declared resource with two replicas. */
    PARTITIONS("partitions of one resource");

    final String label;

    Shape(String label) {
        this.label = label;
    }

    /** The resources that have {@code size} partitions in all. */
    List<String> names(int size) {
        return IntStream.range(0, this == PARTITIONS ? 1 : size)
                .mapToObj(number -> "work-" + number)
                .toList();
    }
}
