package io.muster.it.matrix;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** A column of the matrix as an experiment: all {@link Applications} share its cluster. The event is not undone. */
record SharedEvent(Event event) implements Experiment {
    /** How long it waits for what an earlier release may never reach. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    @Override
    public String name() {
        return event.name();
    }

    @Override
    public Demand demand() {
        return event == Event.BUSY_JVM ? Demand.ALL : Demand.HEAVY;
    }

    @Override
    public boolean needsOwnJvm() {
        return event.needsOwnJvm() || event == Event.BUSY_JVM;
    }

    @Override
    public Experience run(Path dir, Runnable onStarted) throws IOException {
        try (Cluster cluster = new Cluster(dir, event.voters(), Applications.of(event, dir))) {
            boolean isFirstStart = event == Event.FIRST_START;
            if (!isFirstStart) {
                startAtRest(cluster, onStarted);
            }
            Runnable firstStart = () -> {
                cluster.start(1, 2, 3);
                onStarted.run();
            };
            try (Recording recording = new Recording(cluster)) {
                Runnable action = isFirstStart ? firstStart : () -> event.happen(cluster);
                recording.play(action, event.promises(Event.Kind.BALANCING));
                Cluster.within(PATIENCE, cluster::passesProbes);
                return recording.end();
            }
        }
    }

    private void startAtRest(Cluster cluster, Runnable onStarted) {
        cluster.start(1, 2, 3);
        cluster.awaitFirstOwners();
        onStarted.run();
        if (event == Event.JOIN) {
            Cluster.idle(Cluster.SETTLING);
        }
        for (Application application : cluster.applications) {
            Cluster.await(application.name + " has written", () -> application.hasWrittenMoreThan(0));
        }
        Cluster.await("all nodes pass the probe", cluster::passesProbes);
        Cluster.within(PATIENCE, () -> cluster.applications.stream().allMatch(cluster::isEven));
    }
}
