package io.muster.testkit.sim.rounds;

import io.muster.config.BrokerKeys;
import io.muster.config.ControllerKeys;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.Rollout;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Singleton;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.HandledWork;
import io.muster.testkit.invariant.ReplicaLimits;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.nemesis.Nemesis;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimSettings;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.work.SimApplication;
import io.muster.testkit.sim.work.SimData;
import io.muster.testkit.sim.world.DiskState;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run for one seed. The cluster forms, and then there are rounds of faults, repair and quiet, each with its own
 * checks. It keeps the simulated cluster and the sources of its faults and requests; all of that follows from the seed, and
 * outlives the restarts of simulated nodes. A subclass adds the trials of Muster itself.
 * Throws {@link SimulationFailed} if an invariant is violated. Not thread-safe.
 */
public class Rounds {
    protected static final long SECOND = 1_000_000_000;
    /** The cluster must converge within this time after the last fault (invariant 12). */
    private static final long CONVERGE_SECONDS = 60;
    /** A retry backoff can take all of that time. The work that waited for the retry then has this long. */
    private static final long AFTER_RETRY_SECONDS = 20;
    /** How long nothing may be written in a converged cluster without faults (invariant 9). */
    private static final long QUIET_SECONDS = 15;

    /** Covers the longest pause before a failed {@code prepare} is repeated (invariant 17). */
    private static final long REPAIR_SECONDS = 90;

    /** Where pieces hold a few partitions, a decision may wait after six of them until brokers say how far they are. */
    private static final long SMALL_PIECE_MS = 40;

    protected final SimPlan plan;
    protected final SimCluster cluster;
    protected final Nemesis nemesis;
    protected final Operator operator;
    protected final SplittableRandom random;
    protected final @Nullable SimSetup setup;
    private final @Nullable SimApplication application;
    private long healedNs;
    private long deferredUntilNs;

    /** A rehearsed application may pass a name around for ever, which is no restlessness of Muster's. */
    private long batchesOfElections;

    /** @param trace receives a description of everything that happens; may be null */
    public Rounds(long seed, SimSetup setup, @Nullable Consumer<String> trace) {
        this(SimPlan.of(seed, Mix.REHEARSAL), PlantedBugs.NONE, setup, trace);
    }

    /** @param setup a given application; null for the generated one, whose resources the subclass creates */
    protected Rounds(SimPlan anyPlan, PlantedBugs bugs, @Nullable SimSetup setup, @Nullable Consumer<String> trace) {
        this.setup = setup;
        this.application = setup == null ? null : setup.application().get();
        this.plan = setup == null || setup.brokers() == 0 ? anyPlan : anyPlan.withBrokers(setup.brokers());
        this.random = new SplittableRandom(seed() ^ 0x5eed);
        this.cluster = new SimCluster(plan.shape(), plan.mix().features(), bugs, application, trace);
        cluster.invariants().observe(applied -> ReplicaLimits.check(applied, cluster.invariants()));
        cluster.invariants().observe(applied -> HandledWork.check(applied, cluster.invariants()));
        if (setup != null) {
            cluster.invariants().observe(applied -> batchesOfElections += isOfElections(applied) ? 1 : 0);
        }
        List<String> entered = SimSettings.elections(cluster.features());
        cluster.calls()
                .unhandled((id, partition) -> cluster.invariants()
                        .image()
                        .broker(id)
                        .filter(broker -> broker.workload().excludes(partition.resource())
                                && !entered.contains(partition.resource()))
                        .isPresent());
        this.nemesis = new Nemesis(cluster, plan.mix().faults(), plan.faultEveryMs(), random.split());
        this.operator = new Operator(
                cluster, random.split(), plan.requestEveryMs(), plan.mix().commands());
    }

    private static boolean isOfElections(Applied applied) {
        return applied.delta().partitions().isEmpty()
                ? applied.batch().getRecordsList().stream().anyMatch(Record::hasCandidacy)
                : applied.delta().partitions().stream()
                        .allMatch(change -> change.after() != null
                                && Singleton.is(change.after().resource()));
    }

    /** Runs for about {@code minutes} of simulated time. */
    public SimulationResult run(long minutes) {
        return run(Duration.ofMinutes(minutes), () -> true);
    }

