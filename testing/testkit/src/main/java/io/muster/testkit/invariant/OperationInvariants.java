package io.muster.testkit.invariant;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.log.v1.Record;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Invariant 13: what operators plan is kept. A drained broker is empty, one that was replaced at once has nothing left that another
 * could hold, a cordoned one gets nothing new, and one that is to lead nothing
 * is granted only what nobody else could lead. Nobody is granted a partition of a paused resource.
 * As the last resort, any of them may take an election that it has entered.
 */
final class OperationInvariants {
    private final Tally tally;
    private final BiPredicate<Applied, Integer> wasPassedOver;

    /** The brokers that have lost a partition because they could not serve it. Any broker that has not been tried comes before them. */
    private final Set<ReplicaId> failed = new HashSet<>();

    /** By broker, the slots of the partitions that it has led. */
    private final Map<Integer, BitSet> formerlyLed = new HashMap<>();

    private final BitSet lastLeaderFailed = new BitSet();

    OperationInvariants(Tally tally, BiPredicate<Applied, Integer> wasPassedOver) {
        this.wasPassedOver = wasPassedOver;
        this.tally = tally;
    }

    void check(Applied applied) {
        for (Record record : applied.batch().getRecordsList()) {
            if (record.hasOperation() && record.getOperation().getState() == OperationState.DONE) {
                checkDone(record.getOperation(), applied);
            }
        }
        applied.delta().partitions().forEach(change -> checkPaused(change, applied.offset()));
        applied.delta()
                .partitions()
                .forEach(
                        change -> noteFailure(change, applied.batch().getCause().getKind()));
        if (applied.before().operations().open().isEmpty() && !anyCordoned(applied.before())) {
            return;
        }
        applied.delta().partitions().forEach(change -> checkPlaces(change, applied));
    }

    private void noteFailure(ImageDelta.PartitionChange change, CauseKind cause) {
        PartitionState before = change.before();
        PartitionState after = change.after();
        if (before == null || after == null || before.leader() == NONE || after.leader() == before.leader()) {
            return;
        }
        formerlyLed.computeIfAbsent(before.leader(), id -> new BitSet()).set(after.slot());
        boolean hasFailed =
                cause == CauseKind.LEAD_FAILED || (cause == CauseKind.READY_CHANGE && !after.isReady(before.leader()));
        lastLeaderFailed.set(after.slot(), hasFailed);
        if (hasFailed) {
            failed.add(new ReplicaId(after.slot(), before.leader()));
        }
    }

    /** A failure is logged only if it moves the partition. So when a failed leader hands over, its predecessors may have failed too. */
    private boolean mayHaveFailed(PartitionState state, int broker) {
        return failed.contains(new ReplicaId(state.slot(), broker))
                || (lastLeaderFailed.get(state.slot())
                        && formerlyLed.getOrDefault(broker, new BitSet()).get(state.slot()));
    }

    private static boolean anyCordoned(MetadataImage image) {
        for (Broker broker : image.brokers()) {
            if (broker.isCordoned()) {
                return true;
            }
        }
        return false;
    }

    private void checkDone(OperationRecord operation, Applied applied) {
        tally.checked(13);
        if (operation.getKind() == OperationKind.REPLACE_NOW) {
            operation.getBrokersList().forEach(id -> checkReplaced(id, applied));
            return;
        }
        boolean empties =
                operation.getKind() != OperationKind.MAINTENANCE && operation.getKind() != OperationKind.DRAIN_LEADERS;
        for (int id : operation.getBrokersList()) {
            int left = applied.after().work(id).replicas();
            if (empties && left > 0) {
                throw tally.broken(
                        13,
                        "operation " + operation.getOperationId() + " is done at offset " + applied.offset()
                                + ", and broker " + id + " still has " + left + " replicas");
            }
        }
    }

