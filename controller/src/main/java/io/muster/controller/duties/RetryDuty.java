package io.muster.controller.duties;

import io.muster.controller.decide.balance.RetryDrops;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.placement.election.DormantSlots;
import io.muster.controller.submit.Errors;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Repeats a command while the image has partitions that may be waiting for it, so a controller failover forgets none. Not thread-safe. */
final class RetryDuty {
    private static final SafeLogger LOG = SafeLogger.of(RetryDuty.class);
    private static final long SECOND_NS = 1_000_000_000;
    /** With more leaderless partitions, elections are retried less often. */
    private static final int MANY = 50_000;

    private enum Kind {
        /** Urgent: it precedes the requests of clients. */
        ELECTIONS,
        DROPS
    }

    private final DutyCommands commands;
    private final Kind kind;
    private final Predicate<MetadataImage> isNeeded;
    private long nextNs;
    private boolean inProgress;

    /** @param dormant of the committed image */
    static RetryDuty elections(DutyCommands commands, Supplier<DormantSlots> dormant, long nowNs) {
        return new RetryDuty(commands, Kind.ELECTIONS, _ -> dormant.get().awaitingLeaderCount() > 0, nowNs);
    }

    static RetryDuty drops(DutyCommands commands, long nowNs) {
        return new RetryDuty(
                commands,
                Kind.DROPS,
                image -> image.sets().unsettledCount() > 0 || image.sets().isAnyOfWrongSize(),
                nowNs);
    }

    private RetryDuty(DutyCommands commands, Kind kind, Predicate<MetadataImage> isNeeded, long nowNs) {
        this.isNeeded = isNeeded;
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
        return !inProgress && isNeeded.test(committed) ? nextNs : Long.MAX_VALUE;
    }
}
