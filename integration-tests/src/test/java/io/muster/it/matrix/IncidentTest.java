package io.muster.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.matrix.Experience.Reading;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Plays each {@link Incident}. The clusters mostly wait, so they run side by side. {@code -Dincidents=BUSY_JOIN,LATE_RUN} selects some. */
@Tag("applications-3")
class IncidentTest {
    private static final long ACTION_LIMIT_MS = 10_000;

    @TestFactory
    Stream<DynamicTest> incidents(@TempDir Path dir) {
        String selected = System.getProperty("incidents");
        Stream<Incident> incidents = selected == null
                ? Stream.of(Incident.values())
                : Stream.of(selected.split(",")).map(Incident::valueOf);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<DynamicTest> tests = new ArrayList<>();
        for (Incident incident :
                incidents.sorted(Comparator.comparing(Incident::demand)).toList()) {
            CompletableFuture<Boolean> started = new CompletableFuture<>();
            CompletableFuture<Experience> run = CompletableFuture.supplyAsync(
                    () -> incident.run(dir.resolve(incident.name()), () -> started.complete(true)), threads);
            // Clusters that start together would starve each other.
            CompletableFuture.anyOf(started, run).exceptionally(e -> false).join();
            tests.add(DynamicTest.dynamicTest(incident.name(), () -> check(incident, run.join())));
        }
        threads.shutdown();
        return tests.stream();
    }

    private static void check(Incident incident, Experience experience) {
        assertNone(experience, Measure.OVERLAPS);
        assertNone(experience, Measure.LOST_WRITES);
        Reading failure = ofEvent(experience, Measure.INCOMPLETE);
        if (incident == Incident.FAILED_RUN_RESTART) { // it cannot be told from a broken version
            assertThat(failure.example()).contains("rollout gate", "failing-job");
            return;
        }
        assertNone(experience, Measure.INCOMPLETE);
        if (incident.name().startsWith("LONG_WORK")) {
            assertNone(experience, Measure.INTERRUPTED_ACTIONS);
        }
        long tookMs = ofEvent(experience, Measure.DURATION).value();
        switch (incident) {
            case BUSY_JOIN ->
                assertThat(tookMs)
                        .as("less than the releases take one at a time")
                        .isLessThan(HandOvers.BUSY_PARTITIONS / 2 * HandOvers.SLOW_RELEASE_MS);
            case ENDLESS_JOB_CLOSE, ENDLESS_JOB_DRAIN ->
                assertThat(tookMs)
                        .as("release cancels the job before the action limit")
                        .isLessThan(ACTION_LIMIT_MS);
            case LATE_RUN, LATE_PREPARE, LATE_OUTAGE -> assertNone(experience, Measure.PROBE);
            default -> {}
        }
    }

    private static Reading ofEvent(Experience experience, Measure measure) {
        return experience.find(Experience.ALL, measure).orElseThrow();
    }

    private static void assertNone(Experience experience, Measure measure) {
        assertThat(experience.readings())
                .filteredOn(reading -> reading.measure() == measure)
                .isNotEmpty()
                .allMatch(reading -> reading.value() == 0);
    }
}
