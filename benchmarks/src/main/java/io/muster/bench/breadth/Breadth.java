package io.muster.bench.breadth;

import io.muster.bench.Quiet;
import io.muster.bench.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Prints the time of each event and read at two sizes, and fails if one grows much faster than the size. */
public final class Breadth {
    private static final int WARM_UP_PARTITIONS = 24;

    private Breadth() {}

    /** Arguments: the smaller number of resources, jobs, elections and partitions. 0 skips a shape. */
    public static void main(String[] args) throws Exception {
        if (args.length != Shape.values().length) {
            throw new IllegalArgumentException("Give four sizes: of resources, jobs, elections and partitions.");
        }
        Quiet.logs();
        measure(Shape.PARTITIONS, WARM_UP_PARTITIONS); // a cold JVM would hide growth
        Growth.check(print(Stream.of(args).map(Integer::valueOf).toList()));
    }

    /** Measures, prints and returns the rows. */
    public static List<Growth> print(List<Integer> sizes) throws Exception {
        List<Growth> rows = new ArrayList<>();
        Table.header("step", "shape", "small", "large", "ratio");
        for (Shape shape : Shape.values()) {
            int small = sizes.get(shape.ordinal());
            int large = small * Growth.SIZE_FACTOR;
            if (small > 0) {
                String label = Table.format("%,d / %,d %s", small, large, shape.label);
                List<Growth> ofShape = Growth.of(label, measure(shape, small), measure(shape, large));
                ofShape.forEach(Growth::print);
                rows.addAll(ofShape);
            }
        }
        return rows;
    }

    private static Timings measure(Shape shape, int size) throws Exception {
        Timings timings = new Timings();
        try (LocalMembers cluster = new LocalMembers(shape, size)) {
            Events events = new Events(cluster, timings);
            events.start();
            events.ofBrokers();
            cluster.awaitRest();
            Commands.time(cluster, timings);
            HttpRoutes.time(cluster, timings);
            JavaCalls.time(cluster, timings);
            events.ofResources();
            events.stopOfController();
        }
        return timings;
    }
}
