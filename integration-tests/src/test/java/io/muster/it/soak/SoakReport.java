package io.muster.it.soak;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** The progress, samples and violations of a soak. Each is written to a file at once. Thread-safe. */
public final class SoakReport {
    private final long startedNs = System.nanoTime();
    private final List<String> violations = new ArrayList<>();
    private final Path dir;
    private final Levels levels;

    public SoakReport(Path dir, IntPredicate isVoter) throws IOException {
        this.dir = Files.createDirectories(dir);
        this.levels = new Levels(isVoter);
        Files.deleteIfExists(dir.resolve("result.txt"));
        Files.writeString(dir.resolve("progress.log"), "");
        Files.writeString(dir.resolve("samples.csv"), "seconds,phase,node,gauge,value\n");
    }

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startedNs);
    }

    public synchronized void progress(String line) {
        Duration at = elapsed();
        append("progress.log", "%3d:%02d %s".formatted(at.toMinutes(), at.toSecondsPart(), line));
    }

    public synchronized void violation(String line) {
        violations.add(line);
        progress("VIOLATION: " + line);
    }

    /** A sample of the warm-up is only recorded. */
    public synchronized void sample(int node, Sample sample, boolean isWarm) {
        String prefix = elapsed().toSeconds() + (isWarm ? ",measured," : ",warm-up,") + node + ",";
        sample.values().forEach((gauge, value) -> append("samples.csv", prefix + gauge.label() + "," + value));
        if (isWarm) {
            levels.add(node, sample);
        }
    }

    /** Keeps a node's threads and class histogram. The difference between two of these files shows what leaks. */
    public void usage(int node, String usage) throws IOException {
        Path files = Files.createDirectories(dir.resolve("usage"));
        Files.writeString(
                files.resolve("node-%d-%05ds.txt".formatted(node, elapsed().toSeconds())), usage);
    }

    /** Writes {@code result.txt}, and returns the violations. A gauge that grows is one only if {@code isJudged}. */
    public synchronized List<String> finish(String summary, boolean isJudged) throws IOException {
        List<String> lines = new ArrayList<>(List.of(summary));
        List<Levels.Row> rows = levels.rows();
        if (!rows.isEmpty()) {
            lines.add(Levels.HEADER);
        }
        for (Levels.Row row : rows) {
            lines.add(row.format(isJudged));
            if (isJudged && row.grows()) {
                violation("Node %d does not level off: %s rose from %d to %d. See samples.csv and usage/ in %s."
                        .formatted(row.node(), row.gauge().label(), row.first(), row.last(), dir));
            }
        }
        if (!isJudged) {
            lines.add("The levels are not judged: the run was too short for the Raft log to fill and turn over.");
        }
        lines.addAll(violations);
        lines.add(violations.isEmpty() ? "PASSED" : "FAILED");
        Files.write(dir.resolve("result.txt"), lines);
        return List.copyOf(violations);
    }

    private void append(String file, String line) {
        try {
            Files.writeString(dir.resolve(file), line + "\n", StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
