package io.muster.it.matrix.compare;

import io.muster.it.matrix.Experience;
import io.muster.it.matrix.Experiment;
import io.muster.task.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Runs experiments on the jars of one build. A run whose result exists is not repeated. Thread-safe. */
final class Distribution implements Comparison.Build {
    private final Machine machine;
    private final Path home;
    private final Path work;
    private final Path results;
    private final Map<String, CompletableFuture<Experience>> runs = new ConcurrentHashMap<>();
    private @Nullable Worker shared;

    /** @param work for the logs and the files of the nodes */
    Distribution(Machine machine, Path home, Path work, Path results) throws IOException {
        this.machine = machine;
        this.home = home;
        this.work = Files.createDirectories(work);
        this.results = Files.createDirectories(results);
    }

    @Override
    public CompletableFuture<Experience> run(Experiment experiment, int run) {
        return runs.computeIfAbsent(
                experiment.name() + "." + run,
                name -> CompletableFuture.supplyAsync(
                        () -> result(experiment, name),
                        task -> Threads.daemon(name, task).start()));
    }

    private Experience result(Experiment experiment, String name) {
        Path result = results.resolve(name);
        try {
            if (!Files.exists(result)) {
                measure(experiment, name, result);
            }
            return Experience.read(result);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e.toString(), e);
        }
    }

    private void measure(Experiment experiment, String name, Path result) throws IOException, InterruptedException {
        Path dir = Files.createDirectories(work.resolve(name));
        machine.reserve(experiment.demand());
        try {
            if (experiment.needsOwnJvm()) {
                try (Worker own = launch(name)) {
                    runOn(own, experiment, dir);
                }
            } else {
                runOn(shared(), experiment, dir);
            }
        } finally {
            machine.release(experiment.demand());
        }
        // Other checkouts share the results of a release.
        Path copy = Files.createTempFile(results, name, ".tmp");
        Files.copy(dir.resolve(Worker.RESULT), copy, StandardCopyOption.REPLACE_EXISTING);
        Files.move(copy, result, StandardCopyOption.ATOMIC_MOVE);
        System.err.println("Measured " + work.getFileName() + " " + name);
    }

    private void runOn(Worker worker, Experiment experiment, Path dir) throws IOException, InterruptedException {
        machine.starting.acquire();
        try {
            worker.start(experiment, dir);
        } finally {
            machine.starting.release();
        }
        worker.awaitEnd(dir);
    }

    /** A cold JVM for each run would double the processor time. This one ends with the comparison. */
    private synchronized Worker shared() throws IOException {
        if (shared == null) {
            shared = launch("shared");
        }
        return shared;
    }

    private Worker launch(String name) throws IOException {
        return Worker.launch(home, work.resolve(name + ".log"));
    }
}
