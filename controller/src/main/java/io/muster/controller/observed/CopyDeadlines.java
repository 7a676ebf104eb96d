package io.muster.controller.observed;

import io.muster.controller.placement.ReplicaId;
import io.muster.metadata.image.MetadataImage;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Decides when the target of a move has run out of time. A {@code prepare} without progress reports may be hung or merely long, so it is
 * compared with other copies of its resource. If none has completed, one partition is redirected early as a probe. Each redirect of a
 * partition quadruples its next deadline, so a copy of any length completes in the end. Not thread-safe.
 */
final class CopyDeadlines {
    static final long STALLED_NS = 30_000_000_000L;
    private static final long SHORT_NS = 10_000_000_000L;
    private static final long LONG_NS = 300_000_000_000L;
    private static final int FACTOR = 4;
    private static final int COUNTED_REDIRECTS_MAX = 8;

    /** The verdicts. */
    enum Outcome {
        /** It has more time. */
        IN_TIME,
        /** It is redirected, but nothing is known against its broker. */
        UNPROVEN,
        /** It is redirected, and its broker is avoided. */
        FAULTY
    }

    private final CopyTimes times;
    private final Map<Integer, Integer> redirectsBySlot = new HashMap<>();
    private final Map<Long, Integer> probeByResource = new HashMap<>();

    CopyDeadlines(CopyTimes times) {
        this.times = times;
    }

    /** @param blocks true if a repair or a drain waits for the move */
    Outcome judge(ReplicaId id, WatchedReplica copy, boolean blocks, long nowNs) {
        long scale = (long) Math.pow(FACTOR, redirectsBySlot.getOrDefault(id.slot(), 0));
        if (copy.isReportedFailing(nowNs) && copy.failingForNs(nowNs) >= Math.min(LONG_NS, SHORT_NS * scale)) {
            return Outcome.FAULTY;
        }
        long idleNs = times.idleForNs(id.broker(), copy, nowNs);
        if (copy.isMeasured() || copy.isFailing()) {
            return idleNs >= STALLED_NS * scale ? Outcome.FAULTY : Outcome.IN_TIME;
        }
        return blocks && idleNs >= SHORT_NS * scale ? judgeSilent(id, copy, idleNs / scale) : Outcome.IN_TIME;
    }

    private Outcome judgeSilent(ReplicaId id, WatchedReplica copy, long idleNs) {
        OptionalLong longestNs = times.longestNs(copy.resourceId);
        if (longestNs.isEmpty()) {
            boolean isProbe = probeByResource.computeIfAbsent(copy.resourceId, resource -> id.slot()) == id.slot();
            return isProbe ? Outcome.UNPROVEN : Outcome.IN_TIME;
        }
        if (idleNs < FACTOR * longestNs.getAsLong()) {
            return Outcome.IN_TIME;
        }
        if (!times.hasAdvancedSince(id.broker(), copy.startNs)) {
            return Outcome.FAULTY;
        }
        // Its broker completes other copies, so this partition is probably just large.
        return idleNs >= LONG_NS ? Outcome.UNPROVEN : Outcome.IN_TIME;
    }

    void redirected(int slot) {
        redirectsBySlot.merge(slot, 1, (old, one) -> Math.min(COUNTED_REDIRECTS_MAX, old + one));
    }

    /** Forgets the partitions that have all their replicas again. */
    void prune(MetadataImage image) {
        Predicate<Integer> isDone =
                slot -> !image.isUsed(slot) || image.partitionAt(slot).isFullyReady();
        redirectsBySlot.keySet().removeIf(isDone);
        probeByResource
                .values()
                .removeIf(slot -> isDone.test(slot) || !image.partitionAt(slot).isMoving());
    }
}
