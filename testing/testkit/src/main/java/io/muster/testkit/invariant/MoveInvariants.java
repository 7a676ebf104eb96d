package io.muster.testkit.invariant;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.log.v1.CauseKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.record.Feature;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Invariants 8, 9 and 10, as far as the log shows them. The partitions of a fenced broker are granted to a live
 * candidate in the same batch. A fencing hold may pass over silent ones.
 * Balancing without other changes does not move partitions in circles. Fencing moves only
 * the partitions that the fenced broker led. Whether a dead broker is fenced in time, and whether nothing is written in
 * a converged cluster, can only be checked with a clock.
 */
final class MoveInvariants {
    /**
     * A partition may move back for a reason that only time creates, such as a broker that has been away long enough.
     * This limits how often.
     */
    private static final int MOST_RETURNS = 2;

    /**
     * Balancing tries an avoided broker again after a minute or more (docs/self-healing.md), for as long as its copies fail. That minute may
     * begin before the move is cancelled. The log does not record the failures, so such a retry shows only by its delay.
     */
    private static final long RETRY_DELAY_MIN_MS = 30_000;

    private final Tally tally;
    /**
     * How often balancing has placed each partition in each place since the last batch of another kind: slot to place
     * to count.
     */
    private final Map<Integer, Map<String, Integer>> places = new HashMap<>();

    /** By slot, the cluster's clock when balancing cancelled its move, if that was its last change. */
    private final Map<Integer, Long> cancelledAtMs = new HashMap<>();

    private BiPredicate<Applied, Integer> wasSilent = MoveInvariants::mayBePassedOver;

    MoveInvariants(Tally tally) {
        this.tally = tally;
    }

    /** Below format level 7, the log does not record it. */
    private static boolean mayBePassedOver(Applied applied, int broker) {
        return !Feature.ELECTION_RECORDS.isIn(applied.before().formatLevel())
                || applied.batch().getRecordsList().stream()
                        .anyMatch(record ->
                                record.getPassedOver().getBrokersList().contains(broker));
    }

    void confirmSilenceWith(BiPredicate<Applied, Integer> observed) {
        wasSilent = wasSilent.and(observed);
    }

    boolean wasPassedOver(Applied applied, int broker) {
        return wasSilent.test(applied, broker);
    }

    void check(Applied applied) {
        applied.delta().partitions().forEach(change -> checkCount(change, applied));
        CauseKind cause = applied.batch().getCause().getKind();
        if (cause != CauseKind.BALANCE) {
            // Any other batch may give balancing a new reason.
            places.clear();
            cancelledAtMs.clear();
        } else {
            applied.delta().partitions().forEach(change -> checkNoCircle(change, applied));
        }
        if (cause == CauseKind.SESSION_TIMEOUT || cause == CauseKind.PROOF_OF_DEATH || cause == CauseKind.LEASE_OVER) {
            applied.delta().partitions().forEach(change -> checkFenced(change, applied));
        }
    }

    /** A partition that has as many replicas as its resource wants keeps that number. */
    private void checkCount(ImageDelta.PartitionChange change, Applied applied) {
        long offset = applied.offset();
        PartitionState before = change.before();
        PartitionState after = change.after();
        if (after == null || after.isMoving()) {
            return;
        }
        tally.checked(10);
        int wanted = after.resource().replicationFactor();
        if (after.replicaCount() != wanted
                && (before == null
                        || (keeps(before, wanted)
                                && !tally.excuses(
                                        Exemption.UNCONFIRMED_SURPLUS, keepsSurplusCopy(before, after, offset))
                                && !tally.excuses(
                                        Exemption.UNHANDLED_RESOURCE, dropsOnlyUnhandled(before, after, applied))
                                && !tally.excuses(
                                        Exemption.DISPLACED_STANDBY,
                                        ReplicaLimits.isEviction(before, after, applied))))) {
            throw tally.broken(
                    10,
                    after + " is in no move and has " + after.replicaCount() + " replicas, not " + wanted
                            + ", at offset " + offset);
        }
    }

    private static boolean dropsOnlyUnhandled(PartitionState before, PartitionState after, Applied applied) {
        return after.replicaCount() < before.replicaCount()
                && Arrays.stream(before.replicas())
                        .allMatch(id -> after.hasReplica(id) || !HandledWork.handles(applied.after(), id, after));
    }

    /** A durable partition keeps a replica whose move was cancelled until others are confirmed, and regains one that a restore forgot. */
    private static boolean keepsSurplusCopy(PartitionState before, PartitionState after, long offset) {
        return after.resource().stateKind() == StateKind.STATE_DURABLE
                && after.replicaCount() > after.resource().replicationFactor()
                && (Generation.isUnconfirmed(before, offset)
                        || Arrays.stream(after.replicas()).allMatch(before::hasReplica));
    }

