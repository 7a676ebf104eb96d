package io.muster.testkit.sim.nemesis;

import io.muster.agent.Partition;
import io.muster.metadata.image.PartitionState;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.work.CallFaults.Blocked;
import io.muster.testkit.sim.work.SimData;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Calls into the application throw or do not return. Each fault runs {@code onHit} when it affects a call. Not thread-safe. */
final class CallbackFaults {
    private static final List<Blocked> ENDLESS = List.copyOf(EnumSet.complementOf(EnumSet.of(Blocked.PREPARE)));

    private static final long SUPERVISOR_NS = 3_000_000_000L;
    private static final long OUTAGE_NS = 15_000_000_000L;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;

    CallbackFaults(SimCluster cluster, SplittableRandom random, Victims victims, FaultRound round) {
        this.cluster = cluster;
        this.random = random;
        this.victims = victims;
        this.round = round;
    }

    /** As if the disk were mounted late. */
    void failPrepare(Runnable onHit) {
        int id = victims.anyNode();
        if (cluster.node(id).broker() == null) {
            return;
        }
        Runnable repair = cluster.calls().failPrepare(id, onHit);
        if (random.nextBoolean()) {
            cluster.kill(id);
            round.within(1000, () -> cluster.start(id));
        }
        round.within(8000, repair);
    }

    void blockPrepare(Runnable onHit) {
        cluster.calls().block(victims.anyNode(), Blocked.PREPARE, onHit);
    }

    void blockCall(Runnable onHit) {
        cluster.calls().block(victims.anyBroker(), victims.any(ENDLESS), onHit);
    }

    void failLead(Runnable onHit) {
        restartAnyLeader().ifPresent(state -> {
            boolean ofBroker = random.nextBoolean();
            round.within(
                    30_000,
                    cluster.calls()
                            .failLead(
                                    (broker, partition) -> ofBroker
                                            ? broker == state.leader()
                                            : partition.resourceId()
                                                    == state.resource().id(),
                                    onHit));
        });
    }

    void poison(Runnable onHit) {
        restartAnyLeader()
                .map(SimData::name)
                .ifPresent(
                        poisoned -> cluster.calls().failLead((broker, partition) -> partition.equals(poisoned), onHit));
    }

    void crashInLead(Runnable onHit) {
        restartAnyLeader()
                .map(SimData::name)
                .ifPresent(deadly -> cluster.calls().crashInLead(deadly, id -> {
                    onHit.run();
                    round.after(SUPERVISOR_NS, () -> cluster.start(id));
                }));
    }

    void failDependency(Runnable onHit) {
        victims.anyLed(resource -> true).map(SimData::name).ifPresent(one -> {
            Predicate<Partition> depends =
                    random.nextBoolean() ? one::equals : partition -> partition.resourceId() == one.resourceId();
            round.after(OUTAGE_NS, cluster.calls().failLead((broker, partition) -> depends.test(partition), onHit));
            for (int id : cluster.liveBrokers()) {
                SimBroker process = Objects.requireNonNull(cluster.node(id).broker());
                process.failJobs();
                process.core().ownerships().stream()
                        .filter(ownership -> depends.test(ownership.partition()))
                        .forEach(ownership -> process.giveUp(ownership, "planted: the database is down"));
            }
        });
    }

    /** Hits the first two replicas of a partition. Their brokers restart, as after a bad deployment. */
    void breakReplicas(Runnable onHit) {
        victims.anyLed(resource -> true).ifPresent(state -> {
            List<Integer> broken =
                    List.of(state.replica(0), state.replicaCount() > 1 ? state.replica(1) : victims.anyBroker());
            BiPredicate<Integer, Partition> where = (broker, partition) -> broken.contains(broker)
                    && partition.resourceId() == state.resource().id();
            round.repairWithin(
                    30_000,
                    random.nextBoolean()
                            ? cluster.calls().failPrepare(where, onHit)
                            : cluster.calls().failLead(where, onHit));
            broken.forEach(this::restart);
        });
    }

    /** Returns a partition whose {@code lead} is therefore called soon. */
    private Optional<PartitionState> restartAnyLeader() {
        Optional<PartitionState> led = victims.anyLed(resource -> true);
        led.ifPresent(state -> restart(state.leader()));
        return led;
    }

    void restart(int id) {
        if (cluster.node(id).runs()) {
            cluster.kill(id);
            round.within(1000, () -> cluster.start(id));
        }
    }
}
