package io.muster.it.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Candidacy;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.it.Script;
import io.muster.it.compat.Javac;
import io.muster.testkit.cluster.MusterTest;
import io.muster.testkit.cluster.TestCluster;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs the code of docs/from-curator.md and docs/elections.md. It is public because that code calls it from another class loader. */
@Tag("gate")
@Timeout(120)
public class ElectionPagesTest {
    private static final String PROGRAM = """
            import io.muster.*; import io.muster.agent.*; import io.muster.it.applications.ElectionPagesTest.*; import java.time.*;
            class Pages {
                static Candidacy latch(Muster muster, Cleanup cleanup) { %s return latch; }
                static long compacted;
                static void compact(long epoch) { compacted = epoch; Thread.currentThread().interrupt(); }
                static long compactor(Muster muster) { try { %s } catch (InterruptedException stopped) {} return compacted; }
            }
            """;

    @TempDir
    Path dir;

    private final List<String> calls = new CopyOnWriteArrayList<>();

    /** The application's work on the page. */
    public record Cleanup(int node, List<String> calls) {
        public void start(Ownership ownership) {
            calls.add(node + " starts " + ownership.partition());
        }

        public void stop() {
            calls.add(node + " stops");
        }
    }

    private static String block(String page, String name) throws IOException {
        List<String> blocks =
                Script.found("(?s)```java " + name + "\n(.*?)```", Files.readString(Path.of("../docs", page)));
        assertThat(blocks).as("the block %s of %s", name, page).hasSize(1);
        return blocks.get(0);
    }

    private URLClassLoader compile() throws IOException {
        String source = PROGRAM.formatted(block("from-curator.md", "muster-latch"), block("elections.md", "election"));
        return Javac.compile(
                Files.writeString(dir.resolve("Pages.java"), source), System.getProperty("java.class.path"), dir);
    }

    private Candidacy latch(Class<?> pages, Muster member) throws NoSuchMethodException {
        return (Candidacy) Objects.requireNonNull(ReflectionSupport.invokeMethod(
                pages.getDeclaredMethod("latch", Muster.class, Cleanup.class),
                null,
                member,
                new Cleanup(member.nodeId(), calls)));
    }

    @MusterTest(nodes = 2)
    void theReplacementOfTheLatchRunsOnOneNodeAndHandsOverWhenItIsClosed(TestCluster cluster) throws Exception {
        cluster.joinAll();
        try (URLClassLoader loader = compile()) {
            Candidacy first = latch(loader.loadClass("Pages"), cluster.member(2));
            assertThat(cluster.leaderOf("cleanup", 0)).isEqualTo(2);
            Candidacy second = latch(loader.loadClass("Pages"), cluster.member(1));
            assertThat(second.awaitOwner(Duration.ofSeconds(30)).orElseThrow().nodeId())
                    .isEqualTo(2);

            first.close();

            assertThat(cluster.leaderOf("cleanup", 0)).isEqualTo(1);
            assertThat(calls).containsExactly("2 starts cleanup/0", "2 stops", "1 starts cleanup/0");
        }
    }

    @MusterTest(nodes = 2)
    void theCompactorWorksAndThenLeavesTheNameToAnother(TestCluster cluster) throws Exception {
        cluster.joinAll();
        try (URLClassLoader loader = compile()) {
            Method compactor = loader.loadClass("Pages").getDeclaredMethod("compactor", Muster.class);

            long first =
                    (Long) Objects.requireNonNull(ReflectionSupport.invokeMethod(compactor, null, cluster.member(1)));
            long second =
                    (Long) Objects.requireNonNull(ReflectionSupport.invokeMethod(compactor, null, cluster.member(2)));

            assertThat(first).isPositive().isLessThan(second);
        }
    }

    /** The shard "examples-9" runs that file against ZooKeeper. */
    @Test
    void theCodeOfTheCutOverIsThatOfItsTest() throws IOException {
        String test = Files.readString(Path.of("../examples/camel/src/test/java/service/CutOverIT.java"));

        assertThat(test).containsIgnoringWhitespaces(block("cut-over.md", "both-locks"));
        assertThat(test).containsIgnoringWhitespaces(block("cut-over.md", "both-services"));
    }

    /** The suite "consumers" compiles that file, so the default build needs no Curator. */
    @Test
    void theCuratorCodeIsThatOfAConsumer() throws IOException {
        assertThat(Files.readString(Path.of("../testing/consumers/src/curator/src/consumer/Others.java")))
                .containsIgnoringWhitespaces(block("from-curator.md", "curator-latch"));
    }
}
