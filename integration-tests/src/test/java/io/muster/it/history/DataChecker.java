package io.muster.it.history;

import io.muster.log.v1.Batch;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks what happened to the data of durable partitions against the committed log. A copy is <em>complete</em> if it has every
 * acknowledged write, except those that an unclean election gave up. Not thread-safe.
 */
public final class DataChecker {
    /** An unclean election, and the state of the partition before it. */
    private record Election(long offset, int leader, PartitionState before) {}

    private final List<Violation> violations = new ArrayList<>();
    private final Map<String, List<Election>> uncleanElections = new HashMap<>();
    /** By partition: the writes that a complete copy has after all events. */
    private final Map<String, BitSet> required = new HashMap<>();

    private DataChecker() {}

    /**
     * All violations; empty if there are none.
     *
     * @param events in the order in which they happened
     * @param finalCopies by partition and broker, after the cluster has converged
     * @param log must be valid, see {@link Rule#LOG_INVARIANTS}
     * @param uncleanRequests the ids of the requests for unclean elections; one counts only if the log has its batch
     */
    public static List<Violation> check(
            List<DataEvent> events,
            Map<String, Map<Integer, BitSet>> finalCopies,
            CommittedLog log,
            Set<String> uncleanRequests) {
        var checker = new DataChecker();
        MetadataImage image = MetadataImage.EMPTY;
        for (Batch batch : log.batches()) {
            Applied applied = image.apply(batch);
            checker.checkBatch(
                    applied, uncleanRequests.contains(batch.getCause().getRequestId()), events);
            image = applied.after();
        }
        checker.checkEvents(events);
        for (Resource resource : image.resources()) {
            if (resource.stateKind() == StateKind.STATE_DURABLE) {
                for (int p = 0; p < resource.partitions(); p++) {
                    PartitionState state = image.partitionAt(resource.slotOf(p));
                    checker.checkRepaired(state, finalCopies.getOrDefault(state.name(), Map.of()));
                }
            }
        }
        return checker.violations;
    }

    /** The violations in a run that may lose no write at all, so that the log is not needed; empty if there are none. */
    public static List<Violation> checkWithoutLoss(List<DataEvent> events) {
        var checker = new DataChecker();
        checker.checkEvents(events);
        return checker.violations;
    }

