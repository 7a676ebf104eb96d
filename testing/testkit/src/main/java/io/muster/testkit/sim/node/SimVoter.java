package io.muster.testkit.sim.node;

import io.muster.controller.lease.RenewalGate;
import io.muster.controller.liveness.DeathSigns;
import io.muster.controller.liveness.Liveness;
import io.muster.controller.liveness.SecondVoter;
import io.muster.controller.rpc.admin.StatusSummary;
import io.muster.controller.runtime.ControllerEvents;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.controller.runtime.ControllerSettings;
import io.muster.controller.runtime.Environment;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.excerpt.ExcerptTracker;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.memory.InMemoryMetadataLog;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.ControllerNotice;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.quorum.SimQuorum;
import io.muster.testkit.sim.world.Alarm;
import io.muster.testkit.sim.world.NodeClock;
import io.muster.testkit.sim.world.SimMachine;
import io.muster.testkit.sim.world.SimProcess;
import io.muster.testkit.sim.world.SimWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The controller part of one process: the real controller unit with an in-memory log. Its event loop has a separate
 * queue, as in a real process, so it can fall behind or stall while the log and liveness continue.
 */
public final class SimVoter implements LogListener {
    private static final int HISTORY = 400;

    private final SimWorld world;
    private final StepChecks checks;
    private final Invariants invariants;
    private final PlantedBugs bugs;
    private final SimQuorum quorum;
    private final SimProcess process;
    private final NodeClock clock;
    private final LongSupplier nanoClock;
    private final InMemoryMetadataLog log;
    private final ControllerRuntime unit;
    private final RenewalGate renewalGate;
    private final Deque<Runnable> loopTasks = new ArrayDeque<>();
    private final Deque<Applied> history = new ArrayDeque<>();
    private final List<FeedWatcher> watchers = new ArrayList<>();
    private final ExcerptTracker excerpts = new ExcerptTracker(this::image);
    private final Alarm poll;
    private final Alarm tick;
    private final StatusSummary summary;
    private final Arrivals leaseRequests;
    private final Arrivals reports;
    private Heartbeats heartbeats;
    private boolean loopScheduled;
    private boolean tickScheduled;
    private boolean stalled;
    /** When the broker sent the session message that this voter is handling, in true time. */
    long messageSentNs;

    SimVoter(
            Shared shared,
            SimQuorum quorum,
            Voters voters,
            SimMachine machine,
            SimProcess process,
            ControllerSettings settings) {
        this.world = shared.world();
        this.checks = shared.checks();
        this.invariants = checks.invariants();
        this.bugs = shared.bugs();
        this.quorum = quorum;
        this.process = process;
        this.clock = machine.clock();
        this.nanoClock = bugs.controllerClock(clock::nowNs);
        this.log = quorum.memory().open(process.node());
        this.poll = new Alarm(process, world.queue(), this::wakeLoop);
        this.tick = new Alarm(process, world.queue(), this::wakeLiveness);
        SimSigns signs = new SimSigns(shared, quorum.voters(), process, nanoClock, log::image);
        this.unit = new ControllerRuntime(
                settings,
                shared.settings().clusterId(),
                log,
                new DeathSigns(
                        signs,
                        signs,
                        bugs.skipsSecondVoter()
                                ? SecondVoter.NONE
                                : new SimSecondVoter(world.network(), voters, process)),
                new Environment(
                        nanoClock,
                        machine::wallMs,
                        this::inLoop,
                        this::wakeLoop,
                        this::wakeLiveness,
                        shared.decisions().of(this, log)),
                ControllerEvents.NONE,
                (reason, cause) -> {
                    throw new InvariantBroken(2, "voter " + id() + " ends itself, " + reason);
                });
        unit.describeVotersBy(() -> ControllerNotice.newBuilder()
                .putAllVoters(voters.ids().stream().collect(Collectors.toMap(id -> id, SimCluster::endpointOf))));
        this.renewalGate = new RenewalGate(unit.promises(), nanoClock.getAsLong());
        this.leaseRequests = new Arrivals(world.queue());
        this.reports = new Arrivals(world.queue());
        unit.collectReportsFrom(new SimReportSource(shared, voters, process, reports));
        unit.findEndpointsBy(node -> Optional.of(SimCluster.endpointOf(node)));
        unit.relays().enable(process.node(), SimSessionClient.forRelays(shared, voters, process, () -> messageSentNs));
        this.summary = new StatusSummary(unit, nanoClock);
        this.heartbeats = new Heartbeats(world.queue(), clock);
    }

    /** The newest stamp that it knows of the broker's data directory. */
    public long dataStamp(Broker broker) {
        return unit.promises().dataStamps().of(broker);
    }

    void start() {
        log.start(this);
        invariants.checkWhole(id(), log.image());
        wakeLiveness();
        wakeLoop();
    }

    public int id() {
        return process.node();
    }

    public SimProcess process() {
        return process;
    }

    Liveness liveness() {
        return unit.liveness();
    }

    public ControllerRuntime unit() {
        return unit;
    }

    /** False until this process counts for the renewal of every lease. */
    public boolean renewsLeases() {
        return renewalGate.problem(image(), true, nanoClock.getAsLong()).isEmpty();
    }

    /** The reply to {@code DescribeStatus}. */
    public ClusterStatus status() {
        return summary.describe(image());
    }

    /** By the broker's incarnation. */
    public Arrivals leaseRequests() {
        return leaseRequests;
    }

