package io.muster.it;

import io.muster.it.lab.Skip;
import io.muster.metadata.storage.FileTree;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Releases, oldest first, built from this repository's history. This build runs beside the {@link #last} one, and must refuse the others. The
 * result is cached by commit in {@code $XDG_CACHE_HOME/muster-build}, by default below {@code ~/.cache}, so it survives a clean build. Stateless.
 */
public enum EarlierVersion {
    V0_5_0("13cd04c8791e6fe86df1dc3b9f54649b0aff8a3e", 8),
    V0_6_0("7e66b38692f27875570cf374db5b13875ed8b51a", 9);

    /** Where a release's {@code muster-embedded} is, below its distribution. */
    public static final String EMBEDDED_JAR = "muster-embedded.jar";

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String NO_HISTORY = "the git history does not contain the earlier release";
    private static final int GIT_SECONDS = 60;
    private static final int BUILD_SECONDS = 1_200;

    private final String commit;
    private final int formatLevel;

    EarlierVersion(String commit, int formatLevel) {
        this.commit = commit;
        this.formatLevel = formatLevel;
    }

    /** The release that precedes this build. */
    public static EarlierVersion last() {
        return values()[values().length - 1];
    }

    public String commit() {
        return commit;
    }

    /** Such as "0.6.0". Its nodes may append a commit. */
    public String version() {
        return name().substring(1).replace('_', '.');
    }

    /** The newest format level that it reads. */
    public int formatLevel() {
        return formatLevel;
    }

    /** Its distribution. Skips the running test if that is not available. */
    public Path distributionOrSkip() throws IOException, InterruptedException {
        Optional<Path> home = distribution();
        Skip.unless(home.isPresent(), NO_HISTORY);
        return home.orElseThrow();
    }

    /** Writes its source tree to {@code dir}, and returns that. Skips the running test if it is not available. */
    public Path sourceOrSkip(Path dir) throws IOException, InterruptedException {
        Path log = Files.createDirectories(dir).resolve("export.log");
        Skip.unless(isInHistory(log), NO_HISTORY);
        export(dir, log);
        return dir;
    }

    private boolean isInHistory(Path log) throws IOException, InterruptedException {
        return Files.exists(ROOT.resolve(".git"))
                && run(GIT_SECONDS, log, ROOT, List.of("git", "cat-file", "-e", commit));
    }

    private void export(Path source, Path log) throws IOException, InterruptedException {
        Path archive = source.resolve("source.tar");
        require(run(GIT_SECONDS, log, ROOT, List.of("git", "archive", "-o", archive.toString(), commit)), log);
        require(run(GIT_SECONDS, log, source, List.of("tar", "-xf", archive.toString())), log);
    }

    /** Its distribution; empty if it is neither cached nor in the history, as in a shallow clone or a source archive. */
    public Optional<Path> distribution() throws IOException, InterruptedException {
        Path cache = cache();
        Path home = cache.resolve(commit);
        // Parallel test JVMs and other checkouts share the cache.
        try (FileChannel lock =
                        FileChannel.open(cache.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock unused = lock.lock()) {
            if (!Files.isDirectory(home)) {
                Path log = cache.resolve("build.log");
                if (!isInHistory(log)) {
                    return Optional.empty();
                }
                Path source = Files.createTempDirectory(cache, "source");
                try {
                    Files.move(build(source, log), home);
                } finally {
                    FileTree.delete(source);
                }
            }
        }
        return Optional.of(home);
    }

    /** The directory of the cache, which exists afterwards. */
    public static Path cache() throws IOException {
        String given = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path base = given.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(given);
        try {
            return Files.createDirectories(base.resolve("muster-build")).toAbsolutePath();
        } catch (IOException noWritableHome) {
            return Files.createDirectories(Path.of("target", "earlier")).toAbsolutePath();
        }
    }

    /** Builds only the distribution's directory and {@link #EMBEDDED_JAR}, and returns the directory. The commit's checks ran when it was new. */
    private Path build(Path source, Path log) throws IOException, InterruptedException {
        export(source, log);
        // No heap limit: it could be below an initial size in the inherited MAVEN_OPTS.
        Files.writeString(source.resolve(".mvn/jvm.config"), "-XX:TieredStopAtLevel=1\n");
        String distribution = Files.exists(source.resolve("packaging/distribution")) ? "packaging/distribution" : "cli";
        List<String> maven = List.of(
                "mvn",
                "-B",
                "-ntp",
                "package",
                "-pl",
                distribution + ",packaging/embedded",
                "-am",
                "-Dmaven.test.skip",
                "-Denforcer.skip",
                "-Dmaven.javadoc.skip",
                "-Dmaven.source.skip",
                "-Dinside.jar.phase=none",
                "-Dlicense.skipAddThirdParty",
                "-Dspotless.check.skip");
        require(run(BUILD_SECONDS, log, source, maven), log);
        try (Stream<Path> built = Files.list(source.resolve("cli/target"))) {
            Path home = built.filter(entry -> Files.isExecutable(entry.resolve("bin/muster")))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("the build made no distribution; see " + log));
            String jar = home.getFileName().toString().replace("muster", "muster-embedded") + ".jar";
            Files.copy(source.resolve("packaging/embedded/target").resolve(jar), home.resolve(EMBEDDED_JAR));
            return home;
        }
    }

    private static void require(boolean isDone, Path log) throws IOException {
        if (!isDone) {
            String text = Files.readString(log, StandardCharsets.ISO_8859_1);
            throw new AssertionError(
                    "the earlier version cannot be built:\n" + text.substring(Math.max(0, text.length() - 4_000)));
        }
    }

    /** True if the command ends well in time. */
    private static boolean run(int seconds, Path out, Path in, List<String> command)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(in.toFile())
                .redirectOutput(out.toFile())
                .redirectErrorStream(true)
                .start();
        if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            return false;
        }
        return process.exitValue() == 0;
    }
}
