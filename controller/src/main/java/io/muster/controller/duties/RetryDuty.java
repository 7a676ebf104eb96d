package io.muster.controller.duties;

import io.muster.controller.decide.balance.RetryDrops;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.submit.Errors;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionSets;
import java.util.function.Consumer;

/** Repeats a command while the image has partitions that may be waiting for it, so a controller failover forgets none. Not thread-safe. */
final class RetryDuty {
    private static final SafeLogger LOG = SafeLogger.of(RetryDuty.class);
    private static final long SECOND_NS = 1_000_000_000;
    /** With more leaderless partitions, elections are retried less often. */
    private static final int MANY = 50_000;

    enum Kind {
        /** Urgent: it precedes the requests of clients. */
        ELECTIONS,
        DROPS
    }

    private final DutyCommands commands;
    private final Kind kind;
    private long nextNs;
    private boolean inProgress;

    RetryDuty(DutyCommands commands, Kind kind, long nowNs) {
        this.commands = commands;
        this.kind = kind;
        this.nextNs = nowNs;
    }

    void run(MetadataImage committed, long nowNs) {
        if (nextNs(committed) - nowNs > 0) {
            return;
        }
        inProgress = true;
        if (kind == Kind.DROPS) {
            nextNs = nowNs + SECOND_NS;
            commands.normal(
                    new RetryDrops(), nowNs, done -> inProgress = false, failure("Could not drop old replicas"));
        } else {
            boolean areMany = committed.sets().leaderlessCount() > MANY;
            nextNs = nowNs + (areMany ? Math.max(SECOND_NS, BalanceDuty.shortestPauseNs(committed)) : SECOND_NS / 4);
            commands.urgent(
                    new GrantLeaderless(),
                    nowNs,
                    done -> inProgress = false,
                    failure("Could not find leaders for partitions without one"));
        }
    }

    private Consumer<Throwable> failure(String message) {
        return error -> {
            inProgress = false;
            Errors.tell(LOG, error, message);
        };
    }

    long nextNs(MetadataImage committed) {
        PartitionSets sets = committed.sets();
        boolean isNeeded =
                kind == Kind.DROPS ? sets.unsettledCount() > 0 || sets.isAnyOfWrongSize() : sets.leaderlessCount() > 0;
        return isNeeded && !inProgress ? nextNs : Long.MAX_VALUE;
    }
}
