package io.muster.quorum.admission;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.event.Level;

/** Decides when a starting voter logs why it waits. Voters never start at the same instant, so a short wait is no warning. Not thread-safe. */
final class WaitLog {
    private static final long INFO_AFTER_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARN_AFTER_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long REPEAT_AFTER_NS = TimeUnit.MINUTES.toNanos(1);

    private final long beganNs;
    private String loggedReason = "";
    private Level loggedLevel = Level.INFO;
    private long loggedNs;

    WaitLog(long beganNs) {
        this.beganNs = beganNs;
    }

    /** The level at which the caller logs this reason now; empty if it does not. */
    Optional<Level> levelFor(String reason, long nowNs) {
        Level level = nowNs - beganNs < WARN_AFTER_NS ? Level.INFO : Level.WARN;
        boolean isRepeat = reason.equals(loggedReason) && level == loggedLevel && nowNs - loggedNs < REPEAT_AFTER_NS;
        if (isRepeat || nowNs - beganNs < INFO_AFTER_NS) {
            return Optional.empty();
        }
        loggedReason = reason;
        loggedLevel = level;
        loggedNs = nowNs;
        return Optional.of(level);
    }
}