    /**
     * Runs for about {@code duration} of simulated time.
     *
     * @param goOn checked every few simulated minutes; false ends the run
     */
    public SimulationResult run(Duration duration, BooleanSupplier goOn) {
        long end = cluster.queue().nowNs() + duration.toNanos();
        try {
            form();
            while (cluster.queue().nowNs() < end && goOn.getAsBoolean()) {
                round();
            }
            afterLastRound(goOn);
        } catch (RuntimeException | AssertionError e) {
            throw new SimulationFailed(plan.shape().toString(), seed(), duration, cluster.trace(), e);
        } finally {
            cluster.checkpoints().jobRuns().abortAll();
        }
        return new SimulationResult(
                seed(),
                cluster.queue().nowNs(),
                cluster.queue().done(),
                cluster.queue().hash(),
                cluster.invariants().batches(),
                operator.answered(),
                cluster.invariants().checks(),
                cluster.invariants().exemptions(),
                nemesis.faults(),
                cluster.data().events(),
                occurred());
    }

    private Set<Enum<?>> occurred() {
        Set<Enum<?>> occurred = new HashSet<>(cluster.features().used());
        occurred.addAll(nemesis.faults().keySet());
        occurred.addAll(operator.used());
        return occurred;
    }

    /** Adds a receiver of every batch that is committed from now on. */
    public void observe(Consumer<Applied> receiver) {
        cluster.invariants().observe(receiver);
    }

    private long seed() {
        return plan.shape().seed();
    }

    private void form() {
        converge("after the start");
        if (setup != null) {
            setup.resources().forEach(operator.resources()::create);
        } else {
            createGeneratedWork();
        }
        cluster.runFor(5 * SECOND);
    }

    private void round() {
        boolean faults = setup == null || setup.faults();
        if (faults) {
            operator.start();
            nemesis.start();
            faultsStarted();
            cluster.slowCalls().turn(true);
            cluster.loads().shift();
            cluster.checkpoints().saveSteadily(true);
        }
        cluster.runFor((20 + random.nextInt(120)) * SECOND);
        nemesis.heal();
        faultsHealed();
        cluster.slowCalls().turn(false);
        cluster.checkpoints().saveSteadily(false);
        healedNs = cluster.queue().nowNs();
        operator.stop();
        converge("after the last fault");
        awaitSettled(healedNs + (CONVERGE_SECONDS + AFTER_RETRY_SECONDS) * SECOND);
        repair(cluster.liveBrokers(), "after the last fault");

        cluster.invariants().checkAll();
        quiet(QUIET_SECONDS);
        cluster.data().idle();
        if (application != null) {
            application.converged(cluster.view());
        }
        if (faults && random.nextInt(3) == 0) {
            loseOne();
        } else if (setup == null) {
            runTrial();
        }
    }

    /** Called once the cluster has formed, if there is no given application. */
    protected void createGeneratedWork() {}

    protected void faultsStarted() {}

    protected void faultsHealed() {}

    /** Called in each round once the cluster has converged. */
    protected void awaitSettled(long deadlineNs) {}

    /** Ends a round of the generated application in which no single broker is killed. */
    protected void runTrial() {}

    protected void afterLastRound(BooleanSupplier goOn) {}

    /** Invariant 17: waits until every durable partition with a live leader has all the ready replicas that it can have. */
    protected final void repair(Set<Integer> live, String when) {
        long refused = cluster.calls().refusedPrepares();
        long deadline = cluster.queue().nowNs() + REPAIR_SECONDS * SECOND;
        Optional<String> missing = cluster.invariants().notRepaired(live);
        while (missing.isPresent() && (cluster.queue().nowNs() < deadline || awaitsReplacement(live, deadline))) {
            cluster.runFor(SECOND);
            missing = cluster.invariants().notRepaired(live);
        }
        boolean hasRefused = setup != null && cluster.calls().refusedPrepares() > refused;
        cluster.invariants()
                .judge(
                        17,
                        missing.isEmpty() || cluster.invariants().excuses(Exemption.REFUSED_PREPARE, hasRefused),
                        "not repaired " + REPAIR_SECONDS + " s " + when + ": " + missing.orElse(""));
    }

    private boolean awaitsReplacement(Set<Integer> live, long deadlineNs) {
        MetadataImage image = cluster.invariants().image();
        SimVoter controller = cluster.controller();
        return controller != null
                && cluster.invariants()
                        .excuses(
                                Exemption.AWAITED_REPLACEMENT,
                                live.stream()
                                        .flatMap(id -> image.partitionsOn(id)
                                                .filter(state -> !HandledWork.handles(image, id, state)))
                                        .map(state -> controller
                                                .unit()
                                                .settings()
                                                .duties()
                                                .limits()
                                                .replacementDelay()
                                                .of(state.resource()))
                                        .anyMatch(delay ->
                                                cluster.queue().nowNs() < deadlineNs + delay.ms() * 1_000_000));
    }

