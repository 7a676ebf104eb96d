package io.muster.agent.core.rollout;

import io.muster.agent.Partition;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.rpc.v1.RolloutVerdict;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that have failed in this process and have not recovered. They are kept after the {@link RolloutGate} has passed, because they
 * show a restarted broker which of its failures are older than its version. Not thread-safe.
 */
public final class FailedPartitions {
    public enum Kind {
        /** The replica cannot be prepared or follow its leader. */
        REPLICA,
        /** {@code lead} has thrown an exception. */
        LEAD,
        /** A call that the leadership waits for has missed its timeout. */
        TIMEOUT,
        /** After {@code lead}: {@code giveUp}, {@code failReplica} or a job run. */
        WORK
    }

    static final class Failure {
        final Partition partition;
        final long sinceOffset;
        Kind kind = Kind.REPLICA;
        String reason = "";
        boolean isJudged;
        boolean failedBefore;
        /** Another broker has served it for the gate's window. */
        boolean worksElsewhere;

        private long elsewhereSinceNs = Nanos.NEVER;
        private long cleanSinceNs = Nanos.NEVER;

        Failure(Partition partition, long sinceOffset) {
            this.partition = partition;
            this.sinceOffset = sinceOffset;
        }

        boolean isServedElsewhere() {
            return elsewhereSinceNs != Nanos.NEVER;
        }
    }

    private final PartitionSample<Failure> failures = new PartitionSample<>();

    /** Returns null if there is no room. */
    @Nullable
    Failure add(Partition partition, Kind kind, String reason, long offset) {
        Failure failure = failures.getOrAdd(partition, () -> new Failure(partition, offset));
        if (failure == null) {
            return null;
        }
        // A successful prepare does not make up for a failed leadership.
        failure.kind = kind == Kind.REPLICA ? failure.kind : kind;
        failure.reason = reason;
        failure.cleanSinceNs = Nanos.NEVER;
        return failure;
    }

    void judged(List<RolloutVerdict.Failure> verdicts, long nowNs) {
        for (RolloutVerdict.Failure verdict : verdicts) {
            Failure failure = failures.get(verdict);
            if (failure == null) {
                continue;
            }
            failure.isJudged = true;
            failure.failedBefore |= verdict.getFailedBefore();
            failure.elsewhereSinceNs =
                    verdict.getServedElsewhere() ? Math.min(failure.elsewhereSinceNs, nowNs) : Nanos.NEVER;
            failure.worksElsewhere |= RolloutGate.hasLasted(failure.elsewhereSinceNs, nowNs);
            if (verdict.getObsolete()) {
                failures.remove(failure.partition);
            }
        }
    }

    /** Forgets the partitions that work in this process again. */
    void removeRecovered(Map<Partition, LocalReplica> replicas, Predicate<LocalReplica> isWorking, long nowNs) {
        removeIf(failure -> {
            LocalReplica replica = replicas.get(failure.partition);
            if (failure.kind == Kind.REPLICA) {
                return replica != null
                        && replica.isPrepared()
                        && replica.attempts().failures() == 0;
            }
            failure.cleanSinceNs =
                    replica != null && isWorking.test(replica) ? Math.min(failure.cleanSinceNs, nowNs) : Nanos.NEVER;
            return RolloutGate.hasLasted(failure.cleanSinceNs, nowNs);
        });
    }

    void removeIf(Predicate<Failure> isOver) {
        failures.all().stream().filter(isOver).toList().forEach(failure -> failures.remove(failure.partition));
    }

    boolean contains(Partition partition) {
        return failures.get(partition) != null;
    }

    /** The oldest first. */
    Collection<Failure> all() {
        return failures.all();
    }
}
