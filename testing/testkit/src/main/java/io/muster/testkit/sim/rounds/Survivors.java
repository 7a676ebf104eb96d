package io.muster.testkit.sim.rounds;

import io.muster.agent.Ownership;
import io.muster.controller.placement.rules.Colocation;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.DataIds;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.testkit.invariant.HandledWork;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimSettings;
import io.muster.testkit.sim.work.CallJournal;
import io.muster.testkit.sim.work.ReplicaFaults.Defect;
import io.muster.testkit.sim.work.SimData;
import io.muster.testkit.sim.work.SimFiles;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the brokers that an incident has left really do, and what they could do. It reads their processes, calls, disks and faults. The log
 * only says which copies Muster can know to be complete. Not thread-safe.
 */
public final class Survivors {
    /** A ready or eligible replica, and the disk and data id that it was registered with. */
    private record Copy(int broker, String directoryId, String dataId, int discards) {}

    private final SimCluster cluster;

    /** By slot, the ready and eligible replicas when the partition last had a leader. */
    private final Map<Integer, List<Copy>> lastComplete = new HashMap<>();

    /** By slot, the ready replicas that a write needs. A raised minimum counts once the partition has reached it, or loses its leader during the copy. */
    private final Map<Integer, Integer> minimums = new HashMap<>();

    public Survivors(SimCluster cluster) {
        this.cluster = cluster;
        partitions().forEach(this::remember);
        cluster.invariants()
                .observe(applied -> applied.delta().partitions().forEach(change -> remember(change.after())));
    }

    private MetadataImage image() {
        return cluster.invariants().image();
    }

    public List<PartitionState> partitions() {
        MetadataImage image = image();
        return IntStream.range(0, image.tableSize())
                .filter(image::isUsed)
                .mapToObj(image::partitionAt)
                .toList();
    }

    private void remember(@Nullable PartitionState state) {
        if (state != null && state.leader() == PartitionState.NONE && state.isMoving()) {
            minimums.merge(state.slot(), Math.min(state.resource().minReady(), state.replicaCount()), Math::max);
        } else if (state != null && state.leader() != PartitionState.NONE) {
            if (state.readyCount() >= state.resource().minReady() || !minimums.containsKey(state.slot())) {
                minimums.put(state.slot(), state.resource().minReady());
            }
            lastComplete.put(
                    state.slot(),
                    Arrays.stream(state.replicas())
                            .filter(state::isComplete)
                            .mapToObj(id -> image().broker(id).orElseThrow())
                            .map(broker -> new Copy(
                                    broker.id(),
                                    broker.directoryId(),
                                    broker.dataId(),
                                    cluster.data().discards(broker.id(), SimData.name(state))))
                            .toList());
        }
    }

    // ---- what they do

    /** True if its leader serves, and acknowledges writes if enough healthy copies are left for that. */
    public boolean isServed(PartitionState state) {
        CallJournal.Entry calls = state.leader() == PartitionState.NONE ? null : calls(state, state.leader());
        Ownership led = calls == null ? null : calls.led();
        if (led == null || !led.isValid()) {
            return false;
        }
        return !state.resource().isReplicated()
                || acknowledgesWrites(state, led)
                || healthyCopies(state) < minimum(state);
    }

    /** Until a raised minimum is reached, a write needs every replica that has caught up, also one that has failed since (docs/replication.md). */
    private long minimum(PartitionState state) {
        long caughtUp = IntStream.concat(
                        lastComplete(state).mapToInt(Copy::broker),
                        Arrays.stream(state.replicas()).filter(id -> !state.isAdding(id) && !isHealthy(state, id)))
                .distinct()
                .count();
        return Math.max(
                minimums.getOrDefault(state.slot(), 1),
                Math.min(state.resource().minReady(), caughtUp));
    }

    private boolean acknowledgesWrites(PartitionState state, Ownership led) {
        return led.readySet().hasMinimum()
                && (state.readyCount() == 1
                        || Arrays.stream(state.readyBrokers())
                                .allMatch(id -> isPrepared(state, id)
                                        && !cluster.data().faults().has(id, Defect.BROKEN_LINK)));
    }

    /** The replicas that are ready, and really keep up with the leader. */
    public long replicas(PartitionState state) {
        return Arrays.stream(state.readyBrokers())
                .filter(id -> isPrepared(state, id)
                        && isComplete(state, id)
                        && (id == state.leader() || !cluster.data().faults().affects(id, state.resource())))
                .count();
    }

    private boolean isPrepared(PartitionState state, int id) {
        CallJournal.Entry calls = calls(state, id);
        return calls != null && calls.isPrepared();
    }

    private boolean isComplete(PartitionState state, int id) {
        return cluster.data().isComplete(SimData.name(state), id, id);
    }

    private CallJournal.@Nullable Entry calls(PartitionState state, int id) {
        SimBroker process = cluster.node(id).broker();
        return process == null ? null : process.journal().of(SimData.name(state));
    }

    // ---- what they could do

