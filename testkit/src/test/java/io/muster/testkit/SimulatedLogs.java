package io.muster.testkit;

import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.testkit.sim.work.SimApplication;
import io.muster.testkit.sim.work.SimHost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullUnmarked;

/** The disks of a simulated replicated log, its acknowledged writes, and the check of invariant 20. */
@NullUnmarked
final class SimulatedLogs implements SimApplication {
    record Entry(long epoch, long number) {}

    static final class Disk {
        final String id;
        final Map<Partition, List<Entry>> logs = new LinkedHashMap<>();

        Disk(String id) {
            this.id = id;
        }
    }

    private record Acknowledged(int index, Entry entry) {}

    /** By broker id, the process that has last been told of a replica. */
    final Map<Integer, SimulatedLog> servers = new HashMap<>();

    /** Whether logs use the tracker and write by themselves; otherwise the test does everything. */
    final boolean isAutomatic;

    long writes;
    long acknowledgements;
    int losses;
    int orphansDropped;
    int grantsToEligible;
    int uncleanElections;

    private final boolean losesData;
    private final Map<Integer, Disk> disks = new HashMap<>();

    /** By partition and leader epoch, the last acknowledged write. */
    private final Map<Partition, NavigableMap<Long, Acknowledged>> acknowledged = new HashMap<>();

    private final Map<Partition, Long> givenUpBelow = new HashMap<>();
    private MetadataImage image = MetadataImage.EMPTY;
    private int diskNumber;

    SimulatedLogs(boolean isAutomatic, boolean losesData) {
        this.isAutomatic = isAutomatic;
        this.losesData = losesData;
    }

    @Override
    public Workload start(SimHost host) {
        return start(new RehearsedBroker(host));
    }

    Workload start(RehearsedBroker broker) {
        Random random = new Random(broker.nanoClock().getAsLong());
        if (losesData && disks.containsKey(broker.nodeId()) && random.nextInt(5) == 0) {
            lose(broker.nodeId(), random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(5));
        }
        Disk disk = disks.computeIfAbsent(broker.nodeId(), node -> new Disk("data-" + diskNumber++));
        broker.data(disk.id, disk.logs.keySet());
        return new SimulatedLog(this, broker, disk, random);
    }

    /** Each log of a stopped node loses its last entries. */
    void lose(int node, int entries) {
        Disk damaged = new Disk("data-" + diskNumber++);
        disks.get(node)
                .logs
                .forEach((partition, log) -> damaged.logs.put(
                        partition, new ArrayList<>(log.subList(0, Math.max(0, log.size() - entries)))));
        disks.put(node, damaged);
        losses++;
    }

    @Override
    public void committed(Applied applied) {
        image = applied.after();
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (before == null || after == null) {
                continue;
            }
            boolean isGranted = after.leaderEpoch() > before.leaderEpoch();
            if (isGranted && !before.isComplete(after.leader()) && before.leaderEpoch() > 0) {
                require(
                        applied.batch().getCause().getSentence().contains("unclean election"),
                        () -> after + " was granted silently");
                givenUpBelow.put(name(after), after.leaderEpoch());
                uncleanElections++;
            }
            grantsToEligible +=
                    isGranted && before.isComplete(after.leader()) && !before.isReady(after.leader()) ? 1 : 0;
            check(after);
        }
    }

    void acknowledge(Partition partition, int index, Entry entry, long leaderEpoch) {
        acknowledgements++;
        acknowledged
                .computeIfAbsent(partition, unused -> new TreeMap<>())
                .merge(leaderEpoch, new Acknowledged(index, entry), (a, b) -> a.index() > b.index() ? a : b);
        image.partition(partition.resourceId(), partition.number()).ifPresent(this::check);
    }

    /** A disk whose loss the controller has not heard of yet is not checked; the process that had it leads nothing any more. */
    private void check(PartitionState state) {
        if (Generation.isUnconfirmed(state, image.nextOffset())) {
            return;
        }
        for (int id : state.brokersIn(state.readyMask() | state.eligibleMask())) {
            String dataId = image.broker(id).orElseThrow().dataId();
            disks.values().stream()
                    .filter(disk -> disk.id.equals(dataId))
                    .forEach(disk -> checkComplete(
                            name(state),
                            disk.logs.getOrDefault(name(state), List.of()),
                            Long.MAX_VALUE,
                            () -> "broker " + id + " of " + state));
        }
    }

    /** The log has every write that leaders up to {@code epoch} have acknowledged. */
    void checkComplete(Partition partition, List<Entry> log, long epoch, Supplier<String> whose) {
        long from = givenUpBelow.getOrDefault(partition, 0L);
        acknowledged
                .getOrDefault(partition, new TreeMap<>())
                .forEach((leaderEpoch, write) -> require(
                        leaderEpoch < from
                                || leaderEpoch > epoch
                                || (write.index() < log.size()
                                        && log.get(write.index()).equals(write.entry())),
                        () -> whose.get() + " lacks the acknowledged write " + write));
    }

    private static void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            throw new AssertionError("invariant 20: " + otherwise.get()); // a scheduler would swallow anything else
        }
    }

    static Partition name(PartitionState state) {
        return new Partition(state.resource().name(), state.resource().id(), state.partition());
    }
}
