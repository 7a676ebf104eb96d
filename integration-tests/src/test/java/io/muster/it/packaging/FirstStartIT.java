package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.it.Distribution;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive of classes that the first start of an installation makes for the next ones. */
@Tag("packaging-1")
class FirstStartIT {
    private static final Duration MAKING_MAX = Duration.ofMinutes(3);
    private static final String NOBODY = "65534";

    @TempDir
    private Path dir;

    private Path home;
    private Path cache;

    @BeforeEach
    void install() throws IOException {
        home = dir.resolve("muster");
        cache = Files.createDirectory(dir.resolve("cache"));
        try (Stream<Path> files = Files.walk(Distribution.home())) {
            for (Path file : files.filter(path -> !isArchive(path)).toList()) {
                Files.copy(
                        file,
                        home.resolve(Distribution.home().relativize(file).toString()),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    @Test
    void theFirstStartMakesItAndTheNextOneUsesIt() {
        succeeds(start(""));
        Path archive = awaitArchive(home.resolve("lib"));

        assertThat(output(start("-Xlog:class+load"))).contains("io.muster.cli.Main source: shared objects file");
        assertThat(archives(home.resolve("lib"))).containsExactly(archive);
    }

    @Test
    void twoFirstStartsAtOnceMakeOne() throws IOException {
        listOnlyMain();
        List<Process> both = IntStream.range(0, 2).mapToObj(i -> start("")).toList();
        both.forEach(FirstStartIT::succeeds);

        awaitArchive(home.resolve("lib"));
        assertThat(output(start("-Xlog:class+load"))).contains("io.muster.cli.Main source: shared objects file");
    }

    @Test
    void aDamagedOneIsIgnored() throws IOException {
        listOnlyMain();
        succeeds(start(""));
        Path archive = awaitArchive(home.resolve("lib"));
        byte[] whole = Files.readAllBytes(archive);
        Files.delete(archive);

        Files.write(archive, Arrays.copyOf(whole, whole.length / 2));
        succeeds(start(""));
        Files.writeString(archive, "no archive");
        succeeds(start(""));
        Files.write(archive, new byte[0]);
        succeeds(start(""));
    }

    /** Root may write everywhere, so it starts the command as another user. */
    @Test
    void whereTheInstallationIsReadOnlyItsUserGetsOne() throws Exception {
        listOnlyMain();
        boolean root = "root".equals(System.getProperty("user.name"));
        String[] asNobody = root
                ? new String[] {"setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"}
                : new String[0];
        if (root) {
            run("chown", NOBODY, cache.toString());
            run("chmod", "a+rx", dir.toString());
        }
        run("chmod", "a-w", home.resolve("lib").toString());

        succeeds(start("", asNobody));
        awaitArchive(cache.resolve("muster"));
        assertThat(archives(home.resolve("lib"))).isEmpty();
        assertThat(output(start("-Xlog:class+load", asNobody)))
                .contains("io.muster.cli.Main source: shared objects file");
    }

    @Test
    void aNodeUsesTheAotCacheOfAnImageUnlessItHasOtherOptions() throws Exception {
        listOnlyMain();
        run("env", "MUSTER_CDS=now", home.resolve("bin/muster").toString(), "--version");

        assertThat(commandOfNode("")).contains("-XX:AOTCache=").doesNotContain("SharedArchiveFile");
        assertThat(commandOfNode("-Dany=thing")).contains("SharedArchiveFile").doesNotContain("-XX:AOTCache=");
    }

    private String commandOfNode(String options) {
        ProcessBuilder builder = new ProcessBuilder(
                        "bash", "-x", home.resolve("bin/muster").toString(), "node", "--help")
                .redirectErrorStream(true);
        builder.environment().put("MUSTER_OPTS", options);
        try {
            return output(builder.start())
                    .lines()
                    .filter(line -> line.startsWith("+ exec"))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An archive of the whole list takes many seconds; one test with it is enough. */
    private void listOnlyMain() throws IOException {
        Files.writeString(home.resolve("lib/classes.txt"), "io/muster/cli/Main\n");
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    }

    private Process start(String options, String... before) {
        List<String> command = new ArrayList<>(List.of(before));
        command.addAll(List.of(home.resolve("bin/muster").toString(), "--version"));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("XDG_CACHE_HOME", cache.toString());
        builder.environment().put("MUSTER_OPTS", options);
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** It prints its result and nothing else. */
    private static void succeeds(Process process) {
        assertThat(output(process).strip()).matches("muster \\S+\njava \\S+");
    }

    private static String output(Process process) {
        try {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static Path awaitArchive(Path in) {
        return await().atMost(MAKING_MAX)
                .until(() -> archives(in), found -> !found.isEmpty())
                .get(0);
    }

    private static List<Path> archives(Path in) {
        if (!Files.isDirectory(in)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(in)) {
            return files.filter(path -> path.getFileName().toString().startsWith("classes-"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isArchive(Path path) {
        return path.toString().contains("classes-");
    }
}
