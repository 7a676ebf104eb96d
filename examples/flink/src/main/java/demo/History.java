package demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The faults, and the job's restores and checkpoints, as the processes log them. Thread-safe. */
final class History {
    private static final Pattern RESTORED = Pattern.compile("The sum starts from checkpoint (\\d+)");
    private static final Pattern SAFE = Pattern.compile("The sum is safe in checkpoint (\\d+)");
    private static final Pattern FINALIZED =
            Pattern.compile("Completed checkpoint (\\d+) .* finalizationTime=(\\d+) ms");

    /**
     * @param checkpoint 0 if the job started without one
     * @param delay since the fault
     */
    record Restore(long checkpoint, Duration delay) {}

    /** The time from the start or a fault until the next fault. */
    private record Phase(String event, long startNs, List<Restore> restores) {}

    private final List<Phase> phases = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final List<Long> finalizationMs = new ArrayList<>();
    private long newestSafe;
    private int checkpointsSinceRestore;
    private long newestFinalized;
    private int leader;

    History() {
        begin("the start");
    }

    /** Call it just before a fault. */
    synchronized void begin(String event) {
        phases.add(new Phase(event, System.nanoTime(), new ArrayList<>()));
    }

    /** One process logs both restores and checkpoints, so their order is certain. */
    synchronized void readTaskManager(String line) {
        Matcher restored = RESTORED.matcher(line);
        Matcher safe = SAFE.matcher(line);
        if (restored.find()) {
            long id = Long.parseLong(restored.group(1));
            if (id < newestSafe) {
                problems.add("After " + phase().event() + ", the job restored checkpoint " + id + " although "
                        + newestSafe + " was complete.");
            }
            phase().restores().add(new Restore(id, Duration.ofNanos(System.nanoTime() - phase().startNs())));
            checkpointsSinceRestore = 0;
        } else if (safe.find()) {
            long id = Long.parseLong(safe.group(1));
            if (id <= newestSafe) {
                problems.add("After " + phase().event() + ", checkpoint " + id + " followed " + newestSafe + ".");
            }
            newestSafe = Math.max(newestSafe, id);
            checkpointsSinceRestore++;
        }
    }

    synchronized void readJobManager(int id, String line) {
        Matcher finalized = FINALIZED.matcher(line);
        if (finalized.find() && Long.parseLong(finalized.group(1)) > newestFinalized) {
            newestFinalized = Long.parseLong(finalized.group(1));
            finalizationMs.add(Long.parseLong(finalized.group(2)));
            leader = id;
        }
    }

    /** The job manager that completed the newest checkpoint. */
    synchronized int leader() {
        return leader;
    }

    /** The newest checkpoint that the job knows to be complete. */
    synchronized long newestCheckpoint() {
        return newestSafe;
    }

    /** True if the job has restored since the last fault, and has completed a checkpoint since. */
    synchronized boolean hasRecovered() {
        return !phase().restores().isEmpty() && checkpointsSinceRestore > 0;
    }

    /** The first restore since the last fault. */
    synchronized Restore restore() {
        return phase().restores().get(0);
    }

    /** Flink's own measure for each checkpoint: from its last acknowledgement until it is stored and its predecessor is removed. */
    synchronized List<Long> finalizationMs() {
        return List.copyOf(finalizationMs);
    }

    /** Empty if the job restored once for each fault, never from an older checkpoint, and the ids of its checkpoints ascended. */
    synchronized List<String> problems() {
        List<String> all = new ArrayList<>(problems);
        for (Phase phase : phases) {
            if (phase.restores().size() != 1) {
                all.add("After " + phase.event() + ", the job started "
                        + phase.restores().size() + " times.");
            }
        }
        return all;
    }

    private Phase phase() {
        return phases.getLast();
    }
}
