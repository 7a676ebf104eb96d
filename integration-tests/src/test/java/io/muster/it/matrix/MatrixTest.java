package io.muster.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.client.ResourceSpec;
import io.muster.testkit.FakeOwnership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** One test for each cell. {@code -Dmatrix.events=JOIN,DRAIN} selects events. */
class MatrixTest {
    @TestFactory
    @Tag("applications-1")
    Stream<DynamicContainer> cells(@TempDir Path dir) {
        return columns(event -> event != Event.RESTART_RUN, dir);
    }

    /** It takes minutes, for which the other suite has no room. */
    @TestFactory
    @Tag("applications-2")
    Stream<DynamicContainer> cellsOfRestartRun(@TempDir Path dir) {
        return columns(event -> event == Event.RESTART_RUN, dir);
    }

    private static Stream<DynamicContainer> columns(Predicate<Event> isInSuite, Path dir) {
        String selected = System.getProperty("matrix.events");
        return (selected == null
                        ? Stream.of(Event.values())
                        : Stream.of(selected.split(",")).map(Event::valueOf))
                .filter(isInSuite)
                .map(event ->
                        DynamicContainer.dynamicContainer(event.name(), cellsOf(event, dir.resolve(event.name()))));
    }

    private static Stream<DynamicTest> cellsOf(Event event, Path dir) {
        try {
            List<Application> applications = Applications.of(event, dir);
            List<String> problems = event.needsOwnJvm() ? inColdJvm(event, dir) : Trial.run(event, dir, applications);
            return Stream.concat(Stream.of(Trial.ALL), applications.stream().map(application -> application.name))
                    .map(name -> DynamicTest.dynamicTest(
                            name,
                            () -> assertThat(problems)
                                    .as("%s", event)
                                    .filteredOn(problem -> problem.startsWith(name + ": "))
                                    .isEmpty()));
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<String> inColdJvm(Event event, Path dir) throws IOException, InterruptedException {
        Path problems = dir.resolve("problems");
        Path log = dir.resolve("log");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Trial.class.getName(),
                        event.name(),
                        dir.toString(),
                        problems.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as("%s", Files.readString(log))
                    .isTrue();
            return Files.readAllLines(problems);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    @Tag("applications-1")
    void findsAnElectionThatHasLeftItsOwner() {
        FakeOwnership owner = FakeOwnership.of("election", 0, 1);
        assertThat(Trial.takenElections(new Election(), Map.of(0, owner))).isEmpty();

        owner.handOver();

        assertThat(Trial.takenElections(new Election(), Map.of(0, owner))).hasSize(1);
    }

    @Test
    @Tag("applications-1")
    void theLedgerFindsAnOwnerThatActsAfterItsSuccessorHasBegun() throws Exception {
        Application application =
                Application.stateless("planted", ResourceSpec.of(1, 1), (node, ledger) -> ownership -> () -> {});
        Ownership stale = FakeOwnership.of("planted", 0, 1);
        application.ledger.led(stale);

        application.ledger.guarded(stale, () -> application.ledger.led(FakeOwnership.of("planted", 0, 2)));

        assertThat(application.ledger.harms(Measure.OVERLAPS)).hasSize(1);
        assertThat(application.lostWrites()).isOne();
    }

    @Test
    @Tag("applications-1")
    void theLedgerFindsASecondOwnershipInTheSameEpoch() throws Exception {
        Ledger ledger = new Ledger();
        Ownership first = FakeOwnership.of("planted", 0, 1);
        ledger.led(first);

        ledger.guarded(first, () -> ledger.led(FakeOwnership.of("planted", 0, 1)));

        assertThat(ledger.harms(Measure.OVERLAPS)).hasSize(1);
    }
}
