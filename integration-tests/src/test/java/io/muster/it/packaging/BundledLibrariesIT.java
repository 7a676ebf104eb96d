package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.EmbeddedJar;
import io.muster.it.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The libraries that Muster relocates are shipped once, and are invisible to an application. */
@Tag("gate")
class BundledLibrariesIT {
    private static final String SHADED = "io/muster/shaded/";
    private static final String APPLICATION = """
            package app;

            import io.muster.Muster;
            import io.muster.agent.Ownership;
            import io.muster.agent.Workload;
            import io.muster.client.ResourceSpec;
            import java.time.Duration;
            import java.util.concurrent.CountDownLatch;

            public class Main implements Workload {
                final CountDownLatch led = new CountDownLatch(1);

                public void lead(Ownership ownership) { led.countDown(); }

                public void release(Ownership ownership, Duration timeLeft) {}

                public static void main(String[] args) throws Exception {
                    Main main = new Main();
                    try (Muster muster = Muster.dev(main)) {
                        muster.admin().ensureResource("orders", ResourceSpec.of(1, 1)).toCompletableFuture().join();
                        main.led.await();
                    }
                }
            }
            """;

    @TempDir
    Path dir;

    @Test
    void theDistributionHasNoJarThatAnotherOneContains() throws IOException {
        List<Path> jars = Distribution.libraryFiles(".jar");
        List<String> all = new ArrayList<>();
        for (Path jar : jars) {
            all.addAll(entries(jar));
        }
        Set<String> relocated = all.stream()
                .filter(name -> name.startsWith(SHADED))
                .map(name -> name.substring(SHADED.length()))
                .collect(Collectors.toSet());

        assertThat(relocated).isNotEmpty();
        assertThat(jars).allSatisfy(jar -> assertThat(entries(jar)).noneMatch(relocated::contains));
    }

    @Test
    void theEmbeddedJarHasNothingUnderTheNameOfAnotherLibrary() throws IOException {
        Pattern own = Pattern.compile(
                "(META-INF/versions/\\d+/)?io/muster/.*|muster/.*\\.proto"
                        + "|META-INF/(services/io\\.muster\\..*|native/(lib)?io_muster_.*|licenses?/.*|LICENSE|NOTICE|MANIFEST.MF)");

        assertThat(entries(EmbeddedJar.file()))
                .contains(SHADED + "org/apache/ratis/server/RaftServer.class")
                .filteredOn(own.asMatchPredicate().negate())
                .isEmpty();
    }

    @Test
    void aModularApplicationRunsOnTheDocumentedJdkModules() throws Exception {
        String page = Files.readString(Path.of("../docs/embedding.md"));
        String jdkModules = Script.found("jlink --add-modules ([\\w.,]+)", page).get(0);
        String descriptor = Script.found("(module app \\{.*?})", page).get(0);
        Path classes = dir.resolve("classes");
        assertThat(ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "--module-path=" + EmbeddedJar.path(),
                                "-d",
                                classes.toString(),
                                Files.writeString(dir.resolve("module-info.java"), descriptor)
                                        .toString(),
                                Files.writeString(dir.resolve("Main.java"), APPLICATION)
                                        .toString()))
                .isZero();

        Path output = dir.resolve("output");
        Process process = new ProcessBuilder(EmbeddedJar.java(
                        "--limit-modules=app," + jdkModules,
                        "--module-path=" + classes + ":" + EmbeddedJar.path(),
                        "--module=app/app.Main"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean isDone = process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0;
            assertThat(isDone).as(Files.readString(output)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .toList();
        }
    }
}