    private void checkBatch(Applied applied, boolean isUncleanElection, List<DataEvent> events) {
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (before == null || after == null || after.resource().stateKind() != StateKind.STATE_DURABLE) {
                continue;
            }
            if (isUncleanElection) {
                uncleanElections
                        .computeIfAbsent(after.name(), name -> new ArrayList<>())
                        .add(new Election(applied.offset(), after.leader(), before));
            }
            if (after.readyCount() == 0
                    && !IntStream.of(before.readyBrokers())
                            .allMatch(id -> hasNoCopyToKeep(applied, after, id, events))) {
                violations.add(new Violation(
                        Rule.LAST_COPY_KEPT,
                        "%s lost its last ready replica at offset %d: %s"
                                .formatted(
                                        before,
                                        applied.offset(),
                                        applied.batch().getCause().getSentence())));
            }
        }
    }

    private boolean hasNoCopyToKeep(Applied applied, PartitionState after, int broker, List<DataEvent> events) {
        return hasNewDirectory(applied, broker)
                || (after.isMissing(broker) && wasElectedWithoutFiles(after.name(), broker, applied.offset(), events));
    }

    /**
     * True if the broker has no copy, and an unclean election since the last {@code lead} has chosen it. It is then ready without a successful
     * {@code prepare}, and its next process must wait for consent again (docs/replication.md#missing-files).
     */
    private boolean wasElectedWithoutFiles(String partition, int broker, long offset, List<DataEvent> events) {
        long lastLed = -1;
        boolean hasCopy = false;
        for (DataEvent event : events) {
            if (!event.partition().equals(partition)) {
                continue;
            }
            if (event.kind() == DataEvent.Kind.LED) {
                if (event.number() >= offset) {
                    break;
                }
                lastLed = event.number();
                hasCopy = event.copies().containsKey(broker);
            } else if (event.broker() == broker) {
                hasCopy = event.kind() != DataEvent.Kind.DROPPED && event.kind() != DataEvent.Kind.DISK_LOST;
            }
        }
        return !hasCopy
                && electionsBetween(partition, lastLed, offset - 1).anyMatch(election -> election.leader() == broker);
    }

    private static boolean hasNewDirectory(Applied applied, int id) {
        return applied.before()
                .broker(id)
                .flatMap(old -> applied.after()
                        .broker(id)
                        .filter(now -> !now.directoryId().equals(old.directoryId())))
                .isPresent();
    }

    private void checkEvents(List<DataEvent> events) {
        events.stream()
                .collect(Collectors.groupingBy(DataEvent::partition, TreeMap::new, Collectors.toList()))
                .forEach(this::checkPartition);
    }

    private void checkPartition(String partition, List<DataEvent> events) {
        BitSet acknowledged = new BitSet();
        // Muster cannot know at once that a disk is lost, so its copy counts until the next leader begins.
        List<BitSet> lostUnnoticed = new ArrayList<>();
        long epoch = -1;
        for (int i = 0; i < events.size(); i++) {
            DataEvent event = events.get(i);
            switch (event.kind()) {
                case ACKNOWLEDGED -> acknowledged.set(Math.toIntExact(event.number()));
                case COPIED -> {}
                case DISK_LOST -> lostUnnoticed.add(event.ownCopy());
                case DROPPED -> {
                    if (isLastCompleteCopy(event, acknowledged, lostUnnoticed)) {
                        checkGivenUp(event, acknowledged, epoch, nextEpoch(events.subList(i, events.size())));
                    }
                }
                case LED -> {
                    checkLeader(event, acknowledged, epoch);
                    acknowledged.and(event.ownCopy()); // given up, or reported once
                    lostUnnoticed.clear();
                    epoch = event.number();
                }
            }
        }
        required.put(partition, acknowledged);
    }

    private static boolean isLastCompleteCopy(DataEvent drop, BitSet acknowledged, Collection<BitSet> lostUnnoticed) {
        Stream<BitSet> others = drop.copies().entrySet().stream()
                .filter(copy -> copy.getKey() != drop.broker())
                .map(Map.Entry::getValue);
        return !acknowledged.isEmpty()
                && missing(acknowledged, drop.ownCopy()).isEmpty()
                && Stream.concat(others, lostUnnoticed.stream())
                        .noneMatch(copy -> missing(acknowledged, copy).isEmpty());
    }

    private static long nextEpoch(List<DataEvent> later) {
        return later.stream()
                .filter(event -> event.kind() == DataEvent.Kind.LED)
                .mapToLong(DataEvent::number)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** An election that came after the replica was removed is a result of the loss, and does not excuse it. */
    private void checkGivenUp(DataEvent drop, BitSet acknowledged, long epoch, long nextEpoch) {
        if (electionsBetween(drop.partition(), epoch, nextEpoch)
                .noneMatch(election -> election.before().hasReplica(drop.broker()))) {
            violations.add(new Violation(
                    Rule.LAST_COPY_KEPT,
                    "%s: broker %d dropped the last copy with all %d acknowledged writes, after leader epoch %d"
                            .formatted(drop.partition(), drop.broker(), acknowledged.cardinality(), epoch)));
        }
    }

    private void checkLeader(DataEvent led, BitSet acknowledged, long lastEpoch) {
        BitSet missing = missing(acknowledged, led.ownCopy());
        if (!missing.isEmpty()
                && electionsBetween(led.partition(), lastEpoch, led.number())
                        .findAny()
                        .isEmpty()) {
            violations.add(new Violation(
                    Rule.LEADER_HAS_WRITES,
                    ("%s: broker %d leads at epoch %d without %d acknowledged writes, the first of them number %d;"
                                    + " the log has no unclean election since epoch %d")
                            .formatted(
                                    led.partition(),
                                    led.broker(),
                                    led.number(),
                                    missing.cardinality(),
                                    missing.nextSetBit(0),
                                    lastEpoch)));
        }
    }

    private Stream<Election> electionsBetween(String partition, long afterOffset, long upToOffset) {
        return uncleanElections.getOrDefault(partition, List.of()).stream()
                .filter(election -> election.offset() > afterOffset && election.offset() <= upToOffset);
    }

    private void checkRepaired(PartitionState state, Map<Integer, BitSet> copies) {
        BitSet acknowledged = required.getOrDefault(state.name(), new BitSet());
        List<Integer> complete = IntStream.of(state.readyBrokers())
                .filter(id -> copies.containsKey(id)
                        && missing(acknowledged, copies.getOrDefault(id, new BitSet()))
                                .isEmpty())
                .boxed()
                .toList();
        int wanted = state.resource().replicationFactor();
        if (complete.size() != wanted) {
            violations.add(new Violation(
                    Rule.REPAIRED,
                    "%s has replication factor %d, and complete ready copies on the brokers %s"
                            .formatted(state, wanted, complete)));
        }
    }

    private static BitSet missing(BitSet acknowledged, BitSet copy) {
        BitSet missing = new BitSet();
        missing.or(acknowledged);
        missing.andNot(copy);
        return missing;
    }
}
