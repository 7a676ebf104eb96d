package io.muster.testkit.sim.nemesis;

import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.work.CallFaults;
import io.muster.testkit.sim.world.SimMachine;
import io.muster.testkit.sim.world.SimProcess;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Injects random faults, each for a while, until it is told to repair everything. Not thread-safe. */
public final class Nemesis {
    private static final long MS = 1_000_000;
    /** These last for a whole round, and strike at calls and decisions. */
    private static final Set<FaultKind> CONTINUOUS =
            EnumSet.of(FaultKind.CALLBACK_THROWS, FaultKind.BUSY_LOG, FaultKind.DELAYED_PIECE);

    private final SimCluster cluster;
    private final long everyMs;
    /** The enabled faults that it injects itself. */
    private final List<FaultKind> strikes;

    private final Set<FaultKind> enabled;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;
    private final RestartFaults restarts;
    private final Deploys deploys;
    private final GrayFaults gray;
    private final CallbackFaults callbacks;
    private final LinkFaults links;
    private final AddressFaults addresses;
    private final QuorumFaults quorum;
    private final DiskFaults disks;
    private final OlderCopyFault olderCopy;
    private final GenerationFaults generations;
    private final SiteFaults site;
    private final ReplicationFaults replication;
    private final Map<FaultKind, Long> struck = new EnumMap<>(FaultKind.class);

    /** @param everyMs mean pause between faults */
    public Nemesis(SimCluster cluster, Set<FaultKind> enabled, long everyMs, SplittableRandom random) {
        this.strikes = enabled.stream()
                .filter(kind -> !CONTINUOUS.contains(kind))
                .sorted()
                .toList();
        this.enabled = Set.copyOf(enabled);
        this.cluster = cluster;
        this.everyMs = everyMs;
        this.random = random;
        this.victims = new Victims(cluster, random);
        this.round = new FaultRound(cluster.queue(), random);
        this.restarts = new RestartFaults(cluster, random, victims, round);
        this.deploys = new Deploys(cluster, random, round);
        this.gray = new GrayFaults(cluster, random, victims, round);
        this.callbacks = new CallbackFaults(cluster, random, victims, round);
        this.links = new LinkFaults(cluster, random, victims, round);
        this.addresses = new AddressFaults(cluster, random, victims, round);
        this.quorum = new QuorumFaults(cluster, random, victims, round);
        this.disks = new DiskFaults(cluster, random, victims, round);
        this.olderCopy = new OlderCopyFault(cluster, random, victims, round);
        this.generations = new GenerationFaults(cluster, random, victims, round);
        this.site = new SiteFaults(cluster, random, victims, round);
        this.replication = new ReplicationFaults(cluster, random, victims, round);
    }

    public void start() {
        cluster.calls().throwing(enabled.contains(FaultKind.CALLBACK_THROWS));
        cluster.decisionFaults().rejectAppends(enabled.contains(FaultKind.BUSY_LOG));
        cluster.decisionFaults().delayPieces(enabled.contains(FaultKind.DELAYED_PIECE));
        round.next();
        generations.scheduleBackup();
        if (!strikes.isEmpty()) {
            strikeNowAndThen();
        }
    }

    private void strikeNowAndThen() {
        round.within(2 * everyMs, () -> {
            FaultKind kind = victims.any(strikes);
            if (!cluster.isReformatted() && strike(kind)) {
                hit(kind);
            }
            strikeNowAndThen();
        });
    }

    /** Injects one fault. From now on, nobody repairs lost hosts, full disks, broken replicas or replication links. */
    public void strikeForGood(FaultKind kind) {
        round.makePermanent();
        if (strike(kind)) {
            hit(kind);
        }
    }

