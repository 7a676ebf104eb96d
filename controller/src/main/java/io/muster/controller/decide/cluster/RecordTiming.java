package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.log.v1.TimingRecord;
import io.muster.metadata.image.MetadataImage;
import java.util.List;

/**
 * Notes in the log the longest session timeout of which leases may still run. A controller's configuration may differ from its
 * predecessor's, so it waits for what is noted and not only for what it was told itself.
 *
 * <p>It is raised before the first lease under a longer timeout is given. It is lowered only by a controller that has granted nothing
 * under a longer one for longer than what is noted: until then its own leases or its predecessor's may run, and a controller after it
 * would have to wait for them too. True if it was written.
 *
 * @param sessionTimeoutMs what this controller's leases rest on
 * @param settledForMs how long it has been active with the same settings, by its monotonic clock
 * @param settingsOffset where these settings were changed last; it is not lowered if a later change is under way
 */
public record RecordTiming(long sessionTimeoutMs, long settledForMs, long settingsOffset) implements Command<Boolean> {
    @Override
    public String name() {
        return "record-timing";
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        if (!isDue(image)) {
            return Decision.nothing(false);
        }
        long before = image.longestSessionTimeoutMs();
        String sentence = "Leases are now based on a session timeout of at most " + sessionTimeoutMs + " ms"
                + (before == 0 ? "" : " (before: " + before + " ms)");
        return new Decision<>(
                Decision.cause(CauseKind.TIMING, Decision.CONTROLLER, sentence),
                List.of(fact(sessionTimeoutMs)),
                offset -> true);
    }

    /** Whether the log must say something else. */
    public boolean isDue(MetadataImage image) {
        long noted = image.longestSessionTimeoutMs();
        boolean isSettled = settledForMs > noted && image.settings().changedOffset() == settingsOffset;
        return sessionTimeoutMs > noted || (sessionTimeoutMs < noted && isSettled);
    }

    static Record fact(long sessionTimeoutMs) {
        return Record.newBuilder()
                .setTiming(TimingRecord.newBuilder().setSessionTimeoutMs(sessionTimeoutMs))
                .build();
    }
}