    /** A dead broker keeps only durable state that cannot be copied from anywhere, and what no living broker could hold. */
    private void checkReplaced(int id, Applied applied) {
        MetadataImage image = applied.before();
        if (!image.broker(id).map(Broker::isFenced).orElse(false)) {
            return; // it is back
        }
        PrimitiveIterator.OfInt slots = image.work(id).iterator();
        while (slots.hasNext()) {
            PartitionState state = image.partitionAt(slots.nextInt());
            boolean waits = state.resource().stateKind() == StateKind.STATE_DURABLE
                    && (Generation.isUnconfirmed(state, applied.offset())
                            || Arrays.stream(state.readyBrokers())
                                    .noneMatch(ready -> image.broker(ready)
                                            .filter(holder -> !holder.isFenced() && !holder.isFencing())
                                            .isPresent()));
            for (Broker broker : image.brokers()) {
                if (!waits
                        && broker.isUnfenced()
                        && !state.hasReplica(broker.id())
                        && Convergence.mayHost(image, broker.id(), state)
                        && !ReplicaLimits.wasFull(applied, broker.id())) {
                    throw tally.broken(
                            13,
                            state + " was not replaced at offset " + applied.offset() + ", and broker " + broker.id()
                                    + " could hold it");
                }
            }
        }
    }

    private void checkPaused(ImageDelta.PartitionChange change, long offset) {
        PartitionState after = change.after();
        if (after == null || !after.resource().isPaused()) {
            return;
        }
        tally.checked(13);
        int before = change.before() == null ? NONE : change.before().leader();
        if (after.leader() != NONE && after.leader() != before) {
            throw tally.broken(13, after + " was granted at offset " + offset + ", and its resource is paused");
        }
    }

    private void checkPlaces(ImageDelta.PartitionChange change, Applied applied) {
        PartitionState before = change.before();
        PartitionState after = change.after();
        if (before == null || after == null) {
            return;
        }
        if (Generation.isUnconfirmed(before, applied.offset())) {
            return; // after a restore, any broker may be the one with the data
        }
        tally.checked(13);
        for (int id : after.replicas()) {
            if (!before.hasReplica(id)
                    && use(applied.before(), id) != BrokerUse.OPEN
                    && !isReplacement(applied, id)
                    && !(id == after.leader() && isLastCandidate(applied, before, after))) {
                throw tally.broken(
                        13,
                        after + " got a replica on broker " + id + " at offset " + applied.offset() + ", which is "
                                + use(applied.before(), id));
            }
        }
        int leader = after.leader();
        if (leader == NONE || leader == before.leader() || use(applied.before(), leader) == BrokerUse.OPEN) {
            return;
        }
        for (int ready : before.readyBrokers()) {
            if (ready != leader
                    && ready != before.leader()
                    && ready != before.releasing()
                    && after.isReady(ready)
                    && !wasPassedOver.test(applied, ready)
                    && !mayHaveFailed(before, ready)
                    && HandledWork.handles(applied.after(), ready, after)
                    && use(applied.before(), ready) == BrokerUse.OPEN
                    && applied.after().broker(ready).map(Broker::isUnfenced).orElse(false)) {
                throw tally.broken(
                        13,
                        after + " was granted at offset " + applied.offset()
                                + " to a broker that must not lead, and broker " + ready + " could lead it");
            }
        }
    }

    /** True if the new leader has entered the partition's election, and no open broker could have taken it. */
    private boolean isLastCandidate(Applied applied, PartitionState before, PartitionState after) {
        MetadataImage image = applied.after();
        return HandledWork.hasEntered(image, after.leader(), after)
                && image.brokerStream()
                        .filter(Broker::isUnfenced)
                        .map(Broker::id)
                        .noneMatch(id -> id != before.leader()
                                && id != before.releasing()
                                && HandledWork.hasEntered(image, id, after)
                                && use(applied.before(), id) == BrokerUse.OPEN
                                && Convergence.mayHost(image, id, after)
                                && !ReplicaLimits.wasFull(applied, id)
                                && !wasPassedOver.test(applied, id)
                                && !mayHaveFailed(before, id));
    }

    private static BrokerUse use(MetadataImage image, int id) {
        return image.broker(id).map(broker -> BrokerUse.of(image, broker)).orElse(BrokerUse.OPEN);
    }

    private static boolean isReplacement(Applied applied, int id) {
        return applied.before()
                .operations()
                .openOn(id)
                .filter(operation -> operation.hasReplacement() && operation.getReplacement() == id)
                .isPresent();
    }
}
