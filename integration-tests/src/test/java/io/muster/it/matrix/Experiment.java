package io.muster.it.matrix;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** One event in a new cluster. It records what the applications experience, and judges nothing. */
public interface Experiment {
    /** What it takes from the machine once its nodes have started. */
    enum Demand {
        /** It only waits, for minutes. */
        NONE,
        LIGHT,
        HEAVY,
        /** It overloads the processors. */
        ALL
    }

    String name();

    Demand demand();

    /** True if it needs a cold JVM, or hits all clusters of its JVM. */
    default boolean needsOwnJvm() {
        return false;
    }

    /** Throws if the cluster does not reach the state in which the event begins. */
    Experience run(Path dir, Runnable onStarted) throws IOException;

    static List<Experiment> all() {
        Stream<Experiment> shared = Stream.of(Event.values()).map(SharedEvent::new);
        return Stream.concat(shared, Stream.of(Incident.values())).toList();
    }
}