    /** The reports of the other voters that have applied any entry, by Raft id. */
    public Arrivals reports() {
        return reports;
    }

    /** True if a voter has reported that the broker holds a lease. */
    public boolean isLeaseConfirmed(int broker) {
        return unit.liveness().view(broker, nanoClock.getAsLong()).isLeaseConfirmed();
    }

    /** A new object for each term. */
    public Heartbeats heartbeats() {
        return heartbeats;
    }

    /** The brokers from which no heartbeat has arrived for longer than a lease. */
    public Set<Integer> silentBrokers() {
        long leaseNs = unit.settings().liveness().leaseNs();
        Set<Integer> silent = new TreeSet<>();
        for (Broker broker : image().brokers()) {
            if (heartbeats.isSilent(broker.id(), leaseNs)) {
                silent.add(broker.id());
            }
        }
        return silent;
    }

    /** The brokers whose heartbeats have not arrived promptly throughout the last lease. */
    Set<Integer> unsteadyBrokers() {
        long leaseNs = unit.settings().liveness().leaseNs();
        Set<Integer> unsteady = new TreeSet<>();
        image().brokers().forEach(broker -> unsteady.add(broker.id()));
        unsteady.removeIf(id -> heartbeats.isSteady(id, leaseNs, leaseNs));
        return unsteady;
    }

    boolean isController() {
        return unit.isActive();
    }

    /** True if this voter leads according to the log, and liveness was informed. */
    boolean isLeading() {
        return log.leadingTerm() != 0;
    }

    /** The image of what this voter has applied. */
    public MetadataImage image() {
        return log.image();
    }

    long nowNs() {
        return nanoClock.getAsLong();
    }

    // ---- the decision loop

    private void inLoop(Runnable task) {
        loopTasks.add(task);
        wakeLoop();
    }

    private void wakeLoop() {
        if (!loopScheduled) {
            loopScheduled = true;
            process.after(20_000, this::turn);
        }
    }

    private void turn() {
        loopScheduled = false;
        if (stalled) {
            return;
        }
        int due = loopTasks.size();
        for (int i = 0; i < due; i++) {
            loopTasks.remove().run();
        }
        unit.poll();
        if (!loopTasks.isEmpty()) {
            wakeLoop();
        }
        long next = unit.nextPollNs();
        if (next != Long.MAX_VALUE) {
            poll.in(Math.max(clock.delayUntil(next), 500_000));
        }
        checks.onStep();
    }

    /** Blocks the event loop, as a lock or a pause would; the log and liveness continue. */
    public void stall(boolean on) {
        stalled = on;
        if (!on) {
            wakeLoop();
        }
    }

    public boolean isStalled() {
        return stalled;
    }

    // ---- liveness

    private void wakeLiveness() {
        if (!tickScheduled) {
            tickScheduled = true;
            process.after(10_000, this::tick);
        }
    }

    private void tick() {
        tickScheduled = false;
        unit.tick();
        tick.in(Math.max(clock.delayUntil(unit.nextTickNs()), 500_000));
    }

    // ---- the log

    @Override
    public void onApplied(Applied applied, long term) {
        invariants.applied(id(), applied);
        history.addLast(applied);
        if (history.size() > HISTORY) {
            history.removeFirst();
        }
        unit.onApplied(applied, term);
        summary.onApplied(applied, term);
        excerpts.applied(applied);
        watchers.forEach(w -> w.batch(applied));
    }

    @Override
    public void onBarrier(long term, long barrierId) {
        unit.onBarrier(term, barrierId);
    }

    @Override
    public void onIgnored(long term, String why) {
        world.trace(() -> "voter " + id() + " ignores an entry: " + why);
        unit.onIgnored(term, why);
    }

    @Override
    public void onImageReplaced(MetadataImage image) {
        invariants.checkWhole(id(), image);
        history.clear();
        unit.onImageReplaced(image);
        summary.onImageReplaced(image);
        excerpts.replaced(image);
        watchers.forEach(w -> w.snapshot(image));
    }

    @Override
    public void onLeading(long epoch, MetadataImage image) {
        world.trace(() -> "voter " + id() + " leads in epoch " + epoch);
        invariants.leads(id(), epoch);
        unit.onLeading(epoch, image);
        summary.onLeading(epoch, image);
        heartbeats = new Heartbeats(world.queue(), clock);
    }

    @Override
    public void onNotLeading(String why) {
        world.trace(() -> "voter " + id() + " leads no longer: " + why);
        unit.onNotLeading(why);
    }

    @Override
    public void onLeaderKnown(Leadership leadership) {
        unit.onLeaderKnown(leadership);
    }

    @Override
    public void onFailure(String reason, Throwable cause) {
        unit.onFailure(reason, cause);
    }

    // ---- the feed

    void watch(FeedWatcher watcher, long from) {
        watchers.add(watcher);
        MetadataImage image = image();
        if (from >= image.nextOffset()) {
            return;
        }
        if (from > 0 && !history.isEmpty() && history.getFirst().offset() <= from) {
            history.stream().filter(a -> a.offset() >= from).forEach(watcher::batch);
        } else {
            watcher.snapshot(image);
        }
    }

    /** For brokers that follow only what concerns them. */
    ExcerptTracker excerpts() {
        return excerpts;
    }

    void unwatch(FeedWatcher watcher) {
        watchers.remove(watcher);
    }
}
