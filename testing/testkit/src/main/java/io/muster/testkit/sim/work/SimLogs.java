package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.Invariants;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The logs of all replicated partitions of one cluster. Compares every committed batch and every acknowledgement with the disks (invariants 20
 * and 22). Not thread-safe.
 */
public final class SimLogs {
    private final Invariants invariants;
    private final SimFeatures features;
    private final Consumer<DataEvent> events;
    private final BiConsumer<Partition, PartitionLog> onCreated;
    private final BiPredicate<Partition, Integer> isAssumed;
    private final Map<Partition, PartitionLog> partitions = new LinkedHashMap<>();
    /** By incarnation, the processes that have not been unfenced yet. */
    private final Map<String, LocalLogs> joining = new HashMap<>();
    /** By incarnation, the other processes whose disks have lost nothing since they started. */
    private final Map<String, LocalLogs> intact = new HashMap<>();
    /** By broker id, the process that has last received a view. */
    private final Map<Integer, LocalLogs> servers = new HashMap<>();

    /** The last state in which each partition had a leader. */
    private final Map<Partition, PartitionState> lastLed = new HashMap<>();
    /** The minimum of ready replicas under the last leader, or the lower one that an operator has set since. */
    private final Map<Partition, Integer> minimums = new HashMap<>();

    /**
     * @param onCreated hears of each new partition
     * @param isAssumed see {@link SimFiles#isAssumed}
     */
    SimLogs(
            Invariants invariants,
            SimFeatures features,
            Consumer<DataEvent> events,
            BiConsumer<Partition, PartitionLog> onCreated,
            BiPredicate<Partition, Integer> isAssumed) {
        this.features = features;
        this.onCreated = onCreated;
        this.isAssumed = isAssumed;
        this.invariants = invariants;
        this.events = events;
    }

    /** Null if the partition is not replicated. */
    @Nullable
    PartitionLog find(Partition partition) {
        return partitions.get(partition);
    }

    PartitionLog of(Partition partition) {
        return partitions.computeIfAbsent(partition, unused -> {
            PartitionLog log = new PartitionLog(partition, invariants);
            onCreated.accept(partition, log);
            return log;
        });
    }

    /** From now on the log must know which of the led partitions have been written. */
    void expectRecorded() {
        partitions.forEach((partition, log) -> invariants
                .image()
                .partition(partition.resourceId(), partition.number())
                .filter(state -> state.leader() != PartitionState.NONE)
                .ifPresent(state -> log.expectRecorded()));
    }

    /** The backup may be older than the first writes. */
    void restored() {
        partitions.values().forEach(PartitionLog::forgetRecorded);
    }

    void started(String incarnation, LocalLogs process) {
        joining.put(incarnation, process);
    }

    void unfenced(Broker broker) {
        LocalLogs process = joining.remove(broker.incarnation());
        if (process != null) {
            intact.put(broker.incarnation(), process);
        }
    }

    void serve(int broker, LocalLogs process) {
        servers.put(broker, process);
    }

    /** The process that answers for a broker, dead or alive. */
    public @Nullable LocalLogs server(int broker) {
        return servers.get(broker);
    }

    /** Applies a fault to each log of a stopped machine. */
    void damage(int machine, BiConsumer<Partition, PartitionLog> fault) {
        joining.values().removeIf(process -> process.machine() == machine);
        intact.values().removeIf(process -> process.machine() == machine);
        partitions.forEach(fault);
    }

    void acknowledge(Ownership ownership, int machine, int end) {
        Partition partition = ownership.partition();
        of(partition).acknowledge(machine, end, ownership.epoch());
        events.accept(DataEvent.REPLICATED_WRITES);
        invariants.image().partition(partition.resourceId(), partition.number()).ifPresent(this::checkReadySet);
    }

    void checkLeader(Ownership ownership, int machine) {
        PartitionLog log = of(ownership.partition());
        Optional<PartitionLog.Write> lacking = log.lacking(machine, ownership.epoch());
        invariants.judge(
                20,
                lacking.isEmpty(),
                () -> "the new leader " + ownership + " lacks the acknowledged " + lacking.orElseThrow());
    }

    void changed(PartitionState before, PartitionState after, Applied applied, Circumstances circumstances) {
        PartitionLog log = of(SimData.name(after));
        boolean isUnclean = Circumstances.isElectionWithoutReady(applied, before, after);
        boolean isGranted = after.leaderEpoch() > before.leaderEpoch();
        if (before.leader() != PartitionState.NONE) {
            lastLed.put(SimData.name(before), before);
        }
        checkMinimum(before, after, applied);
        if (circumstances.acceptsLoss(applied, before, after)) {
            log.giveUp(applied.offset());
        } else if (isGranted && (isUnclean || Generation.isUnconfirmed(before, applied.offset()))) {
            checkBestCopy(log, after, id -> !isExcused(id, before, after, applied, circumstances));
        } else if (isGranted && before.leaderEpoch() > 0) {
            invariants.judge(
                    20, before.isComplete(after.leader()), () -> after + " was granted without an unclean election");
            if (!before.isReady(after.leader())) {
                events.accept(DataEvent.ELIGIBLE_ELECTIONS);
            }
        }
        checkReadySet(after);
    }

