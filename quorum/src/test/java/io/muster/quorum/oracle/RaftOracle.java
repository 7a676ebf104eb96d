package io.muster.quorum.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.muster.quorum.oracle.Trace.Violation;
import io.muster.task.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Plays {@link Round}s with consecutive seeds on rewritten classes. Nothing but the counts outlives a round. Not thread-safe. */
final class RaftOracle implements AutoCloseable {
    private static final Path TRACES = Path.of("target", "oracle-reports");
    private static final int EVENTS_SHOWN = 120;
    private static final Duration ROUND_LIMIT = Round.PATIENCE.multipliedBy(4);

    /** A run on a slow machine goes on for up to so many times its planned time, until it has done enough. */
    private static final int OVERTIME = 6;

    /** @param report has the seed, the replay command and the end of the trace */
    record Failure(Violation violation, String report) {}

    private final Path directory;
    private final Weaver weaver;
    private final Tally tally = new Tally();

    RaftOracle(Path directory, List<Weaver.Rewrite> plants) {
        this.directory = directory;
        List<Weaver.Rewrite> rewrites = new ArrayList<>(plants);
        rewrites.add(new DelayPoints());
        rewrites.addAll(Probes.rewrites());
        this.weaver = new Weaver(rewrites);
    }

    /** Returns the first failure. Without one, it asserts that the run has done enough of everything. */
    Optional<Failure> run(long firstSeed, Duration planned) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        Duration elapsed = Duration.ZERO;
        for (long seed = firstSeed; !isOver(elapsed, planned); seed++) {
            Optional<Failure> failure = play(seed);
            elapsed = Duration.ofNanos(System.nanoTime() - startNs);
            System.out.printf("Raft oracle, %d s, seed %d: %s%n", elapsed.toSeconds(), seed, tally);
            if (failure.isPresent()) {
                return failure;
            }
        }
        assertThat(tally.lacking(planned.toSeconds()))
                .as("events that were too rare in %d s from seed %d: %s", elapsed.toSeconds(), firstSeed, tally)
                .isEmpty();
        return Optional.empty();
    }

    private boolean isOver(Duration elapsed, Duration planned) {
        return elapsed.compareTo(
                        tally.lacking(planned.toSeconds()).isEmpty() ? planned : planned.multipliedBy(OVERTIME))
                >= 0;
    }

    private Optional<Failure> play(long seed) throws IOException, InterruptedException {
        Path files = Files.createDirectory(directory.resolve("seed" + seed));
        var round = new Round(seed, files, tally);
        Thread thread = Threads.daemon("oracle-round", () -> Delays.runAs(Delays.Activity.ORACLE, round));
        thread.setUncaughtExceptionHandler((_, error) -> round.giveUp("The round ended with " + error));
        thread.start();
        if (!thread.join(ROUND_LIMIT)) {
            round.giveUp("A start or a close of a voter hangs.");
        }
        weaver.verify();
        Optional<Violation> violation = round.trace.violation();
        if (violation.isPresent()) {
            return Optional.of(new Failure(violation.get(), report(seed, violation.get(), round.trace)));
        }
        delete(files);
        return Optional.empty();
    }

    /** The snapshot thread of a closed voter may still be writing. */
    private static void delete(Path files) {
        boolean isDeleted = Poll.within(Round.PATIENCE, () -> {
            try {
                MoreFiles.deleteRecursively(files, RecursiveDeleteOption.ALLOW_INSECURE);
                return true;
            } catch (IOException e) {
                return Files.notExists(files);
            }
        });
        assertThat(isDeleted).as("%s was deleted", files).isTrue();
    }

    private static String report(long seed, Violation violation, Trace trace) throws IOException {
        List<String> events = trace.events();
        Path file = Files.createDirectories(TRACES).resolve("seed-" + seed + ".log");
        Files.write(
                file, Stream.concat(events.stream(), trace.details().stream()).toList());
        return """
                %s is violated with seed %d: %s
                A seed repeats the faults, but not the order of the threads. Replay it with:
                  mvn -B test -pl quorum -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest='RaftOracleTest#aLongRun*' -Dmuster.oracle.seed=%d
                The whole trace is in %s. Entries are term:index; "a > b" is a request of a, and "a < b" the reply of b. It ends with:
                %s""".formatted(
                        violation.rule(),
                        seed,
                        violation.description(),
                        seed,
                        file.toAbsolutePath(),
                        String.join("\n", events.subList(Math.max(0, events.size() - EVENTS_SHOWN), events.size())));
    }

    @Override
    public void close() {
        weaver.close();
    }
}
