package io.muster.controller.duties;

import io.muster.controller.decide.balance.RetryDrops;
import io.muster.controller.submit.Errors;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;

/** Submits {@link RetryDrops} while the image has partitions that may be waiting for it, so a failover forgets none. Not thread-safe. */
final class DropDuty {
    private static final SafeLogger LOG = SafeLogger.of(DropDuty.class);
    private static final long PAUSE_NS = 1_000_000_000;

    private final DutyCommands commands;
    private long nextNs;
    private boolean underWay;

    DropDuty(DutyCommands commands, long nowNs) {
        this.commands = commands;
        this.nextNs = nowNs + PAUSE_NS;
    }

    void run(MetadataImage committed, long nowNs) {
        if (!isWanted(committed)) {
            nextNs = nowNs + PAUSE_NS;
        } else if (nowNs - nextNs >= 0) {
            nextNs = nowNs + PAUSE_NS;
            underWay = true;
            commands.normal(new RetryDrops(), nowNs, done -> underWay = false, error -> {
                underWay = false;
                Errors.tell(LOG, error, "Could not drop old replicas");
            });
        }
    }

    long nextNs(MetadataImage committed) {
        return isWanted(committed) ? nextNs : Long.MAX_VALUE;
    }

    private boolean isWanted(MetadataImage committed) {
        return !underWay
                && (committed.sets().unsettledCount() > 0 || committed.sets().isAnyOfWrongSize());
    }
}