    /** Why no broker can serve or copy the partition; empty if one can. */
    public Optional<NeedsOperator> obstacle(PartitionState state) {
        if (2
                        * cluster.voterIds().stream()
                                .filter(id -> cluster.node(id).runs())
                                .count()
                <= cluster.voterIds().size()) {
            return Optional.of(NeedsOperator.NO_QUORUM);
        }
        if (state.resource().isPaused() && Generation.isUnconfirmed(state, image().nextOffset())) {
            return Optional.of(NeedsOperator.RESTORED_METADATA);
        }
        if (image().isParked(state.slot()) && cluster.calls().hasKilled(SimData.name(state))) {
            return Optional.of(NeedsOperator.PARKED);
        }
        // A leader hands over only to followers that can reach the minimum without it.
        boolean isCutOff = state.leader() != PartitionState.NONE
                && state.resource().isReplicated()
                && cluster.data().faults().has(state.leader(), Defect.BROKEN_LINK);
        if (suitable(state).count() < (isCutOff ? state.resource().minReady() : 1)) {
            return Optional.of(NeedsOperator.NO_SUITABLE_BROKER);
        }
        boolean hasData = state.resource().stateKind() != StateKind.STATE_DURABLE
                || healthyCopies(state) > 0
                || canElectByPosition(state);
        return hasData ? Optional.empty() : Optional.of(NeedsOperator.NO_COMPLETE_COPY);
    }

    /** How many replicas the healthy brokers could hold. A co-located partition stays with an anchor that waits for an operator. */
    public long possibleReplicas(PartitionState state) {
        PartitionState anchor = Colocation.anchor(image(), state);
        int wanted = state.resource().replicationFactor();
        boolean isBound = anchor != null && obstacle(anchor).isPresent();
        return suitable(state)
                .filter(id -> anchor == null || !isBound || (anchor.hasReplica(id) && anchor.indexOf(id) < wanted))
                .limit(wanted)
                .count();
    }

    private Stream<Integer> suitable(PartitionState state) {
        return cluster.liveBrokers().stream()
                .filter(id -> isHealthy(state, id)
                        && HandledWork.handles(image(), id, state)
                        && (!state.resource().requiredTags().equals(SimSettings.TAGS)
                                || SimSettings.hasTags(id, cluster.features())));
    }

    /** True if the broker runs, and has no fault that concerns the partition. */
    public boolean isHealthy(PartitionState state, int id) {
        return cluster.node(id).runs()
                && !cluster.calls().affects(id, SimData.name(state))
                && !cluster.data().faults().affects(id, state.resource());
    }

    private long healthyCopies(PartitionState state) {
        return lastComplete(state)
                .filter(copy -> isBack(state, copy)
                        && isComplete(state, copy.broker())
                        && (copy.dataId().isEmpty()
                                || copy.dataId().equals(cluster.data().dataId(copy.broker()))))
                .count();
    }

    /** After an unclean stop, any of the last complete copies may have the most writes, so all must report. */
    private boolean canElectByPosition(PartitionState state) {
        return (state.resource().isReplicated() || state.replicaCount() == 1)
                && lastComplete(state).allMatch(copy -> isBack(state, copy))
                && !looksMissing(state)
                && Arrays.stream(state.replicas())
                        .noneMatch(id -> cannotOpen(state, id) || isLostAfterReturn(state, id));
    }

    /** It left the ready set by returning from an unclean stop, and is down again. It may have writes that the others have lost. */
    private boolean isLostAfterReturn(PartitionState state, int id) {
        return !cluster.node(id).runs()
                && image().broker(id)
                        .filter(broker ->
                                broker.epoch() > state.leaderEpoch() && DataIds.hasStoppedUncleanly(broker.dataId()))
                        .isPresent();
    }

    /** The last complete copies have lost all their writes, and one is not listed. Unmounted files look the same. */
    private boolean looksMissing(PartitionState state) {
        SimFiles files = cluster.data().files();
        return state.isWritten()
                && lastComplete(state).noneMatch(copy -> files.hasData(SimData.name(state), copy.broker()))
                && !lastComplete(state).allMatch(copy -> files.isDeclared(SimData.name(state), copy.broker()));
    }

    /** Such a replica reports no position. Its broker runs, so the data oracle forbids discarding its writes. */
    private boolean cannotOpen(PartitionState state, int id) {
        return cluster.node(id).runs()
                && !isPrepared(state, id)
                && (cluster.calls().affects(id, SimData.name(state))
                        || cluster.data().faults().has(id, Defect.FULL_DISK));
    }

    /** True if the election after an unclean stop may wait for a while, because a replica that was not ready cannot report its position. */
    public boolean lacksStaleReplica(PartitionState state) {
        return state.resource().isReplicated()
                && healthyCopies(state) == 0
                && !Arrays.stream(state.replicas()).allMatch(id -> isHealthy(state, id));
    }

    private boolean isBack(PartitionState state, Copy copy) {
        return isHealthy(state, copy.broker())
                && copy.directoryId()
                        .equals(cluster.node(copy.broker()).machine().disk().id())
                && copy.discards() == cluster.data().discards(copy.broker(), SimData.name(state));
    }

    private Stream<Copy> lastComplete(PartitionState state) {
        return lastComplete.getOrDefault(state.slot(), List.of()).stream();
    }
}
