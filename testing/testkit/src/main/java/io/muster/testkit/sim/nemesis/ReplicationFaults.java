package io.muster.testkit.sim.nemesis;

import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.work.ReplicaFaults.Defect;
import io.muster.testkit.sim.work.SimFeature;
import java.util.Optional;
import java.util.SplittableRandom;

/** Replicas fail or fall behind while their brokers run. Each fault runs {@code onHit} when it has an effect. Not thread-safe. */
final class ReplicationFaults {
    private static final long LASTS_MAX_MS = 30_000;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;

    ReplicationFaults(SimCluster cluster, SplittableRandom random, Victims victims, FaultRound round) {
        this.cluster = cluster;
        this.random = random;
        this.victims = victims;
        this.round = round;
    }

    void fillDisk(Runnable onHit) {
        anyDurable().ifPresent(state -> add(anyReplica(state), Defect.FULL_DISK, onHit));
    }

    void lag(Runnable onHit) {
        victims.anyLed(Resource::isReplicated)
                .ifPresent(state -> add(
                        state.replica((state.indexOf(state.leader()) + 1) % state.replicaCount()),
                        Defect.LAGGING,
                        onHit));
    }

    void breakLink(Runnable onHit) {
        victims.anyLed(Resource::isReplicated).ifPresent(state -> add(state.leader(), Defect.BROKEN_LINK, onHit));
    }

    /** Needs declared partitions, which reveal the loss after a crash. A clone would share the damaged file without knowing. */
    void corrupt(Runnable onHit) {
        boolean hasClone = cluster.nodes().stream().anyMatch(node -> node.isCopy() && node.runs());
        if (cluster.features().has(SimFeature.STORED_PARTITIONS) && !hasClone) {
            anyDurable()
                    .map(state -> cluster.node(anyReplica(state)).broker())
                    .ifPresent(broker -> broker.corruptReplica(onHit));
        }
    }

    void slowCopies(Runnable onHit) {
        round.within(LASTS_MAX_MS, cluster.data().faults().slowCopies(id -> onHit.run()));
    }

    private Optional<PartitionState> anyDurable() {
        return victims.anyLed(resource -> resource.stateKind() == StateKind.STATE_DURABLE);
    }

    private int anyReplica(PartitionState state) {
        return state.replica(random.nextInt(state.replicaCount()));
    }

    private void add(int id, Defect defect, Runnable onHit) {
        cluster.trace(() -> "broker " + id + " has the defect " + defect);
        round.repairWithin(LASTS_MAX_MS, cluster.data().faults().add(id, defect, onHit));
    }
}
