package io.muster.controller.rpc.history;

import io.muster.controller.decide.Causes;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.BrokerChange;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.HistoryChange;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;

/** The newest changes, in memory: the history on the disk costs a replay of the log for each reading. Not thread-safe. */
public final class RecentChanges {
    /** A change has a few hundred characters, so these take one or two megabytes. */
    static final int KEPT = 2_000;

    private static final int NOTABLE_SHOWN = 100;
    private static final int ROUTINE_SHOWN = 20;

    private final Deque<HistoryChange> all = new ArrayDeque<>();
    private final Deque<HistoryChange> notable = new ArrayDeque<>();
    private final Deque<HistoryChange> routine = new ArrayDeque<>();
    private final Map<Integer, HistoryChange> ofBrokers = new HashMap<>();

    private final Orders orders = new Orders();
    /** By offset and order, the slots that were granted because of it. */
    private final NavigableMap<Long, Map<String, RoaringBitmap>> orderedGrants = new TreeMap<>();

    public void add(Applied applied) {
        if (applied.batch().getCause().getKind() == CauseKind.CHECKPOINT) {
            return; // steady saves would displace all other changes within minutes
        }
        HistoryChange change = HistoryFilter.change(applied, NamedPartitions.of(applied, state -> true));
        keep(all, change, KEPT);
        keepOrderedGrants(applied);
        if (!Causes.isRoutine(change.getCause())) {
            if (!isPieceInBetween(applied)) {
                keep(notable, change, NOTABLE_SHOWN);
            }
        } else if (change.getCause().getKind() != CauseKind.CLOCK) {
            keep(routine, change, ROUTINE_SHOWN);
        }
        for (BrokerChange broker : applied.delta().brokers()) {
            Broker before = broker.before();
            Broker after = broker.after();
            if (after != null && (!after.isUnfenced() || after.isCordoned())) {
                ofBrokers.put(after.id(), change);
            } else if (before != null) {
                ofBrokers.remove(before.id());
            }
        }
    }

    private void keepOrderedGrants(Applied applied) {
        orders.follow(applied);
        orderedGrants.headMap(all.getFirst().getOffset()).clear();
        for (PartitionChange change : applied.delta().partitions()) {
            PartitionState after = change.after();
            if (after != null && after.leaderEpoch() == applied.offset()) {
                orders.of(applied, change)
                        .ifPresent(order -> orderedGrants
                                .computeIfAbsent(applied.offset(), _ -> new HashMap<>())
                                .computeIfAbsent(order, _ -> new RoaringBitmap())
                                .add(after.slot()));
            }
        }
    }

    /** A large resource is created or deleted in hundreds of pieces. The request and the last piece say enough. */
    private static boolean isPieceInBetween(Applied applied) {
        return applied.batch().getCause().getRequestId().isEmpty()
                && applied.batch().getRecordsList().stream()
                        .filter(record -> record.hasResourceSize())
                        .flatMap(record -> applied
                                .after()
                                .resource(record.getResourceSize().getResourceId())
                                .stream())
                        .anyMatch(resource -> !resource.isComplete());
    }

    private static void keep(Deque<HistoryChange> changes, HistoryChange change, int most) {
        changes.add(change);
        if (changes.size() > most) {
            changes.remove();
        }
    }

    public void describe(ClusterStatus.Builder status) {
        status.putAllBrokerChanges(ofBrokers);
        Stream.concat(notable.stream(), routine.stream())
                .sorted(Comparator.comparingLong(HistoryChange::getOffset))
                .forEach(status::addChanges);
    }

    /** The change that granted the partition to its leader; empty if it is no longer kept. */
    public Optional<HistoryChange> grantOf(PartitionState state) {
        Optional<String> order = orderedGrants.getOrDefault(state.leaderEpoch(), Map.of()).entrySet().stream()
                .filter(granted -> granted.getValue().contains(state.slot()))
                .map(Map.Entry::getKey)
                .findFirst();
        return all.stream()
                .filter(change -> change.getOffset() == state.leaderEpoch())
                .findFirst()
                .map(grant ->
                        order.map(sentence -> Orders.asCause(grant, sentence)).orElse(grant));
    }

    /** @param nextOffset of the log; counts while nothing is kept */
    public ReadHistoryReply read(ReadHistoryRequest request, long nextOffset) {
        return ReadHistoryReply.newBuilder()
                .setFirstOffset(all.isEmpty() ? nextOffset : all.getFirst().getOffset())
                .setFirstTimestampMs(
                        all.isEmpty() || all.getFirst().getOffset() == 0
                                ? 0
                                : all.getFirst().getTimestampMs())
                .setOffset(all.isEmpty() ? nextOffset : all.getLast().getOffset() + 1)
                .addAllChanges(
                        all.stream().filter(new HistoryFilter(request)::accepts).toList())
                .build();
    }
}
