package io.muster.testkit.sim.nemesis;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.work.CallFaults.Blocked;
import io.muster.testkit.sim.work.SimData;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Calls into the application throw or do not return. Each fault runs {@code onHit} when it affects a call. Not thread-safe. */
final class CallbackFaults {
    private static final List<Blocked> ENDLESS = List.copyOf(EnumSet.complementOf(EnumSet.of(Blocked.PREPARE)));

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

    /** Returns a partition whose {@code lead} is therefore called soon. */
    private Optional<PartitionState> restartAnyLeader() {
        MetadataImage image = cluster.invariants().image();
        List<PartitionState> led = IntStream.range(0, image.tableSize())
                .filter(image::isUsed)
                .mapToObj(image::partitionAt)
                .filter(state -> state.leader() != PartitionState.NONE)
                .toList();
        if (led.isEmpty()) {
            return Optional.empty();
        }
        PartitionState state = victims.any(led);
        cluster.kill(state.leader());
        round.within(1000, () -> cluster.start(state.leader()));
        return Optional.of(state);
    }
}
