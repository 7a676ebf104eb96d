package io.muster.it.matrix.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.it.matrix.Experiment;
import io.muster.task.Threads;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A JVM that runs experiments on the jars of one build. It reads each name and directory from a line of its input, reports by files in that
 * directory, and exits at the end of its input. Thread-safe.
 */
public final class Worker implements AutoCloseable {
    static final String RESULT = "experience";

    private static final String STARTED = "started";
    private static final String ENDED = "ended";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Process process;
    private final Path log;

    private Worker(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    static Worker launch(Path home, Path log) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx2g",
                "-XX:+UseParallelGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:ReservedCodeCacheSize=128m",
                "-cp",
                Path.of("target", "test-classes") + File.pathSeparator + home.resolve("lib") + File.separator + "*",
                Worker.class.getName());
        command.redirectErrorStream(true).redirectOutput(log.toFile());
        return new Worker(command.start(), log);
    }

    /** Returns when the nodes have started, or the run has failed. */
    void start(Experiment experiment, Path dir) throws IOException, InterruptedException {
        synchronized (this) {
            process.getOutputStream().write((experiment.name() + " " + dir + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        }
        await(dir, STARTED);
    }

    /** Throws unless the directory then has a {@link #RESULT}. */
    void awaitEnd(Path dir) throws InterruptedException {
        if (!await(dir, ENDED) || !Files.exists(dir.resolve(RESULT))) {
            throw new IllegalStateException("its run has failed; see " + log.toAbsolutePath());
        }
    }

    private boolean await(Path dir, String mark) throws InterruptedException {
        long beganNs = System.nanoTime();
        while (!Files.exists(dir.resolve(mark)) && !Files.exists(dir.resolve(ENDED))) {
            if (process.waitFor(200, TimeUnit.MILLISECONDS) || System.nanoTime() - beganNs > TIMEOUT.toNanos()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    public static void main(String[] args) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", 2);
            Threads.daemon(words[0], () -> run(words[0], Path.of(words[1]))).start();
        }
        Runtime.getRuntime().halt(0);
    }

    private static void run(String name, Path dir) {
        Experiment experiment = Experiment.all().stream()
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElseThrow();
        try {
            experiment.run(dir, () -> mark(dir, STARTED)).write(dir.resolve(RESULT));
        } catch (IOException | RuntimeException | LinkageError e) {
            System.err.println("The run in " + dir + " has failed.");
            e.printStackTrace(System.err);
        } finally {
            mark(dir, ENDED);
        }
    }

    private static void mark(Path dir, String mark) {
        try {
            Files.writeString(dir.resolve(mark), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
