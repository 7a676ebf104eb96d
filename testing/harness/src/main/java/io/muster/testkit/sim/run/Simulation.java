package io.muster.testkit.sim.run;

import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.record.LogCodec;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.OperatorCommand;
import io.muster.testkit.sim.rounds.Rounds;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.rounds.SimulationFailed;
import io.muster.testkit.sim.work.SimFeature;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of Muster's own simulation: the rounds of a rehearsal, with the generated application, the oracles that watch it, and a
 * trial after most rounds. It ends with faults that nobody repairs. It keeps only the election's candidates and oracle, which
 * outlive the restarts of simulated nodes. Throws {@link SimulationFailed} if an invariant is violated. Not thread-safe.
 */
public final class Simulation extends Rounds {
    /** Balancing has ended if nothing is written for this long. */
    private static final long BALANCED_SECONDS = 3;

    private final Candidates candidates = new Candidates(cluster);
    private final ElectionOracle elections = new ElectionOracle(cluster);

    /** Without planted bugs. */
    public static Simulation of(long seed, @Nullable Consumer<String> trace) {
        return new Simulation(seed, PlantedBugs.NONE, trace);
    }

    public Simulation(long seed, PlantedBugs bugs) {
        this(seed, bugs, null);
    }

    /** @param trace receives a description of everything that happens; may be null */
    public Simulation(long seed, PlantedBugs bugs, @Nullable Consumer<String> trace) {
        this(seed, bugs, null, trace);
    }

    /**
     * @param setup a given application; null for the generated one
     * @param trace receives a description of everything that happens; may be null
     */
    public Simulation(long seed, PlantedBugs bugs, @Nullable SimSetup setup, @Nullable Consumer<String> trace) {
        this(setup == null ? SimPlan.of(seed) : SimPlan.of(seed, Mix.REHEARSAL), bugs, setup, trace);
    }

    Simulation(SimPlan plan, PlantedBugs bugs, @Nullable SimSetup setup, @Nullable Consumer<String> trace) {
        super(plan, bugs, setup, trace);
    }

    @Override
    protected void createGeneratedWork() {
        cluster.trace(() -> "enabled: " + plan.mix());
        new TruthOracle(cluster).start();
        operator.resources().create("base", 8 + random.nextInt(24), 2, false);
        operator.resources().create("single", 4 + random.nextInt(8), 1, false);
        if (cluster.features().has(SimFeature.DURABLE)) {
            operator.resources()
                    .create(new SimSetup.Work(
                            "data", 4 + random.nextInt(6), 2, StateKind.STATE_DURABLE, OwnershipMode.LEASED));
        }
        operator.resources().ensureReplicated(cluster.invariants().image());
        operator.resources().ensureJobs(cluster.invariants().image());
    }

    @Override
    protected void faultsStarted() {
        candidates.start();
    }

    @Override
    protected void faultsHealed() {
        candidates.stop();
    }

    @Override
    protected void awaitSettled(long deadlineNs) {
        elections.awaitSettled(deadlineNs);
    }

    @Override
    protected void runTrial() {
        if (random.nextInt(3) == 0) {
            loseTwo();
        } else {
            contain();
        }
    }

    @Override
    protected void afterLastRound(BooleanSupplier goOn) {
        if (!plan.mix().incidents().isEmpty() && goOn.getAsBoolean()) {
            leaveUnattended();
        }
    }

    /** Invariants 26 and 23. */
    private void leaveUnattended() {
        awaitReverts();
        repair(cluster.liveBrokers(), "before the incidents");
        // Moves that earlier failures have postponed would count as a cost of the incidents.
        while (!cluster.recentFailures().leads().isEmpty() && isBalanceDeferred()) {
            cluster.runFor(SECOND);
        }
        quiet(BALANCED_SECONDS);
        if (cluster.features().has(SimFeature.SLOW_CALLS)) {
            operator.runbook().mayRestartBrokers(false);
            new HarmTrial(cluster, operator, random).run();
            operator.runbook().mayRestartBrokers(true);
            converge("after slow work");
            repair(cluster.liveBrokers(), "after slow work");
            quiet(BALANCED_SECONDS);
        }
        new HealingTrial(cluster, nemesis, operator, random).run(plan.mix().incidents());
    }

    private void awaitReverts() {
        while (operator.isReverting()) {
            cluster.runFor(SECOND);
        }
    }

    /** Invariants 18 and 19. */
    private void contain() {
        awaitReverts();
        ContainmentTrials trials = new ContainmentTrials(cluster, nemesis, random);
        operator.runbook().mayRestartBrokers(false);
        if (cluster.invariants().image().formatLevel() < LogCodec.NEWEST_LEVEL
                && plan.mix().has(OperatorCommand.FINALIZE_LEVEL)) {
            trials.finalizeLevel(operator.orders());
        } else if (random.nextBoolean()) {
            trials.controlPlaneFault();
        } else if (random.nextBoolean()) {
            trials.bystanders();
        } else {
            trials.overload();
        }
        operator.runbook().mayRestartBrokers(true);
        converge("after a single fault");
    }

    /** Invariant 17: two brokers stay dead. The partitions that have lost every copy must not delay the repair of the others. */
    private void loseTwo() {
        TreeSet<Integer> live = cluster.liveBrokers();
        List<Integer> victims = live.descendingSet().stream().limit(2).toList();
        long lostVoters = victims.stream().filter(plan.shape()::isVoter).count();
        if (live.size() < 4 || 2 * lostVoters >= plan.shape().voters()) {
            return;
        }
        awaitReverts();
        operator.replaceAfter(1000, 2);
        cluster.runFor(SECOND);
        for (int victim : victims) {
            cluster.kill(victim);
            nemesis.count(FaultKind.KILL);
            live.remove(victim);
        }
        cluster.runFor(10 * SECOND);
        repair(live, "after brokers " + victims + " died");
        operator.resetSettings();
        converge("after two brokers came back");
    }
}
