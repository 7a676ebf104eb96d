package io.muster.agent.core.rollout;

import io.muster.agent.Partition;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaPhase;
import io.muster.rpc.v1.FailedPartition;
import io.muster.rpc.v1.RolloutVerdict;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * A sample of the partitions with a pending {@code prepare} or {@code lead}. They are reported once that has lasted for the window of the
 * {@link RolloutGate}, so that the controller says whether they were served before this restart. A leadership that never began to serve is kept
 * after it has left, because it tells the next restarted process the same. Not thread-safe.
 */
final class PendingPartitions {
    private static final class Entry {
        private final Partition partition;
        private final long sinceNs;
        private final long sinceOffset;
        private boolean isPending;
        private boolean wasLeader;
        private boolean wasUnserved;
        private boolean isServedElsewhere;

        Entry(Partition partition, long sinceNs, long sinceOffset) {
            this.partition = partition;
            this.sinceNs = sinceNs;
            this.sinceOffset = sinceOffset;
        }

        boolean isExcused() {
            return wasUnserved && !isServedElsewhere;
        }
    }

    private final PartitionSample<Entry> entries = new PartitionSample<>();

    /** The replica has taken a step. */
    void update(LocalReplica replica, boolean isPending, long offset, long nowNs) {
        Partition partition = replica.partition();
        Entry entry = isPending
                ? entries.getOrAdd(partition, () -> new Entry(partition, nowNs, offset))
                : entries.get(partition);
        if (entry == null) {
            return;
        }
        entry.isPending = isPending;
        entry.wasLeader |= replica.target().leads();
        boolean isEvidence = entry.wasLeader && RolloutGate.hasLasted(entry.sinceNs, nowNs);
        if (replica.phase() == ReplicaPhase.LEADING || !(isPending || isEvidence)) {
            entries.remove(entry.partition);
        }
    }

    void judged(List<RolloutVerdict.Failure> verdicts) {
        for (RolloutVerdict.Failure verdict : verdicts) {
            Entry entry = entries.get(verdict);
            if (entry == null) {
                continue;
            }
            entry.wasUnserved |= verdict.getFailedBefore();
            entry.isServedElsewhere |= verdict.getServedElsewhere();
            if (!entry.isPending && (entry.isServedElsewhere || verdict.getObsolete())) {
                entries.remove(entry.partition);
            }
        }
    }

    /** True if the partition was not served before this restart, and no other broker serves it. A full sample stands for its resource. */
    boolean isExcused(Partition partition) {
        Entry own = entries.get(partition);
        if (own != null) {
            return own.isExcused();
        }
        return entries.isFull(partition.resourceId())
                && entries.all().stream()
                        .filter(entry -> entry.partition.resourceId() == partition.resourceId())
                        .allMatch(Entry::isExcused);
    }

    boolean isEmpty() {
        return entries.all().isEmpty();
    }

    /** @param isAwaited by resource id, whether the gate may still wait for its calls */
    List<FailedPartition> report(LongPredicate isAwaited, long nowNs) {
        return entries.all().stream()
                .filter(entry -> RolloutGate.hasLasted(entry.sinceNs, nowNs))
                .map(entry -> FailedPartition.newBuilder()
                        .setResourceId(entry.partition.resourceId())
                        .setPartition(entry.partition.number())
                        .setSinceOffset(entry.sinceOffset)
                        .setSuspect(!entry.wasLeader
                                || entry.isServedElsewhere
                                || (!entry.wasUnserved && isAwaited.test(entry.partition.resourceId())))
                        .build())
                .toList();
    }
}
