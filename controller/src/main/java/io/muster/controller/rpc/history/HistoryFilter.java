package io.muster.controller.rpc.history;

import io.muster.controller.decide.Attribution;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.resource.SetPolicy;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.BrokerChange;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.Operations;
import io.muster.metadata.image.PartitionLoads;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.HistoryChange;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells which batches a request asks for, and in words what each did to the broker, partition or resource asked for. Not thread-safe. */
final class HistoryFilter {
    private final ReadHistoryRequest wanted;
    private final Predicate<String> isActor;
    private final Orders orders = new Orders();

    HistoryFilter(ReadHistoryRequest wanted) {
        this.wanted = wanted;
        String part = wanted.getActorContains().toLowerCase(Locale.ROOT);
        this.isActor =
                actor -> (wanted.getActor().isEmpty() || wanted.getActor().equals(actor))
                        && actor.toLowerCase(Locale.ROOT).contains(part);
    }

    /** The batch as a reply; empty if it is not asked for. Batches must come in order. */
    Optional<HistoryChange> match(Applied applied) {
        orders.follow(applied);
        if (!accepts(change(applied, List.of()))) {
            return Optional.empty();
        }
        List<String> effects = new ArrayList<>();
        boolean concerns = (!wanted.hasBroker() || broker(applied, wanted.getBroker(), effects))
                && (wanted.getResource().isEmpty() || resource(applied, wanted.getResource(), effects));
        if (!concerns) {
            return Optional.empty();
        }
        HistoryChange.Builder change = change(applied, effects).toBuilder();
        if (wanted.hasPartition()) {
            Optional<PartitionChange> ofLeader = applied.delta().partitions().stream()
                    .filter(this::changesWantedLeader)
                    .findFirst();
            HistoryChange found = change.setChangesLeader(ofLeader.isPresent()).build();
            return Optional.of(ofLeader.flatMap(each -> orders.of(applied, each))
                    .map(order -> Orders.asCause(found, order))
                    .orElse(found));
        }
        if (NamedPartitions.names(applied)) {
            change.addAllEffects(NamedPartitions.of(applied, this::isWanted));
        } else if (wanted.hasBroker() || !wanted.getResource().isEmpty()) {
            change.addAllNewLeaders(NewLeaders.of(applied, this::isWantedTransfer));
        }
        return Optional.of(change.build());
    }

    private boolean changesWantedLeader(PartitionChange change) {
        PartitionState old = change.before();
        PartitionState now = change.after();
        return now != null
                && now.partition() == wanted.getPartition()
                && isOfWantedResource(now)
                && (old == null || old.leader() != now.leader());
    }

    /** The log does not say who last led a partition without an owner, so each of its replicas may have. */
    private boolean isWantedTransfer(PartitionState old, PartitionState now) {
        int id = wanted.getBroker();
        int owner = old.owner();
        return isOfWantedResource(now)
                && (!wanted.hasBroker()
                        || now.leader() == id
                        || (owner == PartitionState.NONE ? old.hasReplica(id) : owner == id));
    }

    private boolean isWanted(PartitionState state) {
        return (!wanted.hasBroker() || state.concerns(wanted.getBroker())) && isOfWantedResource(state);
    }

    private boolean isOfWantedResource(PartitionState state) {
        return wanted.getResource().isEmpty()
                || wanted.getResource().equals(state.resource().name());
    }

    boolean acceptsSaves() {
        return wanted.getKindsList().contains(CauseKind.CHECKPOINT);
    }

    /** Whether its offset, its time and its cause are asked for. */
    boolean accepts(HistoryChange change) {
        CauseKind kind = change.getCause().getKind();
        return kind != CauseKind.CLOCK
                && (wanted.getKindsCount() == 0
                        ? kind != CauseKind.CHECKPOINT
                        : wanted.getKindsList().contains(kind))
                && isActor.test(change.getCause().getActor())
                && change.getOffset() >= wanted.getFromOffset()
                && change.getTimestampMs() >= wanted.getSinceMs();
    }