    /** One kind of call of a broker never returns again. A restart or an expired lease then makes its partitions depend on that call. */
    public void hangForGood(CallFaults.Blocked call) {
        int id = victims.anyBroker();
        boolean isPrepare = call == CallFaults.Blocked.PREPARE;
        cluster.trace(() -> call + " hangs on broker " + id);
        arm(
                isPrepare ? FaultKind.ENDLESS_PREPARE : FaultKind.ENDLESS_CALL,
                onHit -> cluster.calls().block(id, call, onHit));
        round.after(5000 * MS, isPrepare ? () -> callbacks.restart(id) : () -> links.expireLease(id));
    }

    private void hit(FaultKind kind) {
        count(kind);
        cluster.trace(() -> "fault: " + kind);
    }

    /** Injects a fault that counts when it first has an effect. Returns false, because it has had none yet. */
    private boolean arm(FaultKind kind, Consumer<Runnable> fault) {
        AtomicBoolean counted = new AtomicBoolean();
        fault.accept(() -> {
            if (!counted.getAndSet(true)) {
                hit(kind);
            }
        });
        return false;
    }

    private boolean strike(FaultKind kind) {
        return switch (kind) {
            case KILL -> restarts.kill(false, 20_000);
            case DARK -> restarts.kill(true, 20_000);
            case FAST_RESTART -> restarts.kill(false, 300);
            case PAUSE -> gray.pause();
            case ISOLATION -> links.isolate();
            case CUT -> links.cut(true);
            case ONE_WAY_CUT -> links.cut(false);
            case RESET -> cluster.world().network().breakOne();
            case FALSE_REFUSAL -> addresses.refuseFalsely();
            case PROXY_EXIT -> arm(kind, addresses::exitProxy);
            case FORGED_DEATH -> addresses.forgeDeath();
            case WRONG_NAME -> addresses.misname();
            case SHARED_ADDRESS -> addresses.share();
            case SLOW_NETWORK -> links.slow();
            case ELECTION -> quorum.elect();
            case LATE_APPENDS -> quorum.holdAppends();
            case LAGGING_VOTER -> quorum.lag();
            case SNAPSHOT_INSTALL -> quorum.installSnapshot();
            case WIPED_DISK -> disks.wipe();
            case VOTER_CHANGE -> disks.replaceVoter();
            case STALE_DISK -> disks.cutLog();
            case PUT_BACK -> disks.putBack();
            case SLOW_DISK -> quorum.slowDisk();
            case STALLED_DISKS -> quorum.stallDisks();
            case QUORUM_GAP -> quorum.gap();
            case BROKER_VOTER_CUT -> links.cutBrokerFromVoter();
            case CONTROLLER_CUT -> links.cutControllerFromBrokers();
            case CPU_STARVATION -> gray.starve();
            case WALL_CLOCK_STEP -> gray.stepWallClock();
            case SUSPENDED -> gray.suspend();
            case CLONED_DIRECTORY -> cluster.startCopy(victims.anyNode());
            case DIFFERING_SETTINGS -> restarts.differ();
            case DUPLICATES -> links.duplicate();
            case CONTROLLER_CHASE -> restarts.chase();
            case SMALL_HEAPS -> restarts.shrinkHeaps();
            case DEPLOY -> deploys.start();
            case ROLLING_RESTART -> restarts.rollingRestart();
            case STALLED_LOOP -> gray.stallLoop();
            case UNHEALTHY -> gray.unhealthy();
            case GRACEFUL_STOP -> restarts.gracefulStop();
            case CALLBACK_HANGS -> gray.hangCallbacks();
            case PREPARE_FAILS -> arm(kind, callbacks::failPrepare);
            case ENDLESS_PREPARE -> arm(kind, callbacks::blockPrepare);
            case ENDLESS_CALL -> arm(kind, callbacks::blockCall);
            case LEAD_FAILS -> arm(kind, callbacks::failLead);
            case POISON -> arm(kind, callbacks::poison);
            case CRASH_IN_LEAD -> arm(kind, callbacks::crashInLead);
            case DEPENDENCY_OUTAGE -> arm(kind, callbacks::failDependency);
            case BROKEN_REPLICAS -> arm(kind, callbacks::breakReplicas);
            case LOST_BROKERS -> site.loseBrokers();
            case POWER_CUT -> site.cutPower();
            case EMPTY_DISKS -> site.emptyDisks();
            case FULL_DISK -> arm(kind, replication::fillDisk);
            case CORRUPT_REPLICA -> arm(kind, replication::corrupt);
            case LAGGING_FOLLOWER -> arm(kind, replication::lag);
            case BROKEN_REPLICATION_LINK -> arm(kind, replication::breakLink);
            case SLOW_COPIES -> arm(kind, replication::slowCopies);
            case FLAPPING_LINK -> links.flap();
            case MASS_ISOLATION -> links.isolateMany();
            case MISSING_PARTITION -> disks.loseFile();
            case UNSEEN_FILES -> disks.hideFiles();
            case OLDER_COPY -> arm(kind, olderCopy::strike);
            case UNFLUSHED_WRITES -> disks.loseUnflushedWrites();
            case REFORMAT -> generations.reformat();
            case LOST_DATA_DISK -> disks.loseData();
            case RESTORE -> generations.restore();
            case RECOVERY -> arm(kind, generations::recover);
            case LOST_TAIL -> {
                quorum.loseNextTail();
                yield false; // the quorum counts it when it happens
            }
            case CALLBACK_THROWS, BUSY_LOG, DELAYED_PIECE -> false;
        };
    }

