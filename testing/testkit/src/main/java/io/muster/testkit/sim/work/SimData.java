package io.muster.testkit.sim.work;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.agent.Partition;
import io.muster.agent.core.base.CreatedFiles;
import io.muster.agent.core.base.LocalData;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.DataIds;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.world.SimDisk;
import io.muster.testkit.sim.world.SimMachine;
import io.muster.testkit.sim.world.SimProcess;
import io.muster.testkit.sim.world.SimWorld;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data of all durable partitions of one cluster. It compares every committed batch with the contents of the disks: the last complete
 * copy is never forgotten (invariant 15), and no stale copy becomes ready without an unclean election (invariant 16). No decision gives up an
 * acknowledged write without consent (invariant 22). {@link SimLogs} has the replicated partitions, and {@link LocalCopies}
 * checks the callbacks. Not thread-safe.
 */
public final class SimData {

    private final SimWorld world;
    private final Invariants invariants;
    private final Map<Partition, PartitionData> partitions = new LinkedHashMap<>();
    /** By broker, the process that accepts writes from leaders. */
    private final Map<Integer, SimProcess> servers = new HashMap<>();

    private final Map<DataEvent, Long> events = new EnumMap<>(DataEvent.class);

    private final SimFeatures features;
    private final SimLogs logs;

    /** Durable and replicated partitions. */
    private final Map<Partition, StoredPartition> all = new LinkedHashMap<>();

    private final SimFiles files;
    private final LostHistory lostHistory;

    /** The partitions of the old log while the voters have a reformatted one; otherwise null. */
    private @Nullable Set<Partition> beforeReformat;

    private final Map<Map.Entry<Integer, Partition>, Integer> discards = new HashMap<>();
    private final ReplicaFaults faults = new ReplicaFaults();
    /** The brokers of which a clone has started with another data id. */
    private final Set<Integer> cloned = new HashSet<>();

    /** By broker, its last start before it got an older copy with the same data id. Only the controller can notice that. */
    private final Map<Integer, Integer> restoredAfterStart = new TreeMap<>();

    public SimData(SimWorld world, Invariants invariants, SimFeatures features) {
        this.features = features;
        this.logs = new SimLogs(invariants, features, this::count, all::put, this::isAssumed);
        this.files = new SimFiles(all, features, invariants::image, logs);
        this.lostHistory = new LostHistory(invariants);
        this.world = world;
        this.invariants = invariants;
    }

    public SimLogs logs() {
        return logs;
    }

    public SimFiles files() {
        return files;
    }

    private boolean isAssumed(Partition partition, int broker) {
        return files.isAssumed(partition, broker);
    }

    public boolean isKnown(Partition partition) {
        return all.containsKey(partition);
    }

    public ReplicaFaults faults() {
        return faults;
    }

    public static Partition name(PartitionState state) {
        return new Partition(state.resource().name(), state.resource().id(), state.partition());
    }

    /** Null if the partition is stateless or replicated. */
    @Nullable
    PartitionData find(Partition partition) {
        return partitions.get(partition);
    }

    private PartitionData of(PartitionState state) {
        return partitions.computeIfAbsent(name(state), partition -> {
            PartitionData data = new PartitionData(world, partition);
            all.put(partition, data);
            return data;
        });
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
        features.useIf(event == DataEvent.WRITES, SimFeature.DURABLE);
        features.useIf(event == DataEvent.REPLICATED_WRITES, SimFeature.REPLICATED);
    }

    /** The events so far, without the kinds that did not occur. */
    public Map<DataEvent, Long> events() {
        return new EnumMap<>(events);
    }