    protected final void converge(String when) {
        long startNs = cluster.queue().nowNs();
        long deadline = startNs + CONVERGE_SECONDS * SECOND;
        long latest = deadline + AFTER_RETRY_SECONDS * SECOND;
        Optional<String> missing = Optional.of("it has just started");
        while (cluster.queue().nowNs() < Math.min(deadline, latest)) {
            if (cluster.nodes().stream()
                    .map(SimNode::broker)
                    .anyMatch(broker -> broker != null && broker.journal().awaitsRetry())) {
                deadline = Math.max(deadline, cluster.queue().nowNs() + AFTER_RETRY_SECONDS * SECOND);
            }
            if (!operator.isReverting()) {
                operator.uncordonAll();
                operator.cancelDrainsWithoutSuccessor();
            }
            cluster.runFor(SECOND / 2);
            missing = missing();
            if (missing.isEmpty()) {
                return;
            }
        }
        long seconds = (cluster.queue().nowNs() - startNs) / SECOND;
        requireConverged(false, "not converged " + seconds + " s " + when + ": " + missing.orElse("it just has"));
    }

    private void requireConverged(boolean holds, String otherwise) {
        cluster.invariants().judge(12, holds, otherwise);
    }

    private Optional<String> missing() {
        for (SimNode node : cluster.nodes()) {
            if (!node.runs()) {
                // It stopped cleanly just when the faults ended. The others may need its vote to register.
                cluster.start(node.id());
            }
        }
        TreeSet<Integer> brokers = new TreeSet<>();
        for (SimNode node : cluster.nodes()) {
            SimBroker broker = node.broker();
            if (broker != null && broker.isLeaving()) {
                return Optional.of("broker " + node.id() + " is still leaving, to come back");
            }
            if (plan.shape().isBroker(node.id())) {
                if (!isRegistered(node)) {
                    return Optional.of("the running process of broker " + node.id() + " has not registered");
                }
                brokers.add(node.id());
            }
        }
        if (cluster.controller() == null) {
            return Optional.of("there is no controller");
        }
        for (int voter : cluster.voterIds()) {
            if (cluster.node(voter).machine().disk().state() != DiskState.WHOLE) {
                return Optional.of("voter " + voter + " has not caught up after its disk was replaced");
            }
        }
        if (releaseParked()) {
            return Optional.of("partitions are still parked");
        }
        boolean isDeferred = isBalanceDeferred();
        return cluster.invariants()
                .notSettled(brokers)
                .or(() -> cluster.invariants()
                        .misplaced(brokers)
                        .filter(_ -> !cluster.invariants().excuses(Exemption.AVOIDED_BROKER, isDeferred)))
                .or(operator.runbook()::pending);
    }

    /** After a failure the controller leaves the partition and its broker out of balancing for a while, and then needs time for the moves. */
    protected final boolean isBalanceDeferred() {
        RecentFailures recentFailures = cluster.recentFailures();
        long nowNs = cluster.queue().nowNs();
        if (!recentFailures.leads().isEmpty()
                || !recentFailures.retries().isEmpty()
                || !recentFailures.trust().values().stream().allMatch(RecentFailures.Trust.RECOVERED::equals)) {
            deferredUntilNs = nowNs + QUIET_SECONDS * SECOND;
        }
        long longestNs = cluster.settings().common().get(ControllerKeys.PARKING_WINDOW_MS) * 1_000_000;
        return nowNs < Math.min(deferredUntilNs, healedNs + longestNs + CONVERGE_SECONDS * SECOND);
    }

    /** Only a partition that has killed processes may be parked, and is released after its repair. Returns true if there was one. */
    private boolean releaseParked() {
        List<PartitionState> parked =
                Runbook.parked(cluster.invariants().image()).toList();
        for (PartitionState state : parked) {
            cluster.invariants()
                    .judge(
                            12,
                            cluster.calls().hasKilled(SimData.name(state))
                                    || cluster.invariants()
                                            .excuses(
                                                    Exemption.DEATHS_IN_LEAD,
                                                    cluster.calls().deathsInLead(SimData.name(state))
                                                            >= cluster.settings()
                                                                    .common()
                                                                    .get(ControllerKeys.PARKING_OWNERS)),
                            () -> state + " is parked, and has killed no process");
        }
        operator.runbook().releaseParked();
        return !parked.isEmpty();
    }

    /** Just after a restart the image still shows the previous process, with all its work. */
    private boolean isRegistered(SimNode node) {
        return cluster.invariants()
                .image()
                .broker(node.id())
                .filter(broker -> broker.incarnation().equals(node.machine().incarnation()))
                .isPresent();
    }

    /** Invariant 12: versions that stay mixed limit balancing only for a while. */
    private void awaitStalledRollout() {
        long deadline = cluster.queue().nowNs() + Rollout.STALLED_AFTER_MS * 1_000_000 + CONVERGE_SECONDS * SECOND;
        while (Rollout.of(cluster.invariants().image()).isActive()) {
            requireConverged(cluster.queue().nowNs() <= deadline, "a stalled rollout does not end");
            cluster.runFor(SECOND);
        }
    }