    /** True if Muster could not have known of the broker's better copy. */
    private boolean isExcused(
            int id, PartitionState before, PartitionState after, Applied applied, Circumstances circumstances) {
        Partition partition = SimData.name(after);
        PartitionLog log = of(partition);
        if (invariants.excuses(Exemption.UNREPORTED_LOSS, isDisplaced(id))) {
            return true;
        }
        if (Generation.isUnconfirmed(before, applied.offset())) {
            return invariants.excuses(Exemption.MISSING_FILE, log.isHidden(id) || !isAssumed.test(partition, id));
        }
        boolean reports = before.hasReplica(id) && !circumstances.silent().contains(id);
        return invariants.excuses(
                        Exemption.UNFLUSHED_WRITE,
                        log.hasLostTail()
                                && !reports
                                && !lastLed.getOrDefault(partition, before).isComplete(id))
                || invariants.excuses(
                        Exemption.MISSING_FILE, log.isHidden(id) && !showsHiddenFiles(log, before, after.leader()));
    }

    /** True if Muster can tell that a file is missing, and not unwritten or unflushed. */
    private boolean showsHiddenFiles(PartitionLog log, PartitionState state, int elected) {
        boolean isWritten = state.isWritten() || log.isKnownWritten();
        return log.hasData(elected) ? !log.hasLostTail() : isWritten;
    }

    /** Only an operator may lower the number of copies that a write needs. */
    private void checkMinimum(PartitionState before, PartitionState after, Applied applied) {
        Partition partition = SimData.name(after);
        if (before.leader() != PartitionState.NONE) {
            minimums.put(partition, before.minReady());
        } else if (Generation.isUnconfirmed(before, applied.offset())
                || (after.leader() != PartitionState.NONE && !before.hasReplica(after.leader()))) {
            minimums.remove(partition); // a restore, or an unclean election of a broker without a replica
        }
        Integer minimum = minimums.computeIfPresent(
                partition, (unused, old) -> Math.min(old, after.resource().minReady()));
        if (minimum != null && after.leader() != PartitionState.NONE) {
            invariants.judge(
                    20,
                    after.minReady() >= minimum,
                    () -> "the minimum of ready replicas falls from " + minimum + ": " + before + " became " + after);
        }
    }

    /** Without an operator's consent, a leader may lack only the writes that faults have destroyed on every disk that counts. */
    private void checkBestCopy(PartitionLog log, PartitionState granted, Predicate<Integer> counts) {
        LocalLogs leader = registered(granted.leader(), log);
        if (leader != null && !log.isComplete(leader.machine())) {
            List<Integer> better =
                    log.betterThan(leader.machine()).stream().filter(counts).toList();
            invariants.judge(22, better.isEmpty(), () -> SimData.staleElection(granted, better));
            log.giveUp(granted.leaderEpoch());
        }
    }

    /** True if a clone has registered under the broker's id. To Muster, that is a replaced disk. */
    private boolean isDisplaced(int broker) {
        return invariants
                .image()
                .broker(broker)
                .map(known -> intact.getOrDefault(known.incarnation(), joining.get(known.incarnation())))
                .filter(process -> process.machine() != broker)
                .isPresent();
    }

    /** A broker that has lost data is checked again once its next process is unfenced. Until then it cannot lead. */
    private void checkReadySet(PartitionState state) {
        MetadataImage image = invariants.image();
        if (Generation.isUnconfirmed(state, image.nextOffset())) {
            return;
        }
        PartitionLog log = of(SimData.name(state));
        for (int id : state.brokersIn(state.readyMask() | state.eligibleMask())) {
            LocalLogs process = registered(id, log);
            if (process != null) {
                Optional<PartitionLog.Write> lacking = log.lacking(process.machine(), Long.MAX_VALUE);
                invariants.judge(
                        20,
                        // Without a list, missing files show only when the log is opened.
                        lacking.isEmpty()
                                || invariants.excuses(
                                        Exemption.UNREPORTED_LOSS,
                                        log.isHidden(id) && !features.has(SimFeature.STORED_PARTITIONS)),
                        () -> "broker " + id + " of " + state + " lacks the acknowledged " + lacking.orElseThrow());
            }
        }
    }

    /** Null if the disk of the broker's registered process has lost data since. */
    private @Nullable LocalLogs registered(int broker, PartitionLog log) {
        return invariants
                .image()
                .broker(broker)
                .map(known -> intact.get(known.incarnation()))
                .filter(process -> !log.isDiscarded(process.machine()))
                .orElse(null);
    }
}