    /** What the generated application declares when it starts. A clone of a directory has a data id of its own, and declares no partitions. */
    LocalData declare(SimMachine machine, int broker) {
        if (!features.has(SimFeature.DATA_IDS)) {
            return LocalData.UNKNOWN;
        }
        if (machine.id() != broker) {
            cloned.add(broker);
        }
        boolean declares = features.has(SimFeature.STORED_PARTITIONS) && machine.id() == broker;
        List<Partition> stored = declares ? files.visible(broker) : List.of();
        if (features.has(SimFeature.STORED_PARTITIONS)) {
            lostHistory.retain(broker, stored);
        }
        for (Partition partition : stored) {
            features.use(SimFeature.STORED_PARTITIONS);
            features.useIf(
                    invariants
                            .image()
                            .partition(partition.resourceId(), partition.number())
                            .filter(state -> state.hasReplica(broker))
                            .isEmpty(),
                    SimFeature.ORPHANS);
        }
        OptionalLong logId = declares && stored.isEmpty()
                ? OptionalLong.empty()
                : machine.disk().dataLogId();
        CreatedFiles created = declares ? new SimCreatedFiles(machine.disk().createdFiles()) : CreatedFiles.UNTRACKED;
        return new LocalData(
                dataId(machine.id()),
                stored,
                declares ? LocalData.Listing.COMPLETE : LocalData.Listing.EXEMPT,
                true,
                logId,
                machine.disk()::setDataLogId,
                created,
                () -> {},
                new SimDataStamp(machine.disk(), world.queue()));
    }

    /** Changes whenever the application's data may have lost writes. */
    public String dataId(int machine) {
        SimDisk disk = world.machine(machine).disk();
        String origin = "data-" + machine + "-" + disk.replacements();
        return disk.uncleanStops() == 0
                ? origin
                : DataIds.afterUncleanStop(origin, Integer.toString(disk.uncleanStops()));
    }

    // ---- what operators see and do

    /** The durable and replicated partitions on a broker's disk. */
    public List<Partition> stored(int broker) {
        return files.visible(broker);
    }