    static HistoryChange change(Applied applied, List<String> effects) {
        HistoryChange.Builder change = HistoryChange.newBuilder();
        Attribution.operationOf(applied).ifPresent(change::setOperation);
        return change.setOffset(applied.offset())
                .setTimestampMs(applied.batch().getTimestampMs())
                .setControllerEpoch(applied.batch().getControllerEpoch())
                .setCause(applied.batch().getCause())
                .setPartitionsChanged(applied.delta().partitions().size())
                .addAllEffects(effects)
                .build();
    }

    // ---- a broker

    private static boolean broker(Applied applied, int id, List<String> effects) {
        int before = effects.size();
        for (BrokerChange change : applied.delta().brokers()) {
            Broker old = change.before();
            Broker now = change.after();
            if (now != null && now.id() == id) {
                effects.add(registration(old, now));
            } else if (old != null && now == null && old.id() == id) {
                effects.add("broker " + id + " is removed");
            }
        }
        for (Record record : applied.batch().getRecordsList()) {
            OperationRecord operation = record.getOperation();
            if (record.hasOperation() && Operations.concerns(operation, id)) {
                effects.add(operation.getKind() + " is " + operation.getState());
            }
            if (record.hasLeaseWithdrawal() && record.getLeaseWithdrawal().getBrokerId() == id) {
                effects.add(
                        record.getLeaseWithdrawal().getWithdrawn() ? "lease renewal stopped" : "lease renewal resumed");
            }
        }
        count(effects, "leads", applied, state -> state.leader() == id);
        count(effects, "holds replicas of", applied, state -> state.hasReplica(id));
        count(effects, "is ready for", applied, state -> state.isReady(id));
        long released = applied.delta().partitions().stream()
                .filter(change -> releases(change.before(), id) && !releases(change.after(), id))
                .count();
        if (released > 0) {
            effects.add("no longer owns " + Sentences.count((int) released, "partition"));
        }
        return effects.size() > before;
    }

    private static boolean releases(@Nullable PartitionState state, int id) {
        return state != null && state.releasing() == id;
    }

    private static String registration(@Nullable Broker old, Broker now) {
        if (old == null || old.epoch() != now.epoch()) {
            return "registered with broker epoch " + now.epoch() + ", " + now.state();
        }
        if (old.isCordoned() != now.isCordoned()) {
            return now.isCordoned() ? "is cordoned" : "is no longer cordoned";
        }
        if (!old.orderedTraits().equals(now.orderedTraits())) {
            return "has capacity " + now.capacity() + (now.rack().isEmpty() ? "" : " in rack " + now.rack());
        }
        return old.state() == now.state() ? now.state() + ": " + now.reason() : old.state() + " -> " + now.state();
    }

    /** Adds for how many partitions the batch makes {@code holds} true, and for how many false. */
    private static void count(List<String> effects, String verb, Applied applied, Predicate<PartitionState> holds) {
        int more = 0;
        int fewer = 0;
        for (PartitionChange change : applied.delta().partitions()) {
            boolean before = change.before() != null && holds.test(change.before());
            boolean after = change.after() != null && holds.test(change.after());
            more += after && !before ? 1 : 0;
            fewer += before && !after ? 1 : 0;
        }
        if (more > 0) {
            effects.add(verb + " " + Sentences.count(more, "more partition"));
        }
        if (fewer > 0) {
            effects.add(verb + " " + Sentences.count(fewer, "fewer partition"));
        }
    }

    // ---- a resource, or a partition of it

    private boolean resource(Applied applied, String name, List<String> effects) {
        return wanted.hasPartition()
                ? partition(applied, name, wanted.getPartition(), effects)
                : wholeResource(applied, name, effects);
    }

