package io.muster.testkit.sim.node;

import io.muster.agent.Partition;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.AgentSettingsBuilder;
import io.muster.agent.core.base.LogMemory;
import io.muster.agent.core.base.UnfinishedLead;
import io.muster.client.locate.VoterView;
import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.LogCodec;
import io.muster.quorum.admission.Verdict;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.quorum.SimQuorum;
import io.muster.testkit.sim.work.CallFaults;
import io.muster.testkit.sim.work.ReportedLoads;
import io.muster.testkit.sim.work.SimApplication;
import io.muster.testkit.sim.work.SimCheckpoints;
import io.muster.testkit.sim.work.SimData;
import io.muster.testkit.sim.work.SimFeature;
import io.muster.testkit.sim.work.SimFeatures;
import io.muster.testkit.sim.work.SimStore;
import io.muster.testkit.sim.work.SimView;
import io.muster.testkit.sim.work.SimWork;
import io.muster.testkit.sim.work.SlowCalls;
import io.muster.testkit.sim.world.AddressBook;
import io.muster.testkit.sim.world.DiskState;
import io.muster.testkit.sim.world.EventQueue;
import io.muster.testkit.sim.world.SimMachine;
import io.muster.testkit.sim.world.SimProcess;
import io.muster.testkit.sim.world.SimWorld;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The nodes of one run. Starts and stops them, and advances time. Not thread-safe. */
public final class SimCluster {
    private static final long MS = 1_000_000;
    /** The first nodes start within this time. */
    private static final long START_NS = 500 * MS;

    private static final int PORT = 9000;
    private static final long ADMISSION_ROUND_NS = 200 * MS;

    private final ClusterShape shape;
    private final PlantedBugs bugs;
    private final SplittableRandom random;
    private final SimSettings settings;
    private final SimWorld world;
    private final StepChecks checks = new StepChecks();
    private final Shared shared;
    private final SimNodes nodes;
    private final SimQuorum quorum;
    private final SimWork work;
    private final SimView view;
    /** The voters are stopped for a restore or a recovery, and none may start. */
    private boolean quorumLost;
    /** The voters have an empty log with the same cluster id, until the next restore. */
    private boolean reformatted;

    private long lastGeneration = Generation.FIRST;

    public SimCluster(ClusterShape shape, PlantedBugs bugs) {
        this(shape, Set.of(), bugs, null, null);
    }

    /**
     * @param application the application on the brokers; null for a generated one
     * @param lines receives a description of everything that happens; may be null
     */
    public SimCluster(
            ClusterShape shape,
            Set<SimFeature> enabled,
            PlantedBugs bugs,
            @Nullable SimApplication application,
            @Nullable Consumer<String> lines) {
        this.shape = shape;
        this.bugs = bugs;
        this.random = new SplittableRandom(shape.seed() * 31 + 7);
        this.settings = new SimSettings(shape, application == null);
        this.world = new SimWorld(random.split(), lines);
        SimFeatures features = new SimFeatures(enabled);
        this.nodes = new SimNodes(shape.voters());
        SimCheckpoints checkpoints = new SimCheckpoints(checks.invariants(), features, bugs);
        DecisionFaults faults = new DecisionFaults(world, new SplittableRandom(shape.seed() * 31 + 11));
        SimDecisions decisions = new SimDecisions(bugs.maker(), features, nodes, faults, checkpoints);
        this.shared = new Shared(world, checks, bugs, settings, features, decisions);
        this.work = new SimWork(
                application,
                new SimStore(world, checks.invariants(), bugs),
                new CallFaults(),
                new SlowCalls(shape.seed(), settings.common(), features),
                new ReportedLoads(features),
                new SimData(world, checks.invariants(), features),
                checkpoints,
                checks.invariants(),
                bugs,
                features);

        Consumer<Applied> observer = applied -> {
            features.accepted(applied, shape.combined());
            checks.members().committed(applied);
            shared.decisions().checkAllocation(applied, checks.invariants());
            work.data().accepted(applied, shared.decisions().committed(applied));
        };
        checks.invariants().observe(application == null ? observer : observer.andThen(application::committed));
        checks.invariants()
                .confirmSilenceWith((applied, id) -> shared.decisions().wasDuringHold(applied)
                        && (shared.decisions().wasSilent(applied, id) || isDead(applied.before(), id)));
        this.view = new ClusterView(world.queue(), checks.invariants(), nodes);
        for (int id = 1; id <= shape.nodes(); id++) {
            addNode(id);
        }
        this.quorum = new SimQuorum(
                world,
                settings.clusterId(),
                nodes.ids(),
                new SimReconfiguration(settings.clusterId(), () -> quorum().leader()),
                settings.common().get(BrokerKeys.LEASE_MS),
                bugs,
                checks,
                random.split());
        if (application != null) {
            checks.every(1, () -> checks.guarded(() -> application.stepped(view)));
        }
        checks.every(8, checks.invariants()::checkOwners);
        if (bugs.checksLeaseCoverage()) {
            checks.every(1, new LeaseCoverage(this)::checkIfDue);
        }
        checks.every(32, this::checkDeadlines);
        world.queue().after(0, new ElectionWatch(this)::check);
        checks.every(4096, checks.invariants()::checkAll);
        nodes.all().forEach(n -> world.queue().after(random.nextLong(START_NS), () -> start(n.id())));
    }