    /** Counts a fault from any source. */
    public void count(FaultKind kind) {
        struck.merge(kind, 1L, Long::sum);
    }

    /** The faults so far, by kind, without the kinds that did not occur. */
    public Map<FaultKind, Long> faults() {
        Map<FaultKind, Long> all = new EnumMap<>(struck);
        all.merge(FaultKind.LOST_TAIL, cluster.quorum().lostTails(), Long::sum);
        all.merge(FaultKind.SNAPSHOT_INSTALL, cluster.quorum().snapshotInstalls(), Long::sum);
        all.merge(FaultKind.CALLBACK_THROWS, cluster.calls().thrown(), Long::sum);
        all.merge(FaultKind.CALLBACK_HANGS, cluster.calls().hung(), Long::sum);
        all.merge(FaultKind.BUSY_LOG, cluster.decisionFaults().rejections(), Long::sum);
        all.merge(FaultKind.DELAYED_PIECE, cluster.decisionFaults().delays(), Long::sum);
        all.values().removeIf(n -> n == 0);
        return all;
    }

    /** Ends all faults: repairs every link, process and node. If the quorum is being restored, time passes until that is done. */
    public void heal() {
        round.next();
        cluster.decisionFaults().rejectAppends(false);
        cluster.decisionFaults().delayPieces(false);
        while (cluster.isQuorumLost() || cluster.isReformatted()) {
            cluster.runFor(100 * MS);
        }
        cluster.calls().heal();
        cluster.data().faults().heal();
        cluster.world().network().healAll();
        cluster.world().addresses().healAll();
        cluster.stopCopies();
        quorum.heal();
        deploys.finish();
        List.copyOf(cluster.nodes()).forEach(this::heal);
        cluster.trace(() -> "everything is repaired");
    }

    private void heal(SimNode node) {
        SimMachine machine = node.machine();
        machine.setWallOffMs(0);
        machine.advertise(node.id());
        machine.clock().wake();
        if (node.differs()) {
            cluster.differ(node.id(), null);
            cluster.kill(node.id());
        }
        if (node.replicaLimit() > 0) {
            node.setReplicaLimit(0);
            cluster.kill(node.id());
        }
        disks.heal(node.id());
        cluster.returnFiles(node.id());
        SimProcess process = machine.process();
        if (process != null && process.isPaused()) {
            process.resume();
        }
        if (process != null) {
            process.cpu().heal();
        }
        SimVoter voter = node.voter();
        if (voter != null) {
            voter.stall(false);
        }
        SimBroker broker = node.broker();
        if (broker != null) {
            broker.health("");
            broker.hang(false);
        }
        cluster.start(node.id());
    }
}