    /** True if it has as many replicas with its move and without; one that is being added may be lost again. */
    private static boolean keeps(PartitionState before, int wanted) {
        int added = Integer.bitCount(before.addingMask());
        return before.finalReplicaCount() == wanted && before.replicaCount() - added == wanted;
    }

    private void checkNoCircle(ImageDelta.PartitionChange change, Applied applied) {
        PartitionState before = change.before();
        PartitionState after = change.after();
        if (before == null || after == null) {
            return;
        }
        tally.checked(9);
        if (!place(before).equals(place(after))) {
            long nowMs = applied.after().clockMs();
            Long cancelledMs = cancelledAtMs.remove(after.slot());
            if (tally.excuses(
                    Exemption.RETRIED_BROKER,
                    cancelledMs != null && after.addingMask() != 0 && nowMs - cancelledMs >= RETRY_DELAY_MIN_MS)) {
                places.remove(after.slot());
            }
            if (Arrays.stream(before.replicas()).anyMatch(id -> before.isAdding(id) && !after.hasReplica(id))) {
                cancelledAtMs.put(after.slot(), nowMs);
            }
            int times =
                    places.computeIfAbsent(after.slot(), s -> new HashMap<>()).merge(place(after), 1, Integer::sum);
            if (times > MOST_RETURNS) {
                throw tally.broken(
                        9,
                        after + " was balanced back to where it had been " + times + " times, at offset "
                                + applied.offset());
            }
        }
    }

    private static String place(PartitionState state) {
        int owner = state.leader() != NONE ? state.leader() : state.target();
        return Arrays.toString(state.replicas()) + owner + "/" + state.addingMask() + "/" + state.removingMask() + "/"
                + state.readyMask() + "/" + state.releasing();
    }

    private void checkFenced(ImageDelta.PartitionChange change, Applied applied) {
        PartitionState before = change.before();
        PartitionState after = change.after();
        if (before == null || after == null) {
            return;
        }
        MetadataImage image = applied.after();
        tally.checked(10);
        // A move that has waited for confirmed copies may take its next step in any batch.
        if (before.leader() != NONE
                && before.leader() != after.leader()
                && !before.isRemoving(before.leader())
                && lives(image, before.leader())) {
            throw tally.broken(
                    10,
                    after + " lost a leader that lives, in the batch at offset " + applied.offset()
                            + " that fences another");
        }
        tally.checked(8);
        // One that nobody led before waits for the next grant: its resource has just been resumed.
        boolean hadOwner = before.leader() != NONE || before.isHandingOver();
        if (hadOwner && after.leader() == NONE && !after.isHandingOver() && image.mayBeLed(after)) {
            if (before.leader() != NONE || !lives(applied.before(), before.releasing())) {
                checkNobodyCouldTakeIt(after, applied);
            }
            for (int candidate : after.readyBrokers()) {
                if (image.broker(candidate).map(Broker::isUnfenced).orElse(false)
                        && HandledWork.handles(image, candidate, after)
                        && !wasSilent.test(applied, candidate)) {
                    throw tally.broken(
                            8,
                            after + " is left without a leader at offset " + applied.offset() + " and broker "
                                    + candidate + " could lead it");
                }
            }
        }
    }

    private static boolean lives(MetadataImage image, int id) {
        return image.broker(id)
                .map(broker -> !broker.isFenced() && !broker.isFencing())
                .orElse(false);
    }

    /** Work without state needs no live replica. But if more brokers are gone than alive, it may wait for them. */
    private void checkNobodyCouldTakeIt(PartitionState after, Applied applied) {
        MetadataImage image = applied.after();
        if (after.resource().stateKind() != StateKind.STATE_NONE) {
            return;
        }
        int live = 0;
        int gone = 0;
        int candidate = NONE;
        for (Broker broker : image.brokers()) {
            if (broker.isUnfenced() && !wasSilent.test(applied, broker.id())) {
                live++;
                candidate = Convergence.mayHost(image, broker.id(), after)
                                && !tally.excuses(Exemption.FULL_BROKER, ReplicaLimits.wasFull(applied, broker.id()))
                        ? broker.id()
                        : candidate;
            } else {
                gone++;
            }
        }
        if (candidate != NONE && gone <= live) {
            throw tally.broken(
                    8,
                    after + " has lost its last replica and is left without a leader at offset " + applied.offset()
                            + "; broker " + candidate + " could take it");
        }
    }
}
