package io.muster.testkit.sim.run;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.AgentState;
import io.muster.config.BrokerKeys;
import io.muster.controller.decide.handover.MoveLeader;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Losses;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.nemesis.Nemesis;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.rounds.ClusterOrders;
import io.muster.testkit.sim.world.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Invariants 18 and 19: one fault in a converged cluster, and what it costs. Not thread-safe. */
final class ContainmentTrials {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1000 * MS;
    private static final int NO_VICTIM = -1;

    /** After an overload, everything must be served within this time. */
    private static final long RECOVERY_SECONDS = 5;

    private final SimCluster cluster;
    private final Nemesis nemesis;
    private final SplittableRandom random;

    ContainmentTrials(SimCluster cluster, Nemesis nemesis, SplittableRandom random) {
        this.cluster = cluster;
        this.nemesis = nemesis;
        this.random = random;
    }

    /** Invariant 18: a fault releases no partition that it does not touch. Pauses are covered only by a grace period. */
    void bystanders() {
        boolean hasGrace = cluster.settings().common().get(BrokerKeys.LEASE_GRACE_MS) > 0;
        switch (random.nextInt(hasGrace ? 3 : 1)) {
            case 1 -> pause(cluster.quorum().leader(), 6000, true);
            case 2 -> pause(cluster.liveBrokers().last(), 1900, false);
            default -> slowRelease();
        }
    }

    /** Invariant 18: while the voters renew the leases, a fault of the control plane costs none. */
    void controlPlaneFault() {
        int leader = cluster.quorum().leader();
        List<Integer> brokers = cluster.liveBrokers().stream()
                .filter(id -> !cluster.shape().isVoter(id))
                .toList();
        switch (random.nextInt(brokers.isEmpty() ? 3 : 5)) {
            case 0 -> stallDisks(random.nextLong(2, 21));
            case 1 -> isolateController();
            case 2 -> lagFollower(leader % cluster.shape().voters() + 1);
            case 3 -> cut(FaultKind.CONTROLLER_CUT, leader, brokers);
            default ->
                cut(
                        FaultKind.BROKER_VOTER_CUT,
                        1 + random.nextInt(cluster.shape().voters()),
                        List.of(brokers.get(random.nextInt(brokers.size()))));
        }
    }

    void stallDisks(long seconds) {
        cluster.quorum().stallDisks(true);
        moveOneLeader();
        keepsLeases(
                FaultKind.STALLED_DISKS,
                NO_VICTIM,
                seconds,
                () -> cluster.quorum().stallDisks(false));
    }

    /** A broker that follows this voter misses the revoke until it switches its feed. */
    void lagFollower(int follower) {
        cluster.quorum().lag(follower);
        moveOneLeader();
        keepsLeases(
                FaultKind.LAGGING_VOTER, NO_VICTIM, 8, () -> cluster.quorum().lag(-1));
    }

    void isolateController() {
        int leader = cluster.quorum().leader();
        keepsLeases(
                FaultKind.ISOLATION, leader, 5, cluster.world().network().separate(List.of(leader), cluster.nodeIds()));
    }

    /** The cut lasts longer than the controller tolerates a broker without a session. */
    void cut(FaultKind kind, int voter, List<Integer> brokers) {
        keepsLeases(kind, NO_VICTIM, 12, cluster.world().network().separate(List.of(voter), brokers));
    }

    private void keepsLeases(FaultKind kind, int victim, long seconds, Runnable repair) {
        nemesis.count(kind);
        cluster.trace(() -> "single fault: " + kind);
        Map<Integer, Long> before = count(ContainmentTrials::gaps, victim);
        cluster.runFor(seconds * SECOND);
        repair.run();
        cluster.runFor(4 * SECOND);
        judge(18, before, count(ContainmentTrials::gaps, victim), "a healthy broker lost its lease: " + kind.label());
    }

    /** Invariant 18: raising the format level during a hand-over costs no lease. */
    void finalizeLevel(ClusterOrders orders) {
        Map<Integer, Long> before = count(ContainmentTrials::gaps, NO_VICTIM);
        moveOneLeader();
        orders.finalizeLevel(cluster.invariants().image());
        cluster.runFor(5 * SECOND);
        judge(18, before, count(ContainmentTrials::gaps, NO_VICTIM), "a new format level cost a broker its lease");
    }

    private void slowRelease() {
        Map<Integer, Long> before = count(ContainmentTrials::gaps, NO_VICTIM);
        cluster.calls().slowRelease(true);
        moveOneLeader();
        cluster.runFor(10 * SECOND);
        cluster.calls().slowRelease(false);
        judge(18, before, count(ContainmentTrials::gaps, NO_VICTIM), "a slow release cost a broker its lease");
    }