    /** True if a broker that runs on this machine lacks no acknowledged write of the partition. */
    public boolean isComplete(Partition partition, int broker, int machine) {
        PartitionLog log = logs.find(partition);
        PartitionData data = find(partition);
        return log != null ? log.isComplete(machine) : data == null || data.isComplete(broker);
    }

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
        eraseFiles(broker);
        world.machine(broker).disk().replace();
    }

    private void eraseFiles(int broker) {
        all.values().forEach(stored -> stored.erase(broker));
        lostHistory.retain(broker, List.of());
        loseLogs(broker);
    }

    /** Copies a broker's data directory, and returns the action that restores the copy while the broker is stopped. */
    public Runnable copyDirectory(int broker) {
        SimDisk disk = world.machine(broker).disk();
        long stamp = disk.dataStamp();
        Set<Map.Entry<Long, Integer>> created = Set.copyOf(disk.createdFiles());
        List<Runnable> copies = all.values().stream()
                .filter(stored -> stored.hasCopy(broker))
                .map(stored -> stored.backUp(broker))
                .toList();
        return () -> {
            eraseFiles(broker);
            all.keySet().forEach(partition -> discards.merge(Map.entry(broker, partition), 1, Integer::sum));
            copies.forEach(Runnable::run);
            disk.createdFiles().clear();
            disk.createdFiles().addAll(created);
            disk.setDataStamp(stamp);
        };
    }

    /** A stopped broker has lost data and kept its data id. The controller must notice that when its next process registers. */
    public void awaitRegistration(int broker) {
        restoredAfterStart.put(broker, world.machine(broker).disk().starts());
    }

    private boolean isUnnoticedCopy(Broker known) {
        return known.startNumber() <= restoredAfterStart.getOrDefault(known.id(), -1);
    }

    /** Gives the brokers that await their registration on an older copy a new data id, as {@code reportLoss} does. They must restart. */
    public List<Integer> reportUnnoticedCopies() {
        List<Integer> unnoticed = restoredAfterStart.keySet().stream()
                .filter(id ->
                        invariants.image().broker(id).map(this::isUnnoticedCopy).orElse(true))
                .toList();
        unnoticed.forEach(id -> world.machine(id).disk().changeDataId());
        restoredAfterStart.clear();
        return unnoticed;
    }

    /** Deletes the replicated logs of a stopped machine. */
    public void loseLogs(int machine) {
        logs.damage(machine, (partition, log) -> log.lose(machine));
    }

    /** A stopped broker loses the last writes of every partition, and gets a new data id. */
    public void loseTails(int broker, int writes) {
        partitions.values().forEach(data -> data.loseTail(broker));
        logs.damage(broker, (partition, log) -> log.loseTail(broker, writes));
        world.machine(broker).disk().countUncleanStop();
    }

    /** True if a fault has deleted a durable partition that the metadata still lists as ready on the broker. */
    public boolean lacksReadyCopy(int broker) {
        MetadataImage image = invariants.image();
        return image.work(broker)
                .replicaSlots()
                .mapToObj(image::partitionAt)
                .anyMatch(state -> isDurable(state.resource())
                        && state.isReady(broker)
                        && of(state).isMissing(broker));
    }

    /** A stopped broker loses one partition, and keeps its data id. */
    public void loseFile(int broker, Partition lost) {
        Optional.ofNullable(find(lost)).ifPresent(data -> data.loseFile(broker));
        logs.damage(broker, (partition, log) -> {
            if (partition.equals(lost)) {
                log.lose(broker);
            }
        });
    }

    /** A running broker finds a partition corrupt, and deletes it. */
    void discard(int broker, Partition lost) {
        discards.merge(Map.entry(broker, lost), 1, Integer::sum);
        lostHistory.remove(broker, lost);
        Optional.ofNullable(find(lost)).ifPresent(data -> data.loseFile(broker));
        Optional.ofNullable(logs.find(lost)).ifPresent(log -> log.discard(broker));
    }

    /** How often the broker has deleted a corrupt copy of the partition, or has had it replaced by an older one. */
    public int discards(int broker, Partition partition) {
        return discards.getOrDefault(Map.entry(broker, partition), 0);
    }

    /**
     * The metadata was restored or recovered from {@code image}.
     *
     * @param isNotKept whether a running broker has yet to complete its first {@code prepare} of a partition, or is dropping it
     */
    public void restored(MetadataImage image, BiPredicate<Partition, Integer> isNotKept) {
        count(DataEvent.RESTORES);
        Set<Partition> old = beforeReformat;
        if (old != null) {
            world.machineIds()
                    .forEach(id -> partitions.keySet().stream()
                            .filter(each -> !old.contains(each))
                            .forEach(each -> files.erase(each, id)));
            partitions.keySet().retainAll(old);
            all.keySet().retainAll(old);
            beforeReformat = null;
        }
        logs.restored();
        lostHistory.clear();
        forEachWrittenCopy((partition, id) -> {
            if (image.partition(partition.resourceId(), partition.number()).isEmpty()
                    && !invariants.excuses(Exemption.UNFINISHED_COPY, isNotKept.test(partition, id))) {
                keep(partition, id);
            }
        });
    }

    /** Only an inventory keeps a copy, and only one that its broker declares. */
    private void keep(Partition partition, int broker) {
        if (!invariants.excuses(
                Exemption.UNLISTED_COPY, !files.isDeclared(partition, broker) || cloned.contains(broker))) {
            lostHistory.add(broker, partition);
        }
    }

    /** The voters are about to start with an empty log. */
    public void reformatted() {
        beforeReformat = Set.copyOf(all.keySet());
        lostHistory.clear();
        forEachWrittenCopy((partition, id) -> {
            if (files.isAssumed(partition, id) && !invariants.excuses(Exemption.UNREPORTED_LOSS, cloned.contains(id))) {
                lostHistory.add(id, partition);
            }
        });
    }

    private void forEachWrittenCopy(BiConsumer<Partition, Integer> action) {
        all.forEach((partition, stored) -> world.machineIds()
                .filter(id -> stored.isWritten() && stored.hasData(id))
                .forEach(id -> action.accept(partition, id)));
    }

    /** The cluster has been idle for a while. */
    public void idle() {
        logs.expectRecorded();
    }

    void checkUntouched(int machine, Partition partition, String verb) {
        if (isKnown(partition)) {
            lostHistory.checkUntouched(machine, partition, verb);
        }
    }

    // ---- the log

    /** Checks the next committed batch. */
    public void accepted(Applied applied, Circumstances circumstances) {
        for (ImageDelta.BrokerChange change : applied.delta().brokers()) {
            Optional.ofNullable(change.after()).filter(Broker::isUnfenced).ifPresent(logs::unfenced);
        }
        applied.delta().created().stream()
                .filter(resource -> resource.stateKind() != StateKind.STATE_DURABLE)
                .forEach(resource -> lostHistory.removeNamed(resource.name()));
        for (PartitionState state : circumstances.resumedWithLoss(applied)) {
            if (state.resource().isReplicated() || !isReadySetComplete(state)) {
                giveUp(state, applied.offset());
            }
        }
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            PartitionState either = Objects.requireNonNull(after != null ? after : before);
            if (either.resource().stateKind() != StateKind.STATE_DURABLE) {
                continue;
            }
            if (before == null && beforeReformat == null) {
                lostHistory.checkCreation(name(either), applied.before());
            }
            if (before == null || after == null) {
                // A deletion; or a creation, which after a restore may repeat that of a partition on an unknown broker.
                giveUp(either, applied.offset());
            } else {
                changed(before, after, applied, circumstances);
            }
            if (after != null && isDurable(after.resource())) {
                of(after).writeSoon.run();
            }
        }
    }

    private void giveUp(PartitionState state, long offset) {
        if (state.resource().isReplicated()) {
            logs.of(name(state)).giveUp(offset);
        } else {
            of(state).giveUp();
        }
    }

    private static boolean isDurable(Resource resource) {
        return resource.stateKind() == StateKind.STATE_DURABLE && !resource.isReplicated();
    }

    private void changed(PartitionState before, PartitionState after, Applied applied, Circumstances circumstances) {
        if (Circumstances.isElectionWithoutReady(applied, before, after)) {
            count(DataEvent.UNCLEAN_ELECTIONS);
        } else if (!Generation.isUnconfirmed(before, applied.offset()) && before.leaderEpoch() > 0) {
            checkRemoval(before, after, applied, circumstances);
        }
        if (circumstances.relocates(applied, before)) {
            checkRelocation(after, applied);
        }
        Arrays.stream(after.readyBrokers()).forEach(id -> lostHistory.remove(id, name(after)));
        if (after.resource().isReplicated()) {
            logs.changed(before, after, applied, circumstances);
        } else {
            copiesChanged(before, after, applied, circumstances);
        }
    }

    /** A reassignment may pass over a newer copy only on a broker that has not returned since the restore, and then keeps that copy. */
    private void checkRelocation(PartitionState after, Applied applied) {
        MetadataImage image = applied.before();
        Partition partition = name(after);
        int holder = after.target();
        if (isComplete(partition, holder, holder)) {
            return;
        }
        List<Integer> better = (after.resource().isReplicated()
                        ? logs.of(partition).betterThan(holder)
                        : completeCopies(after))
                .stream()
                        .filter(id -> !invariants.excuses(Exemption.MISSING_FILE, !files.isAssumed(partition, id)))
                        .filter(id -> !invariants.excuses(
                                Exemption.UNREPORTED_LOSS, cloned.contains(id) || cloned.contains(holder)))
                        .toList();
        IntPredicate isAway = id -> !after.hasReplica(id)
                && image.broker(id)
                        .filter(broker -> broker.inventory().getGeneration() == Generation.of(image.nextOffset()))
                        .isEmpty();
        invariants.judge(
                22,
                better.stream().allMatch(id -> invariants.excuses(Exemption.ABSENT_SINCE_RESTORE, isAway.test(id))),
                () -> staleElection(after, better));
        better.forEach(id -> keep(partition, id));
        giveUp(after, applied.offset());
    }

    private void copiesChanged(
            PartitionState before, PartitionState after, Applied applied, Circumstances circumstances) {
        PartitionData data = of(after);
        boolean isUnconfirmed = Generation.isUnconfirmed(before, applied.offset());
        if (circumstances.acceptsLoss(applied, before, after) && !(isUnconfirmed && isReadySetComplete(after))) {
            data.giveUp();
        } else if (isUnconfirmed || Circumstances.isElectionWithoutReady(applied, before, after)) {
            if (after.leader() != NONE && !data.isComplete(after.leader())) {
                checkStaleElection(data, before, after, applied);
            }
        } else if (data.isWritten()) {
            checkRemembered(data, before, after, applied);
            checkNewlyReady(data, before, after, applied);
        }
    }

    private void checkStaleElection(PartitionData data, PartitionState before, PartitionState after, Applied applied) {
        int leader = after.leader();
        List<Integer> better = Stream.concat(data.completeCopies().stream(), data.hiddenCompleteCopies().stream())
                .filter(id -> !isExcused(id, data, before, after, applied))
                .toList();
        invariants.judge(
                22,
                better.isEmpty()
                        || invariants.excuses(
                                Exemption.UNREPORTED_LOSS,
                                isHiddenUnreported(applied.before(), data, leader)
                                        || (!before.isMissing(leader) && hasLostCopy(applied, data, leader))),
                () -> staleElection(after, better));
        if (better.isEmpty()) {
            data.giveUp();
        }
    }

    /** True if Muster could not have known of the broker's better copy. Without positions, only a list shows that the chosen one is worse. */
    private boolean isExcused(
            int id, PartitionData data, PartitionState before, PartitionState after, Applied applied) {
        if (invariants.excuses(
                Exemption.UNREPORTED_LOSS, before.isMissing(after.leader()) && isRegistering(applied.before(), id))) {
            return true;
        }
        boolean isUnconfirmed = Generation.isUnconfirmed(before, applied.offset());
        boolean needsList = isUnconfirmed || data.hasLostTail(after.leader()) || data.isMissing(after.leader());
        if (!needsList || (!isUnconfirmed && isKnownToBeHidden(data, before, id))) {
            return false;
        }
        return invariants.excuses(Exemption.MISSING_FILE, !files.isAssumed(name(after), id) || !data.isComplete(id))
                || invariants.excuses(Exemption.UNLISTED_COPY, !isUnconfirmed && !before.hasReplica(id));
    }

    /** True if the broker's complete copy was hidden only after its registered process had seen it. The next one reports it as missing. */
    private static boolean isHiddenUnreported(MetadataImage image, PartitionData data, int broker) {
        return data.hiddenCompleteCopies().contains(broker)
                && image.broker(broker)
                        .filter(known -> data.wasLastSeenBy(broker, known.startNumber()))
                        .isPresent();
    }

    /** True if a list omits a last complete replica whose files still exist. */
    private boolean isKnownToBeHidden(PartitionData data, PartitionState state, int broker) {
        return features.has(SimFeature.STORED_PARTITIONS)
                && data.isHidden(broker)
                && state.isMissing(broker)
                && !cloned.contains(broker);
    }

    static String staleElection(PartitionState granted, List<Integer> better) {
        return "a stale copy is elected, and no operator has accepted the loss: " + granted + "; brokers " + better
                + " have acknowledged writes that it lacks";
    }

    /** Invariant 22: a reachable copy is removed only if enough reachable ones remain. */
    private void checkRemoval(
            PartitionState before, PartitionState after, Applied applied, Circumstances circumstances) {
        IntPredicate isReachable = id -> !circumstances.silent().contains(id);
        for (int id : before.readyBrokers()) {
            if (!after.hasReplica(id)
                    && isReachable.test(id)
                    && world.machine(id).runs()
                    && applied.after().broker(id).filter(Broker::isUnfenced).isPresent()) {
                int needed = after.resource().isReplicated() ? after.resource().minReady() : 1;
                long left =
                        Arrays.stream(after.readyBrokers()).filter(isReachable).count();
                invariants.judge(
                        22,
                        left >= needed,
                        () -> "a healthy copy is removed, which leaves " + left + " reachable of the " + needed
                                + " required: " + before + " became " + after + ", and brokers "
                                + circumstances.silent() + " are silent");
            }
        }
    }

    /** While the ready set is empty, any replica may be the one with the data. The log also remembers one that is not declared. */
    private void checkRemembered(PartitionData data, PartitionState before, PartitionState after, Applied applied) {
        boolean anyReady = before.readyCount() > 0;
        int[] known = anyReady ? before.readyBrokers() : before.replicas();
        int[] kept = Arrays.stream(after.replicas())
                .filter(id -> !anyReady
                        || after.isReady(id)
                        || after.isMissing(id)
                        || (after.leader() == NONE && after.target() == id))
                .toArray();
        // A resource that allows unclean elections leaves a last replica whose prepare fails; the election follows its
        // release.
        boolean beginsElection = before.resource().policy().failures().getUncleanElection()
                && before.dependsOn(before.leader())
                && after.releasing() == before.leader()
                && applied.batch().getCause().getKind() == CauseKind.READY_CHANGE;
        boolean forgotten = !beginsElection
                && Arrays.stream(known)
                        .anyMatch(id -> data.isComplete(id)
                                && !Circumstances.isGivenUp(applied.before(), id)
                                && !hasLostCopy(applied, data, id))
                && Arrays.stream(kept).noneMatch(data::isComplete);
        invariants.judge(
                15,
                !forgotten
                        || invariants.excuses(
                                Exemption.UNREPORTED_LOSS,
                                anyReady && Arrays.stream(kept).anyMatch(id -> hasLostCopy(applied, data, id))),
                () -> "the last complete copy is forgotten at offset " + applied.offset() + ": brokers "
                        + data.completeCopies() + " have one, and " + before + " became " + after);
    }

    private void checkNewlyReady(PartitionData data, PartitionState before, PartitionState after, Applied applied) {
        for (int id : after.readyBrokers()) {
            if (!before.isReady(id)) {
                invariants.judge(
                        16,
                        data.isComplete(id)
                                || invariants.excuses(Exemption.UNREPORTED_LOSS, hasLostCopy(applied, data, id)),
                        () -> "a stale replica became ready without an unclean election at offset " + applied.offset()
                                + ": " + data.describe(id) + " of " + after);
            }
        }
    }

    /** True if the controller may not know yet that the broker has lost this copy, or learns it with this batch. */
    private boolean hasLostCopy(Applied applied, PartitionData data, int broker) {
        return data.isMissing(broker)
                || (cloned.contains(broker) && applied.batch().getCause().getKind() == CauseKind.BROKER_REGISTERED)
                || hasLostDisk(applied.before(), broker)
                || hasLostDisk(applied.after(), broker);
    }

    /** True if the broker's reports come from a process before its latest one, whose list may differ. */
    private boolean isRegistering(MetadataImage image, int broker) {
        return image.broker(broker)
                .filter(known ->
                        known.startNumber() < world.machine(broker).disk().starts())
                .isPresent();
    }

    /** True if the image names a disk, a data id or a version of its data that the broker no longer has. */
    private boolean hasLostDisk(MetadataImage image, int broker) {
        return image.broker(broker)
                .filter(known ->
                        !known.directoryId().equals(world.machine(broker).disk().id())
                                || isUnnoticedCopy(known)
                                || (features.has(SimFeature.DATA_IDS)
                                        && !known.dataId().isEmpty()
                                        && !known.dataId().equals(dataId(broker))))
                .isPresent();
    }
}
