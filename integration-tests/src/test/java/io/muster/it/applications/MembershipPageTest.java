package io.muster.it.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.it.Script;
import io.muster.it.compat.Javac;
import io.muster.members.MembershipChange;
import io.muster.testkit.cluster.MusterTest;
import io.muster.testkit.cluster.TestCluster;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.function.Try;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs the program of docs/membership.md, and checks what that page says of the events. */
@Tag("applications-4")
@Timeout(180)
class MembershipPageTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String IMPORTS =
            "import module java.base; import io.muster.Muster; import io.muster.members.*;\n";

    @TempDir
    Path dir;

    @MusterTest(nodes = 3)
    void anInvalidationReachesEveryNode(TestCluster cluster) throws Exception {
        cluster.joinAll();
        String program = Script.found("(?s)```java cache\n(.*?)```", Files.readString(Path.of("../docs/membership.md")))
                .getFirst();
        Path source = Files.writeString(dir.resolve("SharedCache.java"), IMPORTS + program);
        List<AutoCloseable> caches = new ArrayList<>();
        try (URLClassLoader loader = Javac.compile(source, System.getProperty("java.class.path"), dir)) {
            Class<?> type = loader.loadClass("SharedCache");
            for (int id = 1; id <= 3; id++) {
                var constructor = type.getDeclaredConstructor(Muster.class);
                constructor.setAccessible(true);
                caches.add((AutoCloseable) constructor.newInstance(cluster.member(id)));
            }
            List<Map<String, String>> entries =
                    caches.stream().map(MembershipPageTest::entries).toList();

            // A change of the members clears the other key too, and the attempt is repeated.
            await().atMost(SOON).untilAsserted(() -> {
                entries.forEach(each -> each.putAll(Map.of("price", "7", "name", "tea")));
                ReflectionSupport.invokeMethod(
                        type.getDeclaredMethod("invalidate", String.class), caches.getFirst(), "price");
                Thread.sleep(100);
                assertThat(entries).containsOnly(Map.of("name", "tea"));
            });
        } finally {
            for (AutoCloseable cache : caches) {
                cache.close();
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static Map<String, String> entries(Object cache) {
        return (Map<String, String>) Try.call(() -> cache.getClass().getDeclaredField("entries"))
                .andThen(field -> ReflectionSupport.tryToReadFieldValue(field, cache))
                .getOrThrow(IllegalStateException::new);
    }

    private static List<String> events(List<MembershipChange> changes) {
        return changes.stream()
                .flatMap(change -> change.events().stream())
                .map(event -> event.kind() + " " + event.member().nodeId())
                .toList();
    }

    @MusterTest(nodes = 3)
    void aSlowListenerSeesARestartAndACrash(TestCluster cluster) throws Exception {
        cluster.joinAll();
        assertThat(cluster.member(1).awaitBrokers(3, SOON)).isTrue();
        await().atMost(SOON).until(() -> !cluster.member(1).membership().isStale());
        List<MembershipChange> changes = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> goesOn = new CompletableFuture<>();
        cluster.member(1).membership().watch(change -> {
            changes.add(change);
            goesOn.join();
        });
        await().atMost(SOON).until(() -> !changes.isEmpty());

        cluster.stop(2);
        cluster.restart(2);
        assertThat(cluster.member(1).awaitBrokers(3, SOON)).isTrue();
        await().atMost(SOON)
                .until(() -> cluster.member(1).membership().members().stream()
                        .anyMatch(member -> member.nodeId() == 2
                                && !changes.getFirst().members().contains(member)));
        goesOn.complete(true);
        await().atMost(SOON).until(() -> events(changes).size() == 5);
        cluster.kill(3);

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(events(changes))
                        .containsExactly("JOINED 1", "JOINED 2", "JOINED 3", "LEFT 2", "JOINED 2", "LOST 3"));
        cluster.kill(2);
        await().atMost(SOON).until(() -> changes.getLast().isStale());
    }
}
