package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.compat.ProgramCluster.Event;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongBiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A program that is compiled against the last release behaves well on this build. The scenes mostly sleep, so they run side by side.
 * They assert calls and their order, not times.
 */
@Tag("upgrade-3")
class EarlierBehaviourTest {
    private static final ToLongBiFunction<String, Integer> QUICK = (step, partition) -> 0;

    @TempDir
    static Path dir;

    private interface Scene {
        void play(ProgramCluster cluster) throws Exception;
    }

    @Test
    void slowAndLongWorkIsNeitherRepeatedNorOverlapped() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        Map<String, Future<?>> outcomes = new LinkedHashMap<>();
        try (URLClassLoader slowWork = compile("SlowWork")) {
            Class<?> program = slowWork.loadClass("SlowWork");
            Map<String, Scene> scenes = new LinkedHashMap<>();
            scenes.put("slow prepare", EarlierBehaviourTest::aFailoverWaitsForASlowPrepare);
            scenes.put("slow lead", EarlierBehaviourTest::aSlowLeadIsCalledOnce);
            scenes.put("hung lead", EarlierBehaviourTest::aHungLeadHeals);
            scenes.put("uneven copies", EarlierBehaviourTest::aDrainBeginsALongCopyOnce);
            scenes.put("long jobs", EarlierBehaviourTest::aMoveWaitsForTheEndOfAJob);
            scenes.put("stop", EarlierBehaviourTest::aStopWaitsForTheEndOfAJob);
            scenes.put("restart", EarlierBehaviourTest::aRestartLeavesFewPartitionsUnserved);
            scenes.forEach((name, scene) -> outcomes.put(name, threads.submit(() -> play(program, scene))));
            outcomes.forEach(
                    (name, outcome) -> assertThat(outcome).as(name).succeedsWithin(Nodes.TIMEOUT.multipliedBy(4)));
        } finally {
            threads.shutdownNow();
        }
    }

    private static URLClassLoader compile(String program) throws Exception {
        return Javac.compile(
                Baseline.HOME.resolve("programs/" + program + ".java"),
                LoadedRelease.classPath(),
                Files.createTempDirectory(dir, "classes"));
    }

    private static boolean play(Class<?> program, Scene scene) throws Exception {
        try (ProgramCluster cluster = new ProgramCluster(dir, program, "shutdown.timeout.ms=40000")) {
            scene.play(cluster);
            return true;
        }
    }

    private static ToLongBiFunction<String, Integer> taking(String slowStep, long ms) {
        return (step, partition) -> step.equals(slowStep) ? ms : 0;
    }

    private static void create(ProgramCluster cluster, int partitions, String more) {
        cluster.ask("resources create work --partitions " + partitions + " --replicas " + more);
        cluster.until("all is served", () -> cluster.served() == partitions);
    }

    private static void aFailoverWaitsForASlowPrepare(ProgramCluster cluster) throws Exception {
        AtomicBoolean isSlow = new AtomicBoolean();
        for (int id = 2; id <= 4; id++) {
            cluster.start(id, (ToLongBiFunction<String, Integer>)
                    (step, partition) -> isSlow.get() && step.equals("prepare") ? 35_000 : 0);
        }
        create(cluster, 6, "1");
        isSlow.set(true);
        int from = cluster.journal().size();

        cluster.kill(2);

        cluster.until("all is served again", () -> cluster.served() == 6);
        assertThat(cluster.events("prepare", from))
                .extracting(Event::partition)
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    private static void aSlowLeadIsCalledOnce(ProgramCluster cluster) throws Exception {
        cluster.start(2, QUICK);
        create(cluster, 4, "1");
        int from = cluster.journal().size();

        cluster.start(3, taking("lead", 25_000));

        cluster.until("it has its share", () -> cluster.servedBy(3).size() == 2 && cluster.served() == 4);
        assertThat(cluster.events("lead", from)).extracting(Event::broker).containsExactly(3, 3);
    }

    private static void aHungLeadHeals(ProgramCluster cluster) throws Exception {
        cluster.start(2, QUICK);
        create(cluster, 4, "1");

        cluster.start(3, taking("lead", Long.MAX_VALUE));

        cluster.until("a lead hangs", () -> cluster.served() < 4);
        cluster.until("the other broker serves all", () -> cluster.servedBy(2).size() == 4);
    }

    private static void aDrainBeginsALongCopyOnce(ProgramCluster cluster) throws Exception {
        cluster.start(2, QUICK);
        create(cluster, 4, "1 --state durable --unclean-election on");
        cluster.ask("balance pause");
        for (int id = 3; id <= 6; id++) {
            cluster.start(id, (ToLongBiFunction<String, Integer>)
                    (step, partition) -> !step.equals("prepare") ? 0 : partition == 0 ? 45_000 : 1_000);
        }
        int from = cluster.journal().size();

        cluster.ask("brokers drain 2 --detach");

        cluster.until("it is drained", () -> cluster.servedBy(2).isEmpty() && cluster.served() == 4);
        assertThat(cluster.events("prepare", from)).extracting(Event::partition).containsExactlyInAnyOrder(0, 1, 2, 3);
    }

    private static void aMoveWaitsForTheEndOfAJob(ProgramCluster cluster) throws Exception {
        cluster.start(2, taking("job", 15_000));
        create(cluster, 4, "1");

        cluster.start(3, taking("job", 15_000));

        cluster.until("it has its share", () -> cluster.servedBy(3).size() == 2);
        assertThat(cluster.events("release", 0)).hasSize(2);
        assertNoJobRunsAt("release", cluster.journal());
    }

    private static void aStopWaitsForTheEndOfAJob(ProgramCluster cluster) throws Exception {
        cluster.start(2, taking("job", 12_000));
        create(cluster, 1, "1");
        cluster.until("a job runs", () -> !cluster.events("job", 0).isEmpty());
        cluster.start(3, taking("job", 12_000));

        cluster.stop(2);

        cluster.until("the successor serves", () -> cluster.servedBy(3).size() == 1);
        assertNoJobRunsAt("lead", cluster.journal());
    }

    private static void assertNoJobRunsAt(String what, List<Event> journal) {
        assertThat(journal).noneMatch(event -> event.what().equals("refused"));
        for (int at = 0; at < journal.size(); at++) {
            Event event = journal.get(at);
            List<String> earlier = new ArrayList<>();
            journal.subList(0, at).stream()
                    .filter(other -> other.partition() == event.partition())
                    .forEach(other -> earlier.add(other.what()));
            if (event.what().equals(what)) {
                assertThat(earlier.lastIndexOf("job"))
                        .as("%s after %s", event, earlier)
                        .isLessThanOrEqualTo(earlier.lastIndexOf("done"));
            }
        }
    }

    private static void aRestartLeavesFewPartitionsUnserved(ProgramCluster cluster) throws Exception {
        cluster.start(2, taking("lead", 200));
        cluster.start(3, taking("lead", 200));
        create(cluster, 600, "2");
        int from = cluster.journal().size();

        cluster.stop(2);
        cluster.start(2, taking("lead", 200));

        cluster.until("the leaders are back", () -> cluster.servedBy(2).size() == 300 && cluster.served() == 600);
        int unserved = 0;
        for (Event event : cluster.journal().stream().skip(from).toList()) {
            unserved += event.what().equals("release") ? 1 : event.what().equals("served") ? -1 : 0;
            assertThat(unserved).isLessThanOrEqualTo(100);
        }
    }
}
