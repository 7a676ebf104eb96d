package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.config.ports.PortBlock;
import io.muster.it.Distribution;
import io.muster.it.Script;
import io.muster.it.compat.Javac;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's program with the README's commands, on other ports, and reads its log as a new user does. */
@Timeout(400)
@Tag("operations-2")
class ReadmeClusterIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final long GAP_S = Long.getLong("muster.readme.gap.seconds", 30);
    private static final int PARTITIONS = 12;
    private static final int SIGTERM_CODE = 128 + 15;
    private static final Pattern PORT = Pattern.compile("(?<=:)([78])0(\\d\\d)");

    /** An application's configuration that knows nothing of Muster or Ratis. */
    private static final String LOGBACK = """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%level %logger - %msg%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="out"/></root>
            </configuration>
            """;

    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    private final List<Node> nodes = new ArrayList<>();
    private String classPath = Distribution.home().resolve("lib") + "/*";

    @BeforeEach
    void writeProgram() throws IOException {
        Files.writeString(dir.resolve("Orders.java"), block("```java first-example\n"));
        Files.writeString(dir.resolve("logback.xml"), LOGBACK);
    }

    @AfterEach
    void kill() throws Exception {
        for (Node node : nodes) {
            node.process().destroyForcibly().waitFor();
            System.out.println(node.output() + "\n" + Files.readString(node.output()));
        }
    }

    @Test
    void oneNodeLeadsAndReleasesAllPartitions() throws Exception {
        Node node = start(block("```sh one-node\n").strip());
        awaitAllLed(List.of(node));
        assertQuietStart(node, 13);
        assertThat(node.lines()).noneMatch(line -> line.startsWith("WARN"));

        stopCleanly(node);
        assertThat(node.led()).isEmpty();
    }

    @Test
    void theCommandsLeadToThreeNodesTheirPageAndTheirHealth() throws Exception {
        Path target = Files.createDirectories(dir.resolve("checkout/cli/target"));
        Files.createSymbolicLink(target.resolve(Distribution.home().getFileName()), Distribution.home());
        String readme = Files.readString(Path.of("../README.md"));
        String page = Script.found("<(http://127.*?)>", readme).get(0);
        String stop = Script.found("`(kill %.*?)`", readme).get(0);

        String printed = Script.run(
                dir.resolve("checkout"),
                onFreePorts("trap 'kill -9 $(jobs -p); tail -n 30 node?.log' EXIT\n"
                        + "pause() { sleep 0.2; test $SECONDS -lt 120 || exit 1; }\n"
                        + "export JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 PATH=${PATH#*:}\n"
                        + block("```sh class-path\n")
                        + "cp ../Orders.java .\n"
                        + block("```sh three-nodes\n")
                        + "until muster health --bootstrap 127.0.0.1:7001 | grep '12 partitions;'; do pause; done\n"
                        + "until curl -sSf --noproxy '*' -H 'Accept: text/html' " + page
                        + " | grep -o '\"options\":\"[^\"]*'; do pause; done\n"
                        + "set +e\n"
                        + block("```sh kill-one\n")
                        + """
                        until test $(grep -h ^leading node[12].log | cut -d ' ' -f 2 | sort -u | wc -l) = 12; do pause; done
                        muster health --bootstrap 127.0.0.1:7011
                        sed -i.old 's/of(12/of(24/' Orders.java
                        java Orders.java trio 3 $voters >node3.log 2>&1 &
                        until grep ERROR node3.log; do pause; done
                        """ + stop));

        assertThat(printed)
                .contains(
                        "3 of 3 brokers up; 12 partitions; cluster trio",
                        onFreePorts("\"options\":\"--bootstrap 127.0.0.1:7001"),
                        onFreePorts("controller.quorum.voters, try 127.0.0.1:7001"),
                        "2 of 3 voters up; tolerates 0 more failures; 2 of 3 brokers up",
                        "partitions 12, not 24")
                .doesNotContain("DEBUG", "SLF4J");
    }

    @Test
    void threeNodesStartFarApartAndSurviveAKill() throws Exception {
        String commands = block("```sh three-nodes\n");
        String voters = Script.found("voters=(.*)", commands).get(0);
        for (String command : Script.found("(java .*) >", commands.replace("$voters", voters))) {
            if (!nodes.isEmpty()) {
                assertThat(nodes.get(0).process().waitFor(GAP_S, TimeUnit.SECONDS))
                        .as("the first node has exited")
                        .isFalse();
            }
            start(command);
        }
        assertThat(nodes).hasSize(3);
        await().atMost(SOON).untilAsserted(() -> {
            for (Node node : nodes) {
                assertThat(node.led()).hasSize(PARTITIONS / 3);
            }
        });
        for (Node node : nodes) {
            assertQuietStart(node, 20);
        }

        nodes.get(0).process().destroyForcibly().waitFor();
        awaitAllLed(nodes.subList(1, 3));

        stopCleanly(nodes.get(1));
        stopCleanly(nodes.get(2));
    }

    @Test
    void theRecipeForAnAotCacheWorks() throws Exception {
        Path classes = Files.createDirectory(dir.resolve("classes"));
        Javac.compile(dir.resolve("Orders.java"), System.getProperty("java.class.path"), classes)
                .close();
        String jar = dir.resolve("orders.jar").toString();
        ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "--create", "--file", jar, "-C", classes.toString(), ".");
        classPath = jar + File.pathSeparator + classPath;
        List<String> recipe =
                block("docs/embedding.md", "```sh aot-cache\n").lines().toList();

        Node training = start(recipe.get(0));
        awaitAllLed(List.of(training));
        stopCleanly(training);
        Node node = start(recipe.get(1).replace("java ", "java -Xlog:class+load:file=loaded.txt "));
        awaitAllLed(List.of(node));
        stopCleanly(node);

        List<String> loaded = Files.readAllLines(dir.resolve("loaded.txt"));
        assertThat(loaded.stream().filter(line -> line.contains("source: shared objects file")))
                .hasSizeGreaterThan(loaded.size() * 8 / 10);
    }

    private static void awaitAllLed(List<Node> running) {
        await().atMost(SOON).untilAsserted(() -> {
            List<String> led = new ArrayList<>();
            for (Node node : running) {
                led.addAll(node.led());
            }
            assertThat(led).hasSize(PARTITIONS).doesNotHaveDuplicates();
        });
    }

    private static void assertQuietStart(Node node, int linesMax) throws IOException {
        assertThat(node.lines().stream().takeWhile(line -> !line.startsWith("leading ")))
                .hasSizeLessThanOrEqualTo(linesMax);
    }

    private static void stopCleanly(Node node) throws Exception {
        node.process().destroy();
        assertThat(node.process().waitFor()).isEqualTo(SIGTERM_CODE);
        assertThat(node.lines())
                .anyMatch(line -> line.endsWith("has stopped"))
                .noneMatch(line -> line.matches("(ERROR|SEVERE|\tat ).*"));
    }

    private Node start(String command) throws IOException {
        List<String> words = new ArrayList<>(List.of(onFreePorts(command).split(" ")));
        words.set(
                0, Path.of(System.getProperty("java.home"), "bin", words.get(0)).toString());
        words.addAll(1, List.of("-XX:TieredStopAtLevel=1", "-Dlogback.configurationFile=logback.xml"));
        Path output = dir.resolve("terminal-" + (nodes.size() + 1));
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("CLASSPATH", classPath);
        Node node = new Node(builder.start(), output);
        nodes.add(node);
        return node;
    }

    /** Moves 70NN and 80NN into this test's ports, and keeps the distance between a listener and its Raft port. */
    private String onFreePorts(String commands) {
        return PORT.matcher(commands)
                .replaceAll(port -> Integer.toString(ports.port(
                        Integer.parseInt(port.group(2)) + (port.group(1).equals("8") ? 4 : 0))));
    }

    private static String block(String fence) throws IOException {
        return block("README.md", fence);
    }

    private static String block(String page, String fence) throws IOException {
        return Script.found("(?s)" + fence + "(.*?)```", Files.readString(Path.of("..", page)))
                .get(0);
    }

    private record Node(Process process, Path output) {
        List<String> lines() throws IOException {
            return Files.readAllLines(output);
        }

        /** The partitions that it leads now, by its own account. */
        Set<String> led() throws IOException {
            Set<String> led = new HashSet<>();
            for (String line : lines()) {
                if (line.startsWith("leading ")) {
                    led.add(line.split(" ", -1)[1]);
                } else if (line.startsWith("released ")) {
                    led.remove(line.split(" ", -1)[1]);
                }
            }
            return led;
        }
    }
}
