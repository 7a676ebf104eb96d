package io.muster.controller.observed;

import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.ReplicaId;
import io.muster.metadata.image.MetadataImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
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
        /** Its progress has stopped, but it continues as a probe: the application may just report rarely. */
        SPARED,
        /** It is redirected, but nothing is known against its broker. */
        UNPROVEN,
        /** It is redirected, and its broker is avoided. */
        FAULTY
    }

    private final CopyTimes times;
    /** By slot, the last targets that ran out of time, the most recent last. */
    private final Map<Integer, List<Integer>> triedTargets = new HashMap<>();

    private final Map<Long, Integer> redirectedByResource = new HashMap<>();
    private final Map<Long, Integer> sparedByResource = new HashMap<>();

    CopyDeadlines(CopyTimes times) {
        this.times = times;
    }

    /** @param blocks true if a repair or a drain waits for the move */
    Outcome judge(ReplicaId id, WatchedReplica copy, boolean blocks, long nowNs) {
        int redirects = triedTargets.getOrDefault(id.slot(), List.of()).size();
        long scale = (long) Math.pow(FACTOR, redirects);
        long idleNs = times.idleForNs(id.broker(), copy, nowNs);
        Outcome outcome = Outcome.IN_TIME;
        if (copy.isReportedFailing(nowNs) && copy.failingForNs(nowNs) >= Math.min(LONG_NS, SHORT_NS * scale)) {
            outcome = Outcome.FAULTY;
        } else if (copy.isStalledAfter(scale) && idleNs >= STALLED_NS) {
            outcome = Outcome.UNPROVEN;
        } else if (Math.min(idleNs, copy.measuredForNs(nowNs)) >= STALLED_NS * scale) {
            outcome = judgeStalled(id, copy, blocks, nowNs);
        } else if (!copy.isMeasured() && blocks && idleNs >= SHORT_NS * scale) {
            outcome = judgeSilent(id, copy, idleNs / scale, nowNs);
        }
        // A partition that no broker can copy must not get them all avoided.
        return outcome == Outcome.FAULTY && redirects > 0 ? Outcome.UNPROVEN : outcome;
    }

    private Outcome judgeStalled(ReplicaId id, WatchedReplica copy, boolean blocks, long nowNs) {
        long pausedNs = copy.pausedForNs(nowNs);
        if (pausedNs == 0) {
            return Outcome.FAULTY;
        }
        if (pausedNs < 2 * times.longestPauseNs(copy.resourceId, nowNs) && (!blocks || pausedNs < LONG_NS)) {
            return Outcome.IN_TIME;
        }
        return !blocks && isProbe(sparedByResource, id, copy) ? Outcome.SPARED : Outcome.FAULTY;
    }

    private Outcome judgeSilent(ReplicaId id, WatchedReplica copy, long idleNs, long nowNs) {
        OptionalLong longestNs = times.longestNs(copy.resourceId, nowNs);
        if (longestNs.isEmpty()) {
            return isProbe(redirectedByResource, id, copy) ? Outcome.UNPROVEN : Outcome.IN_TIME;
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

    private static boolean isProbe(Map<Long, Integer> probes, ReplicaId id, WatchedReplica copy) {
        return probes.computeIfAbsent(copy.resourceId, resource -> id.slot()) == id.slot();
    }

    void redirected(ReplicaId target) {
        List<Integer> tried = new ArrayList<>(triedTargets.getOrDefault(target.slot(), List.of()));
        tried.add(target.broker());
        triedTargets.put(
                target.slot(),
                List.copyOf(tried.subList(Math.max(0, tried.size() - COUNTED_REDIRECTS_MAX), tried.size())));
    }

    Map<Integer, List<Integer>> triedTargets() {
        return Map.copyOf(triedTargets);
    }

    /** Forgets the partitions that have all their replicas again, and the probes that can show nothing. */
    void prune(MetadataImage image) {
        Predicate<Integer> isDone =
                slot -> !image.isUsed(slot) || image.partitionAt(slot).isFullyReady();
        triedTargets.keySet().removeIf(isDone);
        Predicate<Integer> hasEnded = isDone.or(
                slot -> !image.partitionAt(slot).isMoving() || Blocker.blocksMoves(image, image.partitionAt(slot)));
        redirectedByResource.values().removeIf(hasEnded);
        sparedByResource.values().removeIf(hasEnded);
    }
}
