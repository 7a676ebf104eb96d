package io.muster.testkit;

import io.muster.agent.Workload;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.testkit.sim.rounds.Rounds;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.rounds.Simulate;
import io.muster.testkit.sim.rounds.SimulationFailed;
import io.muster.testkit.sim.rounds.SimulationSummary;
import io.muster.testkit.sim.work.SimApplication;
import io.muster.testkit.sim.work.SimHost;
import io.muster.testkit.sim.work.SimView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs your {@link Workload} in simulated clusters with faults: processes crash and pause, networks are partitioned,
 * controllers fail, clocks drift, and disks are damaged. The controller and the agent run their production code. Time
 * is virtual, so an hour takes seconds. Each seed is one run, and the same seed always gives the same run.
 *
 * <pre>{@code
 * Rehearsal.of(Ledger::new, (broker, ledger) -> new Billing(ledger, broker.scheduler()))
 *         .partitions(12).replicas(2)
 *         .seeds(1, 200).duration(Duration.ofMinutes(30))
 *         .check((cluster, ledger) -> assertThat(ledger.billedTwice()).isEmpty())
 *         .run();
 * }</pre>
 *
 * <p>The <em>world</em> is the state that all brokers share, such as a database or a queue. You provide one object for
 * each run. A workload must use {@link RehearsedBroker#scheduler} and never its own threads, because everything in a
 * run happens on one thread, and a callback or a task takes no virtual time. To simulate a delayed effect, let the
 * world schedule it.
 *
 * @param <W> the world
 */
public final class Rehearsal<W> {
    private final Supplier<W> world;
    private final BiFunction<RehearsedBroker, W, ? extends Workload> workload;
    private BiConsumer<RehearsedCluster, W> check = (cluster, w) -> {};
    private BiConsumer<RehearsedCluster, W> checkWhole = (cluster, w) -> {};
    private long firstSeed = 1;
    private long lastSeed = 20;
    private Duration duration = Duration.ofMinutes(15);
    private int brokers;
    private int partitions = 12;
    private int replicas = 2;
    private StateKind state = StateKind.STATE_NONE;
    private OwnershipMode ownership = OwnershipMode.LEASED;
    private final FailurePolicy.Builder failures = FailurePolicy.newBuilder();
    private final List<SimSetup.Work> others = new ArrayList<>();
    private boolean faults = true;
    private int threads = 1;
    private @Nullable Consumer<String> trace;

    private Rehearsal(Supplier<W> world, BiFunction<RehearsedBroker, W, ? extends Workload> workload) {
        this.world = world;
        this.workload = workload;
    }

    /** For a workload without shared state. */
    public static Rehearsal<Object> of(Function<RehearsedBroker, ? extends Workload> workload) {
        return new Rehearsal<>(Object::new, (broker, world) -> workload.apply(broker));
    }

    /**
     * For a workload with a world.
     *
     * @param world creates the shared state of one run
     * @param workload creates the workload of a process that has just started
     */
    public static <W> Rehearsal<W> of(Supplier<W> world, BiFunction<RehearsedBroker, W, ? extends Workload> workload) {
        return new Rehearsal<>(world, workload);
    }

    /** One run for each seed from {@code first} to {@code last}. Default: 1 to 20. */
    public Rehearsal<W> seeds(long first, long last) {
        require(first <= last, "the seed range " + first + " to " + last + " is empty");
        firstSeed = first;
        lastSeed = last;
        return this;
    }

    /** Simulated time of each run. Default: 15 minutes. */
    public Rehearsal<W> duration(Duration each) {
        require(!each.isNegative() && !each.isZero(), "the duration of a run must be positive");
        duration = each;
        return this;
    }

    /** The number of brokers. Default: depends on the seed, from 2 to 30. */
    public Rehearsal<W> brokers(int count) {
        require(count >= 2 && count <= 50, "from 2 to 50 brokers can be simulated, not " + count);
        brokers = count;
        return this;
    }

    /** Partitions of the resource, which is called {@link RehearsedCluster#RESOURCE}. Default: 12. */
    public Rehearsal<W> partitions(int count) {
        require(count >= 1, "at least one partition is required");
        partitions = count;
        return this;
    }

    /** Replicas of each partition. Default: 2. */
    public Rehearsal<W> replicas(int count) {
        require(count >= 1, "at least one replica is required");
        replicas = count;
        return this;
    }

    /** Adds a resource, for a workload that serves several. It is otherwise like the first one. */
    public Rehearsal<W> resource(String name, int itsPartitions, int itsReplicas) {
        require(itsPartitions >= 1 && itsReplicas >= 1, "at least one partition and one replica are required");
        others.add(new SimSetup.Work(name, itsPartitions, itsReplicas, state, ownership, failures.build()));
        return this;
    }

    /** Only a replica that was ready when it stopped may lead again. Default: any replica may become ready. */
    public Rehearsal<W> durable() {
        state = StateKind.STATE_DURABLE;
        return this;
    }

    /** The storage checks the epoch on every write, so grants do not wait for leases. Default: they do. */
    public Rehearsal<W> fenced() {
        ownership = OwnershipMode.TOKEN_FENCED;
        return this;
    }

    /**
     * Durable, and each leader keeps the ready set of its partition. Replicate through the world, between brokers that {@linkplain
     * RehearsedBroker#reaches reach} each other. No acknowledged write may be lost in such a run: there is no restore, and no unclean election
     * unless the {@linkplain RehearsedBroker#data data} of every complete replica was lost.
     */
    public Rehearsal<W> replicated(int minReady) {
        require(minReady >= 1, "a write needs at least one ready replica");
        failures.setReplicated(true).setMinReady(minReady);
        return durable();
    }

    /** {@linkplain #fenced Fenced}, and an owner keeps serving while the quorum is unavailable. */
    public Rehearsal<W> servedWithoutQuorum() {
        failures.setServeWithoutQuorum(true);
        return fenced();
    }

    /** Runs without faults, to check that the workload works at all. */
    public Rehearsal<W> withoutFaults() {
        faults = false;
        return this;
    }

    /** The number of parallel runs. Each has its own thread and its own world. Default: 1. */
    public Rehearsal<W> threads(int count) {
        require(count >= 1, "at least one thread is required");
        threads = count;
        return this;
    }

    /** Adds a check that is called after every step. If it throws, the run fails. It should be fast. */
    public Rehearsal<W> check(BiConsumer<RehearsedCluster, W> always) {
        check = always;
        return this;
    }

    /** Adds a check that is called whenever the faults have stopped and the cluster has converged; several times in a run. */
    public Rehearsal<W> checkWhenWhole(BiConsumer<RehearsedCluster, W> whole) {
        checkWhole = whole;
        return this;
    }

    /** Receives a description of everything that happens. Best with one seed. */
    public Rehearsal<W> trace(Consumer<String> lines) {
        trace = lines;
        return this;
    }

    /**
     * Runs every seed.
     *
     * @return a summary of the runs
     * @throws RehearsalFailed for the first seed that failed, with the preceding events and instructions to replay it
     */
    public RehearsalResult run() {
        List<SimSetup.Work> work = new ArrayList<>();
        work.add(
                new SimSetup.Work(RehearsedCluster.RESOURCE, partitions, replicas, state, ownership, failures.build()));
        work.addAll(others);
        long count = lastSeed - firstSeed + 1;
        AtomicBoolean failed = new AtomicBoolean();
        SimSetup setup = new SimSetup(Application::new, brokers, work, faults);
        SimulationSummary summary = new Simulate(
                        firstSeed,
                        count,
                        duration,
                        (int) Math.min(threads, count),
                        (seed, steps) -> new Rounds(seed, setup, steps))
                .run(
                        () -> !failed.get(),
                        () -> true,
                        soFar -> {
                            if (!soFar.failures().isEmpty()) {
                                failed.set(true);
                            }
                        },
                        trace);
        for (SimulationFailed failure : summary.failures()) {
            throw new RehearsalFailed(failure);
        }
        return new RehearsalResult(summary.seeds(), summary.simulatedHours(), summary.faultCount());
    }

    /** One run's world, and the workloads in it. */
    private final class Application implements SimApplication {
        private final W shared = world.get();

        @Override
        public Workload start(SimHost host) {
            return workload.apply(new RehearsedBroker(host), shared);
        }

        @Override
        public void stepped(SimView cluster) {
            check.accept(new RehearsedCluster(cluster), shared);
        }

        @Override
        public void converged(SimView cluster) {
            checkWhole.accept(new RehearsedCluster(cluster), shared);
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
