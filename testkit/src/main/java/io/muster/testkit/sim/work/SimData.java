package io.muster.testkit.sim.work;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.agent.Partition;
import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.world.SimProcess;
import io.muster.testkit.sim.world.SimWorld;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The data of all durable partitions of one cluster. It compares every committed batch with the contents of the disks: the last complete
 * copy is never forgotten (invariant 15), and no stale copy becomes ready without an unclean election (invariant 16). {@link LocalCopies}
 * checks the callbacks. Not thread-safe.
 */
public final class SimData {
    /** What the cause of a batch says if it gives a partition to a replica that is not known to have the data. */
    private static final String UNCLEAN = "unclean election";

    private final SimWorld world;
    private final Invariants invariants;
    private final Map<Partition, PartitionData> partitions = new LinkedHashMap<>();
    /** By broker, the process that accepts writes from leaders. */
    private final Map<Integer, SimProcess> servers = new HashMap<>();

    private final Map<DataEvent, Long> events = new EnumMap<>(DataEvent.class);

    public SimData(SimWorld world, Invariants invariants) {
        this.world = world;
        this.invariants = invariants;
    }

    /** Null if the partition is not durable. */
    @Nullable
    PartitionData find(Partition partition) {
        return partitions.get(partition);
    }

    private PartitionData of(PartitionState state) {
        return partitions.computeIfAbsent(
                new Partition(state.resource().name(), state.resource().id(), state.partition()),
                partition -> new PartitionData(world, partition));
    }

    void serve(int broker, SimProcess process) {
        servers.put(broker, process);
    }

    /** True if the broker's application answers {@code caller} now. */
    boolean answers(int broker, SimProcess caller) {
        SimProcess server = servers.get(broker);
        return server != null
                && !server.isDead()
                && !server.isPaused()
                && world.network().connected(caller.node(), server.node());
    }

    void count(DataEvent event) {
        events.merge(event, 1L, Long::sum);
    }

    /** The events so far, without the kinds that did not occur. */
    public Map<DataEvent, Long> events() {
        return new EnumMap<>(events);
    }

    // ---- what operators see and do

    /** The brokers whose disks have all acknowledged writes of a durable partition. */
    public List<Integer> completeCopies(PartitionState state) {
        return of(state).completeCopies();
    }

    /** True if a durable partition has a ready replica, and none that lacks an acknowledged write. */
    public boolean isReadySetComplete(PartitionState state) {
        return state.readyCount() > 0 && Arrays.stream(state.readyBrokers()).allMatch(of(state)::isComplete);
    }

    /** Replaces the disk of a stopped broker with an empty one. */
    public void replaceDisk(int broker) {
        partitions.values().forEach(data -> data.losing(broker));
        world.machine(broker).disk().replace();
    }

    /** The metadata is replaced by {@code first}, which may be older than the data. */
    public void beginGeneration(MetadataImage first) {
        count(DataEvent.RESTORES);
        for (Resource resource : first.resources()) {
            for (int p = 0; isDurable(resource) && p < resource.partitions(); p++) {
                PartitionState state = first.partitionAt(resource.slotOf(p));
                of(state).located = isReadySetComplete(state);
            }
        }
    }

    // ---- the log

    /** Checks the next committed batch. */
    public void accepted(Applied applied) {
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (before != null && after == null && isDurable(before.resource())) {
                of(before).giveUp();
            }
            if (after == null || !isDurable(after.resource())) {
                continue;
            }
            PartitionData data = of(after);
            if (before == null) {
                data.giveUp(); // after a restore, an operator may add a partition again that existed before
            } else {
                changed(data, before, after, applied);
            }
            data.writeSoon.run();
        }
    }

    /** The data of a replicated resource is the application's to check. */
    private static boolean isDurable(Resource resource) {
        return resource.stateKind() == StateKind.STATE_DURABLE && !resource.isReplicated();
    }

    private void changed(PartitionData data, PartitionState before, PartitionState after, Applied applied) {
        Cause cause = applied.batch().getCause();
        boolean byOperator = !cause.getRequestId().isEmpty() || cause.getKind() == CauseKind.OPERATOR;
        boolean unclean = cause.getSentence().contains(UNCLEAN)
                && ((after.leader() != NONE && !before.isReady(after.leader()))
                        || (byOperator && !Arrays.equals(before.readyBrokers(), after.readyBrokers())));
        if (unclean) {
            count(DataEvent.UNCLEAN_ELECTIONS);
        }
        if (Generation.isUnconfirmed(before, applied.offset()) && (byOperator || unclean || !data.located)) {
            // Only the operator knows where the data is. To resume with a wrong ready set is to give the data up.
            data.located = isReadySetComplete(after);
            if (after.leader() != NONE && !data.isComplete(after.leader())) {
                data.giveUp();
            }
        } else if (unclean) {
            data.giveUp();
        } else if (data.isWritten()) {
            checkRemembered(data, before, after, applied);
            checkNewlyReady(data, before, after, applied);
        }
    }

    /** While the ready set is empty, any replica may be the one with the data. */
    private void checkRemembered(PartitionData data, PartitionState before, PartitionState after, Applied applied) {
        boolean anyReady = before.readyCount() > 0;
        int[] known = anyReady ? before.readyBrokers() : before.replicas();
        int[] kept = anyReady ? after.readyBrokers() : after.replicas();
        // A resource that allows unclean elections leaves a last replica whose prepare fails; the election follows its
        // release.
        boolean beginsElection = before.resource().policy().failures().getUncleanElection()
                && before.dependsOn(before.leader())
                && after.releasing() == before.leader()
                && applied.batch().getCause().getKind() == CauseKind.READY_CHANGE;
        boolean forgotten = !beginsElection
                && Arrays.stream(known)
                        .anyMatch(id -> data.isComplete(id)
                                && !isLossAccepted(applied.before(), id)
                                && !hasLostDisk(applied.before(), id))
                && Arrays.stream(kept)
                        .noneMatch(id -> data.isComplete(id) || (anyReady && hasLostDisk(applied.after(), id)));
        invariants.judge(
                15,
                !forgotten,
                () -> "the last complete copy is forgotten at offset " + applied.offset() + ": brokers "
                        + data.completeCopies() + " have one, and " + before + " became " + after);
    }

    private void checkNewlyReady(PartitionData data, PartitionState before, PartitionState after, Applied applied) {
        for (int id : after.readyBrokers()) {
            if (!before.isReady(id) && !hasLostDisk(applied.after(), id)) {
                invariants.judge(
                        16,
                        data.isComplete(id),
                        () -> "a stale replica became ready without an unclean election at offset " + applied.offset()
                                + ": " + data.describe(id) + " of " + after);
            }
        }
    }

    private static boolean isLossAccepted(MetadataImage image, int broker) {
        return image.operations()
                .openOn(broker)
                .filter(OperationRecord::getAcceptsLoss)
                .isPresent();
    }

    /** True if the image names a disk that the broker no longer has. */
    private boolean hasLostDisk(MetadataImage image, int broker) {
        return image.broker(broker)
                .filter(known ->
                        !known.directoryId().equals(world.machine(broker).disk().id()))
                .isPresent();
    }
}
