package io.muster.cli.command.testing;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.muster.cli.command.Signals;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.cli.output.OutputOption;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.sim.rounds.PairCoverage;
import io.muster.testkit.sim.rounds.Simulate;
import io.muster.testkit.sim.rounds.SimulationFailed;
import io.muster.testkit.sim.rounds.SimulationSummary;
import io.muster.testkit.sim.run.Simulation;
import io.muster.testkit.sim.work.DataEvent;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code muster simulate}. */
@Command(
        description = {
            "Simulate whole clusters in virtual time, one for each seed, with crashes, pauses, network partitions, "
                    + "lost log tails, damaged disks, and clocks that drift and jump.",
            "The controller and the agents run their production code. Every step is checked against the invariants. "
                    + "A failure is printed with the command that reproduces it. Ctrl-C stops the run and prints the "
                    + "results so far."
        })
public final class SimulateCommand implements Callable<Integer> {
    private static final double MOST_HOURS = 10_000;
    private static final int MOST_THREADS = 256;
    private static final long PROGRESS_EVERY_NS = 2_000_000_000;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "The first seed; the others follow it, one by one. Default: ${DEFAULT-VALUE}.")
    private long seed;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            defaultValue = "20",
            description = "Number of seeds; each is a separate cluster. Default: ${DEFAULT-VALUE}.")
    private long seeds;

    @Option(
            names = "--hours",
            paramLabel = "H",
            defaultValue = "0.25",
            description = "Simulated hours for each seed: 0.5 is half an hour; 200 seeds of 1 hour are 200 simulated "
                    + "hours. Default: ${DEFAULT-VALUE}.")
    private double hours;

    @Option(
            names = "--threads",
            paramLabel = "T",
            description =
                    "Seeds that run in parallel; this does not affect the outcome of a seed. Default: one for each "
                            + "processor.")
    private int threads = Math.min(MOST_THREADS, Runtime.getRuntime().availableProcessors());

    @Option(names = "--trace", description = "Print every step of the simulation. Best with --seeds 1.")
    private boolean trace;

    @Mixin
    private OutputOption output = new OutputOption();

    private final AtomicBoolean interrupted = new AtomicBoolean();
    private final Set<Long> toldSeeds = new HashSet<>();
    private long toldNs = System.nanoTime();

    @Override
    public Integer call() {
        check(seeds >= 1, "--seeds must be at least 1");
        check(hours > 0 && hours <= MOST_HOURS, "--hours must be above 0 and at most 10000");
        check(threads >= 1 && threads <= MOST_THREADS, "--threads must be from 1 to " + MOST_THREADS);
        Signals.on("INT", () -> interrupted.set(true));
        PrintWriter out = spec.commandLine().getOut();
        Duration each = Duration.ofMillis(Math.max(1, Math.round(hours * 3_600_000)));
        SimulationSummary summary = new Simulate(seed, seeds, each, (int) Math.min(threads, seeds), Simulation::of)
                .run(() -> true, () -> !interrupted.get(), this::tell, trace ? tracer(out) : null);
        if (output.isJson()) {
            out.println(Json.of(toJson(summary)));
        } else {
            summary.print(out);
        }
        out.flush();
        if (!summary.failures().isEmpty()) {
            return ExitCodes.FAILED;
        }
        return interrupted.get() ? ExitCodes.INTERRUPTED : ExitCodes.OK;
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    private @Nullable Consumer<String> tracer(PrintWriter out) {
        PrintWriter to = output.isJson() ? spec.commandLine().getErr() : out;
        return to::println;
    }

    /** Prints each failure at once, so that no end of the process loses it, and progress at most every two seconds. */
    private synchronized void tell(SimulationSummary soFar) {
        PrintWriter err = spec.commandLine().getErr();
        for (SimulationFailed failed : soFar.failures()) {
            if (toldSeeds.add(failed.seed())) {
                err.println("seed " + failed.seed() + " failed: " + failed.what());
                err.flush();
            }
        }
        long nowNs = System.nanoTime();
        if (nowNs - toldNs >= PROGRESS_EVERY_NS) {
            toldNs = nowNs;
            err.printf(
                    "%d of %d seeds, %.1f simulated hours, %d faults, %d failures%n",
                    soFar.seeds(),
                    seeds,
                    soFar.simulatedHours(),
                    soFar.faultCount(),
                    soFar.failures().size());
            err.flush();
        }
    }

    private static JsonObject toJson(SimulationSummary summary) {
        JsonObject faults = new JsonObject();
        summary.faults()
                .forEach((kind, count) -> faults.addProperty(kind.label().replace(' ', '_'), count));
        JsonObject data = new JsonObject();
        for (DataEvent event : DataEvent.values()) {
            data.addProperty(event.label().replace(' ', '_'), summary.data().getOrDefault(event, 0L));
        }
        JsonObject checks = new JsonObject();
        summary.checks().forEach((number, count) -> checks.addProperty(String.valueOf(number), count));
        JsonArray failures = new JsonArray();
        for (SimulationFailed failed : summary.failures()) {
            JsonObject failure = new JsonObject();
            failure.addProperty("seed", failed.seed());
            failure.addProperty("what", failed.what());
            failure.addProperty("replay", failed.replayCommand());
            failures.add(failure);
        }
        JsonObject exemptions = new JsonObject();
        for (Exemption exemption : Exemption.values()) {
            exemptions.addProperty(
                    exemption.label().replace(' ', '_'), summary.exemptions().getOrDefault(exemption, 0L));
        }
        JsonObject json = new JsonObject();
        json.addProperty("seeds", summary.seeds());
        json.addProperty("simulatedHours", summary.simulatedHours());
        json.addProperty("seconds", summary.realSeconds());
        json.addProperty("batches", summary.batches());
        json.add("invariantChecks", checks);
        json.addProperty("faultCount", summary.faultCount());
        json.add("faults", faults);
        json.add("data", data);
        json.add("failures", failures);
        json.add("exemptions", exemptions);
        json.add("pairs", toJson(summary.pairs()));
        return json;
    }

    private static JsonObject toJson(PairCoverage pairs) {
        JsonArray neverMet = new JsonArray();
        pairs.neverMet().forEach(pair -> neverMet.add(toJson(pair)));
        JsonArray impossible = new JsonArray();
        pairs.impossible().forEach((pair, reason) -> {
            JsonObject entry = toJson(pair);
            entry.addProperty("reason", reason);
            impossible.add(entry);
        });
        JsonObject json = new JsonObject();
        json.addProperty("met", pairs.possible() - neverMet.size());
        json.add("neverMet", neverMet);
        json.add("impossible", impossible);
        return json;
    }

    private static JsonObject toJson(PairCoverage.Pair pair) {
        JsonObject json = new JsonObject();
        json.addProperty("first", pair.first());
        json.addProperty("second", pair.second());
        return json;
    }
}
