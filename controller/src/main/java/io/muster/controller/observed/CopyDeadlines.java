package io.muster.controller.observed;

import io.muster.controller.placement.rules.ReplicaId;
import io.muster.metadata.image.MetadataImage;
import io.muster.task.ExponentialBackoff;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides when the target of a move has run out of time; docs/self-healing.md has the rules. Each miss doubles a partition's next timeout, so
 * a copy of any length completes. Not thread-safe.
 *
 * <p>A balance move that has never reported progress has no deadline. A repair is redirected once after 10 s if its target has finished
 * and reported nothing, while other brokers have finished copies of the resource. For durable data, the timeouts run only while a leader
 * serves the partition.
 *
 * <p>Below the minimum of ready replicas, the leaders take turns. A target is then also redirected if it has made no progress for 30 s under
 * each of two consecutive leaders. Each redirect doubles the required number of leader changes.
 */
final class CopyDeadlines {
    static final long STALLED_NS = 30_000_000_000L;

    private static final long FAILING_NS = 10_000_000_000L;
    private static final long FAILING_NS_MAX = 300_000_000_000L;
    /** A repair is compared with the others once, at this age. So a wrong verdict costs no more than that of its copy. */
    private static final long COMPARED_AT_NS = 10_000_000_000L;

    private static final int COUNTED_REDIRECTS_MAX = 16;

    /** The verdicts. */
    enum Outcome {
        /** It has more time. */
        IN_TIME,
        /** It has missed its timeout, but continues: it blocks nothing, and has never shown progress that could have stopped. */
        LATE,
        /** Its {@code prepare} has missed its timeout, and it is redirected. */
        TIMED_OUT,
        /** It is redirected, but nothing is known against its broker. */
        UNPROVEN,
        /** It is redirected, and its broker is avoided. */
        FAULTY
    }

    private final CopyActivity activity;
    /** By slot, the last targets that ran out of time, the most recent last. */
    private final Map<Integer, List<Integer>> triedTargets = new HashMap<>();
    /** By slot, the missed timeouts of {@code prepare} since a copy last completed. They outlast a cancelled move. */
    private final Map<Integer, Integer> misses = new HashMap<>();

    CopyDeadlines(CopyActivity activity) {
        this.activity = activity;
    }

    /**
     * @param blocks true if a repair or a drain waits for the move
     * @param timeoutNs the declared timeout of {@code prepare}
     */
    Outcome judge(ReplicaId id, WatchedReplica copy, boolean blocks, long timeoutNs, long nowNs) {
        int redirects = redirects(id);
        long scale = 1L << redirects;
        long idleNs = activity.idleForNs(id.broker(), copy, nowNs);
        // A partition that no broker can copy must not get them all avoided.
        Outcome faulty = redirects > 0 ? Outcome.UNPROVEN : Outcome.FAULTY;
        if (copy.isReportedFailing(nowNs) && copy.failingForNs(nowNs) >= Math.min(FAILING_NS_MAX, FAILING_NS * scale)) {
            return faulty;
        }
        if (copy.isStalledAfter(scale) && idleNs >= STALLED_NS) {
            return Outcome.UNPROVEN;
        }
        if (copy.isMeasured() && !copy.reportsProgress()) {
            return Math.min(idleNs, copy.measuredForNs(nowNs)) >= STALLED_NS * scale ? faulty : Outcome.IN_TIME;
        }
        if (idleNs >= new ExponentialBackoff(timeoutNs, Long.MAX_VALUE).delay(misses.getOrDefault(id.slot(), 0) + 1)) {
            return blocks || copy.reportsProgress() ? Outcome.TIMED_OUT : Outcome.LATE;
        }
        return blocks && redirects == 0 && isOvertaken(id, copy, nowNs) ? faulty : Outcome.IN_TIME;
    }

    private boolean isOvertaken(ReplicaId id, WatchedReplica copy, long nowNs) {
        if (!copy.isReplacement() || copy.isMeasured() || nowNs - copy.replacesSinceNs() < COMPARED_AT_NS) {
            return false;
        }
        boolean isFirst = !copy.isCompared;
        copy.isCompared = true;
        return isFirst ? activity.isOvertaken(id.broker(), copy.resourceId, copy.replacesSinceNs()) : copy.isOverdue;
    }

    int redirects(ReplicaId id) {
        return triedTargets.getOrDefault(id.slot(), List.of()).size();
    }

    void redirected(ReplicaId target, boolean hasTimedOut) {
        List<Integer> tried = new ArrayList<>(triedTargets.getOrDefault(target.slot(), List.of()));
        tried.add(target.broker());
        triedTargets.put(
                target.slot(),
                List.copyOf(tried.subList(Math.max(0, tried.size() - COUNTED_REDIRECTS_MAX), tried.size())));
        if (hasTimedOut) {
            misses.merge(target.slot(), 1, Integer::sum);
        }
    }

    void completed(ReplicaId target) {
        misses.remove(target.slot());
    }

    Map<Integer, List<Integer>> triedTargets() {
        return Map.copyOf(triedTargets);
    }

    /** Forgets the targets of the partitions that have all their replicas again. */
    void prune(MetadataImage image) {
        triedTargets
                .keySet()
                .removeIf(slot -> !image.isUsed(slot) || image.partitionAt(slot).isFullyReady());
        misses.keySet().removeIf(slot -> !image.isUsed(slot));
    }
}