    /** Adds a machine. No process runs on it yet. */
    public void addNode(int id) {
        long drift = shape.driftPpm() == 0 ? 0 : random.nextLong(-shape.driftPpm(), shape.driftPpm() + 1);
        nodes.add(new SimNode(world.add(id, random.nextLong(1L << 50), drift), id));
    }

    private boolean isDead(MetadataImage image, int broker) {
        String incarnation = image.broker(broker).orElseThrow().incarnation();
        return nodes().stream()
                .noneMatch(node -> node.runs() && node.machine().incarnation().equals(incarnation));
    }

    /** Invariant 7. */
    private void checkDeadlines() {
        for (int id : nodes.ids()) {
            SimVoter voter = nodes.running(id);
            if (voter != null && voter.isLeading()) {
                invariants().checkDeadlines(id, voter.liveness().liveWithoutDeadline(voter.image()));
            }
        }
    }

    // ---- its parts

    public ClusterShape shape() {
        return shape;
    }

    public PlantedBugs bugs() {
        return bugs;
    }

    public SimSettings settings() {
        return settings;
    }

    public ReportedLoads loads() {
        return work.loads();
    }

    public SimFeatures features() {
        return shared.features();
    }

    public SimWorld world() {
        return world;
    }

    public EventQueue queue() {
        return world.queue();
    }

    public StepChecks checks() {
        return checks;
    }

    public Invariants invariants() {
        return checks.invariants();
    }

    public SimQuorum quorum() {
        return quorum;
    }

    public SlowCalls slowCalls() {
        return work.slowCalls();
    }

    /** The faults of calls into the application. */
    public CallFaults calls() {
        return work.faults();
    }

    /** The data of durable partitions. */
    public SimData data() {
        return work.data();
    }

    /** True if the brokers run a user's workload, whose data the simulator cannot destroy. */
    public boolean isRehearsal() {
        return work.application() != null;
    }

    /** The cluster as seen by the checks of an application. */
    public SimView view() {
        return view;
    }

    public void trace(Supplier<String> line) {
        world.trace(line);
    }

    /** Descriptions of the latest events, oldest first. */
    public List<String> trace() {
        return world.trace();
    }

    public List<Integer> voterIds() {
        return nodes.ids();
    }

    /** All voters and brokers, without clones. */
    public List<Integer> nodeIds() {
        return nodes().stream().filter(node -> !node.isCopy()).map(SimNode::id).toList();
    }

    public SimNode node(int id) {
        return nodes.get(id);
    }

    public List<SimNode> nodes() {
        return nodes.all();
    }

    /** The voter that acts as controller, reaches a majority and runs; or null. */
    public @Nullable SimVoter controller() {
        SimVoter voter = nodes.running(quorum.leader());
        return voter != null && voter.isController() ? voter : null;
    }

    /** The recent failures that the controller remembers. */
    public RecentFailures recentFailures() {
        SimVoter voter = controller();
        return voter == null
                ? RecentFailures.NONE
                : voter.unit().observe(voter.image()).recentFailures();
    }

    /** Brokers with a running process. */
    public TreeSet<Integer> liveBrokers() {
        return nodes.liveBrokers();
    }

    // ---- time

    /** Advances time; throws the first violation. */
    public void runFor(long ns) {
        long until = queue().nowNs() + ns;
        while (queue().step(until)) {
            checks.throwIfBroken();
        }
    }

    // ---- what happens to nodes

    /** Starts a process on a node, if none is running there and its disk allows it. */
    public void start(int id) {
        SimNode node = node(id);
        SimMachine machine = node.machine();
        if (node.runs() || node.isCopy() || (quorumLost && shape.isVoter(id))) {
            return;
        }
        if (machine.disk().state() == DiskState.CUT) {
            trace(() -> "node " + id + " refuses to start: the end of its log is lost");
            return;
        }
        if (node.left) {
            node.leadsUnderWay.clear();
        }
        node.left = false;
        machine.disk().countStart();
        SimProcess process = process(machine);
        if (shape.isVoter(id)) {
            admit(node, process);
        }
        if (shape.isBroker(id) && node.runs()) {
            startBroker(node, process);
        }
    }