    private static boolean wholeResource(Applied applied, String name, List<String> effects) {
        boolean concerns = false;
        for (Resource resource : applied.delta().removed()) {
            if (resource.name().equals(name)) {
                effects.add(
                        resource.isComplete() ? "deleted with " + resource.partitions() + " partitions" : "deleted");
                concerns = true;
            }
        }
        for (Resource resource : applied.delta().created()) {
            if (resource.name().equals(name)) {
                effects.add("created with " + resource.planned() + " partitions of "
                        + Sentences.count(resource.replicationFactor(), "replica"));
                concerns = true;
            }
        }
        if (concerns) {
            return true;
        }
        for (Resource resource : applied.delta().altered()) {
            if (resource.name().equals(name)) {
                applied.before()
                        .resource(name)
                        .ifPresent(old -> effects.add(
                                resource.isShrinking()
                                        ? "is being deleted"
                                        : SetPolicy.words(applied.before(), old.policy(), resource.policy())));
                concerns = true;
            }
        }
        long loads = loads(applied)
                .filter(state -> state.resource().name().equals(name))
                .count();
        Sentences.addCount(effects, (int) loads, "partition", "changed load");
        long checkpoints = checkpointSlots(applied)
                .filter(slot ->
                        applied.after().partitionAt(slot).resource().name().equals(name))
                .count();
        Sentences.addCount(effects, (int) checkpoints, "checkpoint", "changed");
        int changed = 0;
        int leaders = 0;
        int created = 0;
        int deleted = 0;
        for (PartitionChange change : applied.delta().partitions()) {
            PartitionState old = change.before();
            PartitionState now = change.after();
            PartitionState any = now == null ? old : now;
            if (any == null || !any.resource().name().equals(name)) {
                continue;
            }
            if (old == null) {
                created++;
            } else if (now == null) {
                deleted++;
            } else {
                changed++;
                leaders += old.leader() != now.leader() ? 1 : 0;
            }
        }
        if (created > 0) {
            effects.add("got " + Sentences.count(created, "more partition"));
        }
        if (deleted > 0) {
            effects.add("lost its last " + Sentences.count(deleted, "partition"));
        }
        Sentences.addCount(effects, changed, "partition", "changed, " + leaders + " of them the leader");
        return concerns || loads + checkpoints + changed + created + deleted > 0;
    }

    /** The partitions whose load was reported. */
    private static Stream<PartitionState> loads(Applied applied) {
        return applied.batch().getRecordsList().stream()
                .filter(Record::hasPartitionLoad)
                .flatMapToInt(record -> PartitionLoads.slots(record.getPartitionLoad()))
                .mapToObj(applied.after()::partitionAt);
    }

    /** The slots whose checkpoint was saved, set or cleared. */
    private static IntStream checkpointSlots(Applied applied) {
        return applied.batch().getRecordsList().stream()
                .map(Record::getCheckpoints)
                .flatMap(rows -> Stream.concat(rows.getSlotsList().stream(), rows.getClearedSlotsList().stream()))
                .mapToInt(Integer::intValue);
    }

    private static boolean partition(Applied applied, String name, int number, List<String> effects) {
        boolean concerns = false;
        int slot = applied.after()
                .resource(name)
                .filter(resource -> number < resource.partitions())
                .map(resource -> resource.slotOf(number))
                .orElse(-1);
        for (Record record : applied.batch().getRecordsList()) {
            if (record.hasPin() && record.getPin().getSlot() == slot) {
                effects.add(
                        record.getPin().getReplicasCount() == 0
                                ? "no longer pinned"
                                : "pinned to " + record.getPin().getReplicasList());
                concerns = true;
            }
        }
        if (checkpointSlots(applied).anyMatch(changed -> changed == slot)) {
            effects.add(applied.after()
                    .checkpoints()
                    .at(slot)
                    .map(now -> "checkpoint of " + Sentences.count(now.value().size(), "byte"))
                    .orElse("checkpoint cleared"));
            concerns = true;
        }
        if (loads(applied).anyMatch(state -> state.slot() == slot)) {
            effects.add("load " + applied.before().sets().loads().of(slot) + " -> "
                    + applied.after().sets().loads().of(slot));
            concerns = true;
        }
        for (PartitionChange change : applied.delta().partitions()) {
            PartitionState any = change.after() == null ? change.before() : change.after();
            if (any != null
                    && any.partition() == number
                    && any.resource().name().equals(name)) {
                effects.addAll(PartitionEffects.of(change));
                concerns = true;
            }
        }
        return concerns;
    }
}
