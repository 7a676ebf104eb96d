package io.muster.it;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The distribution under test, and its command line as a user types it. Stateless. */
public final class Distribution {
    private static final Path HOME = locate();
    private static final int END_SECONDS = 20;

    private Distribution() {}

    private static Path locate() {
        String given = System.getProperty("muster.dist");
        if (given == null) {
            throw new IllegalStateException("system property muster.dist must name the unpacked distribution");
        }
        Path home = Path.of(given).toAbsolutePath().normalize();
        if (!Files.isExecutable(home.resolve("bin/muster"))) {
            throw new IllegalStateException("no distribution at " + home + ": build it first (mvn package)");
        }
        return home;
    }

    public static Path muster() {
        return HOME.resolve("bin/muster");
    }

    public static Path home() {
        return HOME;
    }

    /** Its version, without the commit. */
    public static String version() {
        return run("--version").out().split("[\\s+]", -1)[1];
    }

    /** Its jars, in the order of the launcher. */
    public static String classPath() {
        return classPath(HOME);
    }

    /** The jars of any distribution. */
    public static String classPath(Path home) {
        return libraryFiles(home, ".jar").stream().map(Path::toString).sorted().collect(Collectors.joining(":"));
    }

    /** An archive of loaded classes that the launcher has made since the jars were built. It shortens the start of a JVM. */
    public static Optional<Path> classArchive() {
        FileTime built = libraryFiles(".jar").stream()
                .map(Distribution::changed)
                .max(FileTime::compareTo)
                .orElseThrow();
        return libraryFiles(".jsa").stream()
                .filter(archive -> changed(archive).compareTo(built) > 0)
                .findFirst();
    }

    /** The files in {@code lib} whose names end with {@code suffix}. */
    public static List<Path> libraryFiles(String suffix) {
        return libraryFiles(HOME, suffix);
    }

    private static List<Path> libraryFiles(Path home, String suffix) {
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Not the modification time, which the build sets to a constant. */
    private static FileTime changed(Path file) {
        try {
            return (FileTime) Files.getAttribute(file, "unix:ctime");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What a command printed and how it ended. */
    public record Result(int exitCode, String out, String err) {
        /** Both streams, for messages. */
        public String all() {
            return "exit " + exitCode + "\n--- out\n" + out + "--- err\n" + err;
        }
    }

    public static Result run(String... args) {
        return run(Duration.ofSeconds(60), Map.of(), args);
    }

    /** Runs `muster ARGS` to its end. */
    public static Result run(Duration limit, Map<String, String> env, String... args) {
        List<String> command = new ArrayList<>();
        command.add(muster().toString());
        command.addAll(List.of(args));
        try {
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().putAll(env);
            Process process = builder.start();
            process.getOutputStream().close();
            CompletableFuture<String> out = read(process.getInputStream());
            CompletableFuture<String> err = read(process.getErrorStream());
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                endWithAllItStarted(process);
                throw new AssertionError("muster " + String.join(" ", args) + " did not end within " + limit + "\n"
                        + out.join() + err.join());
            }
            return new Result(process.exitValue(), out.join(), err.join());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Politely at first: a demo takes down its nodes and its network when it is asked to end, and not when it is killed. */
    private static void endWithAllItStarted(Process process) throws InterruptedException {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroy();
        process.waitFor(END_SECONDS, TimeUnit.SECONDS);
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }

    private static CompletableFuture<String> read(InputStream stream) {
        return CompletableFuture.supplyAsync(() -> {
            try (stream) {
                return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
