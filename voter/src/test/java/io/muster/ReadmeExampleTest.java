package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.node.LocalCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the blocks of README.md and docs/embedding.md, except those of {@code ReadmeClusterIT}; {@link DocBlocksTest} checks that none is left out. */
@Timeout(180)
@Tag("gate")
class ReadmeExampleTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int SIGTERM_CODE = 128 + 15;

    /** The reader's own class. */
    private static final String STORE = """
            final class Store {
                interface Work { void run() throws Exception; }

                void open(int number, Work work) { System.out.println("open " + number); run(work); }

                private void run(Work work) {
                    try { work.run(); } catch (Exception e) { throw new IllegalStateException(e); }
                }

                String write(String text, long epoch) { return text + epoch; }

                void close(int number) { System.out.println("close " + number); }
            }
            """;

    @TempDir
    Path dir;

    private static String block(String fence) throws IOException {
        String pages = DocBlocksTest.pages();
        assertThat(pages).containsOnlyOnce(fence);
        int start = pages.indexOf(fence) + fence.length();
        return pages.substring(start, pages.indexOf("```", start));
    }

    private String compiled(String program) throws IOException {
        Matcher name = Pattern.compile("public final class (\\w+)").matcher(program);
        assertThat(name.find()).isTrue();
        Path source = Files.writeString(dir.resolve(name.group(1) + ".java"), program);
        Path store = Files.writeString(dir.resolve("Store.java"), STORE);
        int failed = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        dir.resolve("classes").toString(),
                        source.toString(),
                        store.toString());
        assertThat(failed).isZero();
        return name.group(1);
    }

    private Process start(String program, Path out, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + dir,
                "-cp",
                dir.resolve("classes") + File.pathSeparator + System.getProperty("java.class.path"),
                compiled(program)));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
    }

    /** DemoIT runs the first command. The second is the build itself. */
    @Test
    void ciRunsTheTestCommand() throws IOException {
        List<String> commands =
                block("```sh two-commands\n").replaceAll(" *#.*", "").lines().toList();
        assertThat(commands).containsExactly("bin/muster demo", "mvn -B verify");
        assertThat(Files.readAllLines(Path.of("../.ci/run")))
                .as("a line of .ci/run starts with '%s'", commands.get(1))
                .anyMatch(line -> (line + " ").startsWith(commands.get(1) + " "));
    }

    @Test
    void theDependencyIsTheOneThatAnExampleIsBuiltWith() throws IOException {
        String pom = Files.readString(Path.of("../examples/hello/pom.xml"));
        Matcher version = Pattern.compile("<muster.version>(.*?)<").matcher(pom);
        assertThat(version.find()).isTrue();
        assertThat(pom.replace("${muster.version}", version.group(1)))
                .containsIgnoringWhitespaces(block("```xml dependency\n"));
    }

    private static long printed(Path out, String prefix) throws IOException {
        return Files.readAllLines(out).stream()
                .filter(line -> line.startsWith(prefix))
                .distinct()
                .count();
    }

    @Test
    void handsItsWorkOverOnSigterm() throws Exception {
        Path out = dir.resolve("out");
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            cluster.start(1);
            Process program =
                    start(block("```java member\n"), out, cluster.config(2).toString());
            try {
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(printed(out, "open "))
                                .as(Files.readString(out))
                                .isEqualTo(6));
                await().atMost(SOON).until(() -> ledBy(cluster.image(1), 2) == 6);
                program.destroy();
                assertThat(program.waitFor(60, TimeUnit.SECONDS)).isTrue();
                assertThat(program.exitValue()).isEqualTo(SIGTERM_CODE);
                assertThat(Files.readString(out)).contains("open ", "close ");
                assertThat(ledBy(cluster.image(1), 2)).isZero();
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(
                                        cluster.image(1).broker(2).orElseThrow())
                                .satisfies(
                                        broker -> assertThat(broker.isFenced()).isTrue())
                                .satisfies(broker -> assertThat(broker.losses().count())
                                        .as("it left, it was not lost")
                                        .isZero()));
                assertThat(ledBy(cluster.image(1), 1)).isEqualTo(12);
            } finally {
                program.destroyForcibly().waitFor();
            }
        }
    }

    private static long ledBy(MetadataImage image, int broker) {
        Resource orders = image.resource("orders").orElseThrow();
        return IntStream.range(0, orders.partitions())
                .filter(p -> image.partition(orders.id(), p).orElseThrow().leader() == broker)
                .count();
    }
}