    /** The voter of a process takes part after the others have confirmed that its directory has lost nothing. */
    private void admit(SimNode node, SimProcess process) {
        SimMachine machine = node.machine();
        Verdict verdict = quorum.admission().judge(machine);
        if (verdict instanceof Verdict.Refuse refuse) {
            trace(() -> "voter " + node.id() + " is refused: " + refuse.sentence());
            kill(node.id());
        } else if (verdict instanceof Verdict.Wait) {
            process.after(ADMISSION_ROUND_NS, () -> admit(node, process));
        } else {

            machine.disk().believe();
            Settings own = node.settings == null ? settings.common() : node.settings;
            // Only the first log of a run is that of the previous release.
            int level = invariants().batches() == 0 ? settings.firstLevel(features()) : LogCodec.NEWEST_LEVEL;
            SimVoter voter = new SimVoter(
                    shared,
                    quorum,
                    nodes,
                    machine,
                    process,
                    settings.controller(own).withFormatLevel(level));
            node.voter = voter;
            voter.start();
            reportUnnoticedCopies();
        }
    }

    /** A simulated voter starts without the brokers' stamps, so it could not recognize these copies. */
    private void reportUnnoticedCopies() {
        for (int id : data().reportUnnoticedCopies()) {
            trace(() -> "the operator reports the loss on broker " + id);
            if (node(id).runs()) {
                kill(id);
                start(id);
            }
        }
    }

    private SimProcess process(SimMachine machine) {
        SimProcess process = machine.start();
        String incarnation = machine.incarnation();
        trace(() -> "node " + machine.id() + " starts as " + incarnation);
        return process;
    }

    private void startBroker(SimNode node, SimProcess process) {
        SimBroker broker =
                new SimBroker(shared, work, nodes, new Host(node), process, agentSettings(node), random.split());
        node.broker = broker;
        broker.start();
    }

    /**
     * Starts a second process of a broker on another machine with a copy of its directory; false if there is one
     * already.
     */
    public boolean startCopy(int of) {
        boolean copied = nodes().stream().anyMatch(n -> n.isCopy() && n.brokerId == of && n.runs());
        // A clone shares the durable data and declares no partitions, so nothing would reveal a missing file.
        if (copied || !shape.isBroker(of) || data().lacksReadyCopy(of)) {
            return false;
        }
        SimNode copy = new SimNode(world.addCopy(node(of).machine(), random.nextLong(1L << 50)), of);
        nodes.add(copy);
        startBroker(copy, process(copy.machine()));
        return true;
    }

    /** Stops all processes on copies and restarts their originals. */
    public void stopCopies() {
        for (SimNode copy : List.copyOf(nodes())) {
            if (copy.isCopy() && !copy.found) {
                copy.found = true;
                kill(copy.id());
                data().loseLogs(copy.id());
                kill(copy.brokerId);
            }
        }
    }

    /** Kills a broker, and every process on a copy of its directory. */
    public void killWithCopies(int id) {
        nodes().stream().filter(node -> node.brokerId == id).forEach(node -> kill(node.id()));
    }

    /** Kills a broker and replaces its disk: its data is lost, and its directory has a new id. */
    public void replaceDisk(int id) {
        killWithCopies(id);
        trace(() -> "the disk of node " + id + " is replaced");
        node(id).leadsUnderWay.clear();
        data().replaceDisk(id);
        if (shape.isVoter(id)) {
            quorum.blankDisk(id);
        }
    }

    /** Kills a broker that has started without its files. Its next process sees them again. */
    public void returnFiles(int id) {
        if (data().files().isHiding(id)) {
            killWithCopies(id);
            trace(() -> "the files of broker " + id + " return");
            data().files().show(id);
        }
    }

    /** Kills all voters. None starts until {@link #beginGeneration}. */
    public void loseQuorum() {
        quorumLost = true;
        voterIds().forEach(this::kill);
    }

    public boolean isQuorumLost() {
        return quorumLost;
    }

    /**
     * Starts the voters with a new generation of the log, as after a restore or a recovery. All leases must have expired.
     *
     * @param left the image in the backup, or on the surviving disk
     */
    public void beginGeneration(MetadataImage left) {
        long generation = Generation.after(lastGeneration, Instant.EPOCH, random);
        lastGeneration = generation;
        trace(() -> "generation " + generation + " begins from offset " + left.nextOffset());
        if (reformatted) {
            reformatted = false;
            nodes.changeLog();
        }
        data().restored(left, this::isNotKept);
        invariants().actions().override(Exemption.LEASE_ENDED, (_, _) -> true);
        startVoters(Generation.begin(generation, left, settings.clusterId()));
    }

