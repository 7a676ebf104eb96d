package io.muster.testkit.sim.rounds;

import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.work.DataEvent;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The summary of many runs.
 *
 * @param seeds completed runs
 * @param simulatedHours simulated time of all runs
 * @param realSeconds how long it took
 * @param batches batches committed
 * @param checks checks by number of the invariant
 * @param exemptions how often each one has applied
 * @param faults faults by kind
 * @param data what happened to the data of durable partitions
 * @param failures runs that failed, by seed
 * @param pairs what has occurred together in the runs that passed
 */
public record SimulationSummary(
        long seeds,
        double simulatedHours,
        double realSeconds,
        long batches,
        Map<Integer, Long> checks,
        Map<Exemption, Long> exemptions,
        Map<FaultKind, Long> faults,
        Map<DataEvent, Long> data,
        List<SimulationFailed> failures,
        PairCoverage pairs) {
    private static final double HOUR_NS = 3600e9;

    public SimulationSummary {
        checks = Collections.unmodifiableMap(new TreeMap<>(checks));
        faults = Collections.unmodifiableMap(new TreeMap<>(faults));
        data = Collections.unmodifiableMap(new TreeMap<>(data));
        exemptions = Collections.unmodifiableMap(new TreeMap<>(exemptions));
        failures = List.copyOf(failures);
    }

    public long faultCount() {
        return faults.values().stream().mapToLong(n -> n).sum();
    }

    /** Prints a table. */
    public void print(PrintWriter out) {
        row(out, "seeds", seeds);
        out.printf(Locale.ROOT, "%-26s %,14.1f%n", "simulated hours", simulatedHours);
        out.printf(Locale.ROOT, "%-26s %,14.1f%n", "real seconds", realSeconds);
        row(out, "batches committed", batches);
        for (DataEvent event : DataEvent.values()) {
            row(out, event.label(), data.getOrDefault(event, 0L));
        }
        row(out, "checks", checks.values().stream().mapToLong(n -> n).sum());
        checks.forEach((number, n) -> row(out, "  of invariant " + number, n));
        row(out, "exemptions", exemptions.values().stream().mapToLong(n -> n).sum());
        for (Exemption exemption : Exemption.values()) {
            out.printf(
                    Locale.ROOT,
                    "  %-24s %,14d  docs/%s%n",
                    exemption.label(),
                    exemptions.getOrDefault(exemption, 0L),
                    exemption.promise());
        }
        row(out, "faults", faultCount());
        faults.forEach((kind, n) -> row(out, "  " + kind.label(), n));
        pairs.print(out);
        row(out, "failures", failures.size());
        for (SimulationFailed failure : failures) {
            out.println("  seed " + failure.seed() + ": " + failure.what());
            out.println("    replay: " + failure.replayCommand());
        }
    }

    static void row(PrintWriter out, String name, long value) {
        out.printf(Locale.ROOT, "%-26s %,14d%n", name, value);
    }

    /** Adds up runs. Thread-safe. */
    public static final class Adder {
        private final long startNs = System.nanoTime();
        private long seeds;
        private long simulatedNs;
        private long batches;
        private PairCoverage pairs = PairCoverage.NONE;
        private final Map<Integer, Long> checks = new TreeMap<>();
        private final Map<Exemption, Long> exemptions = new EnumMap<>(Exemption.class);
        private final Map<FaultKind, Long> faults = new EnumMap<>(FaultKind.class);
        private final Map<DataEvent, Long> data = new EnumMap<>(DataEvent.class);
        private final Map<Long, SimulationFailed> failures = new TreeMap<>();

        /** @param whole false if the run was ended early */
        synchronized void add(SimulationResult result, boolean whole) {
            seeds += whole ? 1 : 0;
            simulatedNs += result.simulatedNs();
            batches += result.offsets();
            pairs = pairs.with(result.occurred());
            result.checks().forEach((number, n) -> checks.merge(number, n, Long::sum));
            result.exemptions().forEach((exemption, n) -> exemptions.merge(exemption, n, Long::sum));
            result.faults().forEach((kind, n) -> faults.merge(kind, n, Long::sum));
            result.data().forEach((event, n) -> data.merge(event, n, Long::sum));
        }

        public synchronized void add(SimulationFailed failed) {
            seeds++;
            failures.put(failed.seed(), failed);
        }

        public synchronized SimulationSummary summary() {
            return new SimulationSummary(
                    seeds,
                    simulatedNs / HOUR_NS,
                    (System.nanoTime() - startNs) / 1e9,
                    batches,
                    checks,
                    exemptions,
                    faults,
                    data,
                    List.copyOf(failures.values()),
                    pairs);
        }
    }
}
