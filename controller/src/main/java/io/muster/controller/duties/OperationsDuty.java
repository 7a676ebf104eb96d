package io.muster.controller.duties;

import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.submit.Errors;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import java.util.function.Supplier;

/** Goes on with operations while there are some. Not thread-safe. */
final class OperationsDuty {
    private static final SafeLogger LOG = SafeLogger.of(OperationsDuty.class);

    private final DutyCommands commands;
    private final Supplier<DutySettings> settings;
    private final Supplier<RecentFailures> recentFailures;
    private final MovesInProgress moves = new MovesInProgress();
    private long lastNs;
    private boolean underWay;
    private boolean isResumed;
    /** What the last round changed. */
    private int changes;

    OperationsDuty(
            DutyCommands commands,
            Supplier<DutySettings> settings,
            Supplier<RecentFailures> recentFailures,
            long nowNs) {
        this.recentFailures = recentFailures;
        this.commands = commands;
        this.settings = settings;
        this.lastNs = nowNs - settings.get().balanceIntervalNs();
    }

    /** Hand-overs that waited for room can go on. */
    void resume() {
        isResumed = true;
    }

    void run(MetadataImage committed, long nowNs) {
        if (nextNs(committed) - nowNs > 0) {
            return;
        }
        lastNs = nowNs;
        underWay = true;
        isResumed = false;
        moves.roundBegins(committed, recentFailures.get());
        commands.normal(
                new AdvanceOperations(),
                nowNs,
                changed -> {
                    underWay = false;
                    changes = changed;
                },
                error -> {
                    underWay = false;
                    changes = 0;
                    Errors.tell(LOG, error, "Could not advance the operations");
                });
    }

    /** A round hands over a few partitions. The brokers set the pace: the next ones follow when half of them are done. */
    private boolean goesOn(MetadataImage committed) {
        return isResumed || (changes > 0 && moves.count(committed) <= changes / 2);
    }

    /** When to look next; never while no operation is open. */
    long nextNs(MetadataImage committed) {
        if (underWay || committed.operations().open().isEmpty()) {
            return Long.MAX_VALUE;
        }
        long intervalNs = settings.get().balanceIntervalNs();
        return lastNs + (goesOn(committed) ? Math.min(intervalNs, BalanceDuty.shortestPauseNs(committed)) : intervalNs);
    }
}