    private boolean isNotKept(Partition partition, int id) {
        SimBroker broker = nodeIds().contains(id) ? node(id).broker() : null;
        return broker != null && broker.journal().of(partition).isNotKept();
    }

    /** Starts the voters with an empty log and the same cluster id. All leases must have expired. */
    public void reformat() {
        trace(() -> "the voters are formatted again");
        reformatted = true;
        data().reformatted();
        invariants().actions().override(Exemption.LEASE_ENDED, (_, _) -> true);
        nodes.changeLog();
        startVoters(MetadataImage.EMPTY);
    }

    public DecisionFaults decisionFaults() {
        return shared.decisions().faults();
    }

    public SimCheckpoints checkpoints() {
        return work.checkpoints();
    }

    public boolean isReformatted() {
        return reformatted;
    }

    private void startVoters(MetadataImage first) {
        quorum.beginGeneration(first);
        invariants().beginGeneration(quorum.memory().term(), first);
        checkpoints().beginGeneration(first);

        quorumLost = false;
        voterIds().forEach(this::start);
    }

    /** Gives a voter another configuration than the others from its next start; null for the same one. */
    public void differ(int id, @Nullable Settings differing) {
        node(id).settings = differing;
    }

    static int nodeOf(String endpoint) {
        return AddressBook.nodeOf(endpoint.substring(0, endpoint.indexOf(':')));
    }

    static String endpointOf(int node) {
        return AddressBook.nameOf(node) + ":" + PORT;
    }

    /** A broker of the first start may list only the first voter. Later ones get the current list, as the manual advises. */
    private VoterView votersOf(SimNode node) {
        List<String> all = nodes.ids().stream().map(SimCluster::endpointOf).toList();
        boolean isOutdated = features().has(SimFeature.OUTDATED_LISTS)
                && !nodes.ids().contains(node.id())
                && (world.queue().nowNs() <= START_NS || !node.knownVoters.isEmpty());
        VoterView view = new VoterView(isOutdated ? all.subList(0, 1) : all);
        if (isOutdated) {
            view.recall(node.knownVoters);
            view.onChange(() -> {
                node.knownVoters = view.named();
                features().useIf(view.named().size() > 1, SimFeature.OUTDATED_LISTS);
            });
        }
        return view;
    }

    private AgentSettingsBuilder agentSettings(SimNode node) {
        SimMachine machine = node.machine();
        Settings configured = bugs.agentSettings(settings.broker(node.brokerId, node.version(), features()));
        return AgentSettings.builder(
                        settings.clusterId(),
                        node.brokerId,
                        machine.incarnation(),
                        machine.disk().id())
                .startNumber(machine.disk().starts())
                .advertised(AddressBook.nameOf(machine.advertised()), PORT)
                .voters(votersOf(node))
                .replicaLimit(node.replicaLimit())
                .workload(settings.workload(node.brokerId, node.version(), features()))
                .logMemory(
                        bugs.remembersLog()
                                ? new SimLogMemory(machine.disk(), features().has(SimFeature.DATA_IDS))
                                : LogMemory.NONE)
                .configured(node.version().isEmpty() ? configured : configured.with(BrokerKeys.VERSION, node.version()))
                .diedLeading(List.copyOf(node.leadsUnderWay));
    }

    /** Kills the process of a node; does nothing if none is running. */
    public void kill(int id) {
        SimNode node = node(id);
        SimProcess process = node.machine().process();
        if (process == null || process.isDead()) {
            return;
        }
        trace(() -> "node " + id + " dies");
        process.kill();
        quorum.memory().crash(id);
        node.machine().clock().wake();
        node.voter = null;
        node.broker = null;
        invariants().crashed(id);
        world.network().died(process);
    }

    /** A node as seen by its broker. */
    private final class Host implements BrokerHost {
        private final SimNode node;

        Host(SimNode node) {
            this.node = node;
        }

        @Override
        public SimMachine machine() {
            return node.machine();
        }

        @Override
        public Set<UnfinishedLead> leadsUnderWay() {
            return node.leadsUnderWay;
        }

        @Override
        public void left(String because) {
            trace(() -> "broker " + node.id() + " has left: " + because);
            node.left = true;
            SimProcess leaving = node.machine().process();
            SimVoter voter = node.voter;
            long running =
                    voterIds().stream().filter(id -> node(id).voter != null).count();
            boolean endsQuorum =
                    voter != null && 2 * (running - 1) <= voterIds().size();
            if (voter != null && endsQuorum) { // it stays for the last saves of the other brokers
                voter.unit().promises().announceExit();
            }
            queue().after(endsQuorum ? 300 * MS : MS, () -> {
                if (node.machine().process() == leaving) {
                    kill(node.id());
                }
            });
        }

        @Override
        public void die() {
            kill(node.id());
        }
    }
}