    private void moveOneLeader() {
        MetadataImage image = cluster.invariants().image();
        SimVoter controller = cluster.controller();
        List<PartitionState> movable = IntStream.range(0, image.tableSize())
                .filter(image::isUsed)
                .mapToObj(image::partitionAt)
                .filter(state -> state.leader() != PartitionState.NONE && state.readyCount() > 1)
                .toList();
        if (controller != null && !movable.isEmpty()) {
            PartitionState state = movable.get(random.nextInt(movable.size()));
            int[] ready = state.readyBrokers();
            var unused = controller
                    .unit()
                    .submit(new MoveLeader(MovePartitionRequest.newBuilder()
                            .setResource(state.resource().name())
                            .setPartition(state.partition())
                            .setTo(ready[0] == state.leader() ? ready[1] : ready[0])
                            .build()));
        }
    }

    /** @param losesWork the pause is long enough for the node's own broker to be fenced */
    private void pause(int node, long ms, boolean losesWork) {
        int victim = losesWork ? node : NO_VICTIM;
        Map<Integer, Long> before = count(SimBroker::lapses, victim);
        SimProcess process = processOf(cluster.node(node));
        nemesis.count(FaultKind.PAUSE);
        process.pause();
        cluster.runFor(ms * MS);
        process.resume();
        cluster.runFor(15 * SECOND);
        judge(18, before, count(SimBroker::lapses, victim), "a pause of node " + node + " released bystanders");
    }

    /** Invariant 19: when all nodes have enough CPU again, everything is served soon. It stays so, although releases are slow. */
    void overload() {
        List<SimProcess> processes = new ArrayList<>();
        for (SimNode node : cluster.nodes()) {
            if (node.runs()) {
                processes.add(processOf(node));
            }
        }
        Set<Integer> lostEarlier = cluster.liveBrokers().stream()
                .filter(id -> lossesOf(id).count() > 0)
                .collect(Collectors.toSet());
        nemesis.count(FaultKind.CPU_STARVATION);
        processes.forEach(process -> process.cpu().starve(random.nextLong(10 * MS, 300 * MS)));
        cluster.runFor(20 * SECOND);
        processes.forEach(process -> process.cpu().heal());

        long deadlineNs = cluster.queue().nowNs() + RECOVERY_SECONDS * SECOND;
        Optional<String> unserved = unserved(lostEarlier);
        while (unserved.isPresent() && cluster.queue().nowNs() < deadlineNs) {
            cluster.runFor(50 * MS);
            unserved = unserved(lostEarlier);
        }
        cluster.invariants()
                .judge(19, unserved.isEmpty(), RECOVERY_SECONDS + " s after an overload, " + unserved.orElse(""));
        cluster.runFor(Math.max(0, deadlineNs - cluster.queue().nowNs()));

        Map<Integer, Long> before = count(ContainmentTrials::gaps, NO_VICTIM);
        cluster.calls().slowRelease(true);
        moveOneLeader();
        cluster.runFor(15 * SECOND);
        cluster.calls().slowRelease(false);
        judge(19, before, count(ContainmentTrials::gaps, NO_VICTIM), "the repair after an overload cost a lease");
    }

    /**
     * A broker without a lease, or a partition that could be led and has no valid ownership.
     *
     * @param lostEarlier brokers that earlier faults may have brought into the flapping back-off; they cannot lead while it keeps them fenced
     */
    Optional<String> unserved(Set<Integer> lostEarlier) {
        MetadataImage image = cluster.invariants().image();
        for (int id : cluster.liveBrokers()) {
            SimBroker broker = brokerOf(id);
            long valid = broker.core().ownerships().stream()
                    .filter(Ownership::isValid)
                    .count();
            int leads = image.work(id).leaders();
            if (valid < leads || (leads > 0 && broker.core().state() != AgentState.ACTIVE)) {
                return Optional.of("broker " + id + " serves " + valid + " of " + leads + " partitions");
            }
        }
        Set<Integer> candidates = new TreeSet<>(cluster.liveBrokers());
        candidates.removeIf(id -> lostEarlier.contains(id)
                && lossesOf(id).isWaiting(image.clockMs())
                && image.broker(id).filter(Broker::isUnfenced).isEmpty());
        return cluster.invariants().notLed(candidates);
    }

    private Losses lossesOf(int id) {
        return cluster.invariants().image().broker(id).map(Broker::losses).orElse(Losses.NONE);
    }

    private static long gaps(SimBroker broker) {
        return broker.lapses() + broker.suspensions();
    }

    private Map<Integer, Long> count(ToLongFunction<SimBroker> events, int victim) {
        Map<Integer, Long> counts = new TreeMap<>();
        cluster.liveBrokers().forEach(id -> counts.put(id, events.applyAsLong(brokerOf(id))));
        counts.remove(victim);
        return counts;
    }

    private void judge(int invariant, Map<Integer, Long> before, Map<Integer, Long> after, String otherwise) {
        cluster.invariants()
                .judge(invariant, before.equals(after), otherwise + "; lapses by broker: " + before + " -> " + after);
    }

    private SimBroker brokerOf(int id) {
        return Objects.requireNonNull(cluster.node(id).broker());
    }

    private static SimProcess processOf(SimNode node) {
        return Objects.requireNonNull(node.machine().process());
    }
}
