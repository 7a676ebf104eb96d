package io.muster.testkit.sim.nemesis;

import io.muster.agent.Partition;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.world.DiskState;
import io.muster.testkit.sim.world.SimDisk;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.StreamSupport;

/** Ends the quorum, and begins a new generation of it from metadata that is older than the brokers' data. Not thread-safe. */
final class GenerationFaults {
    private static final long MS = 1_000_000;
    /** Longer than any lease in a simulated cluster. */
    private static final long LEASES_OVER_NS = 10_000 * MS;

    private static final long RESTART_EVERY_NS = 6000 * MS;
    /** These faults stop the whole cluster for a long time, so they are rarer than the others. */
    private static final int ONE_IN = 3;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;
    private final Set<Partition> createdAgain = new HashSet<>();
    private MetadataImage backup = MetadataImage.EMPTY;

    GenerationFaults(SimCluster cluster, SplittableRandom random, Victims victims, FaultRound round) {
        this.cluster = cluster;
        this.random = random;
        this.victims = victims;
        this.round = round;
    }

    /** In some rounds, takes a backup at a random moment. So a backup may be old, and may be restored several times. */
    void scheduleBackup() {
        if (backup.nextOffset() == 0) {
            backup = cluster.invariants().image();
        } else if (random.nextBoolean()) {
            round.within(30_000, () -> {
                if (!cluster.isReformatted()) { // brokers rightly reject a restore of the empty log
                    backup = cluster.invariants().image();
                }
            });
        }
    }

    boolean restore() {
        return random.nextInt(ONE_IN) == 0 && replaceQuorum(Generation.ofBackup(backup));
    }

    /** A voter falls behind, and then its disk is the only one left. */
    void recover(Runnable onHit) {
        SimVoter survivor = cluster.node(victims.anyVoter()).voter();
        if (random.nextInt(ONE_IN) != 0 || survivor == null || survivor.image().nextOffset() < backup.nextOffset()) {
            return;
        }
        MetadataImage left = survivor.image();
        round.within(5000, () -> {
            if (replaceQuorum(left)) {
                onHit.run();
            }
        });
    }

    /** The operator notices the mistake after two restarts of the brokers, and restores a backup. */
    boolean reformat() {
        MetadataImage left =
                random.nextBoolean() ? backup : cluster.invariants().image();
        return random.nextInt(ONE_IN) == 0
                && stopQuorum(() -> {
                    MetadataImage lost = cluster.invariants().image();
                    // A broker that declares no partitions may join any log.
                    cluster.nodeIds().forEach(cluster::returnFiles);
                    cluster.reformat();
                    restartBrokers(2, left, lost);
                });
    }

    /** An application declares its durable resources in the empty log. */
    private void createAgain(MetadataImage lost) {
        SimVoter controller = cluster.controller();
        List<Resource> durable = StreamSupport.stream(lost.resources().spliterator(), false)
                .filter(resource -> resource.stateKind() == StateKind.STATE_DURABLE)
                .toList();
        if (controller == null || durable.isEmpty()) {
            return;
        }
        Resource old = victims.any(durable);
        long offset = controller.image().nextOffset();
        CreateResourceRequest request = CreateResourceRequest.newBuilder()
                .setName(old.name())
                .setPartitions(old.partitions())
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .setOptions(ChangeOptions.newBuilder().setExpectedOffset(offset))
                .build();
        // The simulated disks and the oracles tell resources apart by their ids.
        Partition first = new Partition(old.name(), offset, 0);
        if (offset > 0 && !cluster.data().isKnown(first) && createdAgain.add(first)) {
            var unused = controller
                    .unit()
                    .submit(new AdminChange<>(
                            new CreateResource(request), request.getOptions(), CreateResourceReply.class));
        }
    }

    private void restartBrokers(int times, MetadataImage left, MetadataImage lost) {
        cluster.queue().after(RESTART_EVERY_NS, () -> {
            List<Integer> brokers =
                    cluster.nodeIds().stream().filter(cluster.shape()::isBroker).toList();
            if (times > 0) {
                brokers.forEach(cluster::killWithCopies);
                brokers.forEach(cluster::start);
                cluster.queue().after(RESTART_EVERY_NS / 2, () -> createAgain(lost));
                restartBrokers(times - 1, left, lost);
                return;
            }
            cluster.loseQuorum();
            cluster.queue().after(LEASES_OVER_NS, () -> {
                brokers.forEach(cluster::killWithCopies);
                // A broker without data may have joined the empty log. The operator resets it, as its error message
                // says.
                brokers.stream()
                        .map(id -> cluster.node(id).machine().disk())
                        .filter(disk -> disk.dataLogId().orElse(disk.durableLogId()) != lost.logId())
                        .forEach(SimDisk::unbind);
                cluster.beginGeneration(Generation.ofBackup(left));
                brokers.forEach(cluster::start);
            });
        });
    }

    private boolean replaceQuorum(MetadataImage left) {
        return stopQuorum(() -> cluster.beginGeneration(left));
    }

    private boolean stopQuorum(Runnable whenLeasesAreOver) {
        // A rehearsal promises a replicated workload that there is no restore.
        boolean possible = !(cluster.isRehearsal()
                        && StreamSupport.stream(
                                        cluster.invariants().image().resources().spliterator(), false)
                                .anyMatch(Resource::isReplicated))
                && !cluster.isReformatted()
                && !cluster.isQuorumLost()
                && cluster.quorum().isComplete()
                && cluster.voterIds().stream()
                        .allMatch(id -> cluster.node(id).machine().disk().state() == DiskState.WHOLE);
        if (possible) {
            cluster.loseQuorum();
            cluster.queue().after(LEASES_OVER_NS, whenLeasesAreOver);
        }
        return possible;
    }
}