    /** Invariant 9: balancing ends, and then nothing more is written; with majority leases, not even a barrier. */
    protected final void quiet(long seconds) {
        awaitStalledRollout();
        long deadline = cluster.queue().nowNs() + CONVERGE_SECONDS * SECOND;
        MetadataImage before = cluster.invariants().image();
        long since = cluster.queue().nowNs();
        long turnsBefore = batchesOfElections;
        while (cluster.queue().nowNs() - since < seconds * SECOND) {
            int entries = cluster.quorum().memory().committed().size();
            long turns = batchesOfElections;
            releaseParked();
            cluster.runFor(SECOND);
            MetadataImage now = cluster.invariants().image();
            if (isBalanceDeferred() || now.suspectCount() < before.suspectCount()) {
                deadline = cluster.queue().nowNs()
                        + CONVERGE_SECONDS * SECOND; // balancing resumes when a backoff or a suspicion ends
            }
            turns = batchesOfElections - turns;
            if (now.nextOffset() != before.nextOffset() + turns
                    || (turns == 0 && cluster.quorum().memory().committed().size() != entries)) {
                since = cluster.queue().nowNs();
            }
            before = now;
            cluster.invariants()
                    .judge(
                            9,
                            cluster.queue().nowNs() <= deadline,
                            "nothing happens and the log still grows, at offset " + now.nextOffset() + ": "
                                    + cluster.invariants().lastCause());
        }
        if (cluster.invariants().excuses(Exemption.YIELDED_ELECTION, batchesOfElections != turnsBefore)) {
            converge("between two turns of an election");
        }
        Optional<String> missing = missing();
        requireConverged(missing.isEmpty(), "it had converged, was left alone, and now: " + missing.orElse(""));
    }

    /** Invariant 8: one broker dies, alone or with the controller, and its partitions must be led again in time. */
    private void loseOne() {
        TreeSet<Integer> live = cluster.liveBrokers();
        if (live.size() < 3) {
            return;
        }
        int victim = live.stream().skip(random.nextInt(live.size())).findFirst().orElseThrow();
        SimNode node = cluster.node(victim);
        int led = cluster.invariants().image().work(victim).leaders();
        int leader = cluster.quorum().leader();
        boolean wasLeader = victim == leader || (!plan.shape().combined() && random.nextBoolean());
        boolean dark = random.nextBoolean();
        if (wasLeader) {
            cluster.node(leader).machine().setDark(dark);
            cluster.kill(leader);
        }
        node.machine().setDark(dark);
        cluster.kill(victim);
        nemesis.count(dark ? FaultKind.DARK : FaultKind.KILL);
        live.remove(victim);
        // If a broker advertises another node's address, refused connections there do not prove its death.
        boolean provable = !dark && node.machine().advertised() == victim;
        boolean isProved = provable && !wasLeader;
        long decisionMs = 1000 + (cluster.shape().hasSmallPieces() ? led * SMALL_PIECE_MS : 0);
        cluster.runFor(decisionMs * 1_000_000);
        if (isProved) {
            requireOnlyLeaseWaits(victim, decisionMs);
        }
        long waitMs = isProved
                ? cluster.invariants().image().leases().terms().getPromiseMs()
                : cluster.settings().common().get(BrokerKeys.SESSION_TIMEOUT_MS);
        cluster.runFor(waitMs * 1_000_000);
        long patienceMs = decisionMs + waitMs;
        Optional<String> missing = cluster.invariants().notLed(live);
        cluster.invariants()
                .judge(
                        8,
                        missing.isEmpty(),
                        patienceMs + " ms after broker " + victim + (dark ? " went dark" : " was killed")
                                + (wasLeader ? ", controller and all, " : " ") + missing.orElse(""));
        cluster.start(victim);
        converge("after a broker came back");
    }

    /** Invariant 8: a broker that is proved dead keeps only the partitions that wait for its lease. */
    private void requireOnlyLeaseWaits(int dead, long afterMs) {
        MetadataImage image = cluster.invariants().image();
        Optional<PartitionState> kept = image.work(dead)
                .replicaSlots()
                .mapToObj(image::partitionAt)
                .filter(state -> state.leader() == dead
                        || (state.releasing() == dead && !state.resource().declinesProofOfDeath()))
                .findFirst();
        cluster.invariants()
                .judge(
                        8,
                        kept.isEmpty(),
                        () -> afterMs + " ms after broker " + dead + " was killed, it still has " + kept.orElseThrow());
    }
}
