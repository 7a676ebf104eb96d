package io.muster.metadata.image.broker;

import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.BrokerStateRecord;
import org.jspecify.annotations.Nullable;

/**
 * Since when a broker has not been working, on the cluster's clock.
 *
 * <p>Registration does not end an absence, because a process that dies before it is unfenced has done no work. Each
 * second of being unfenced cancels one second of absence. A broker that was away for a minute and then works for a
 * minute counts as never away; one that works for one second in each minute counts as away. So the absences of a crash
 * loop add up to the replacement delay, and those of occasional restarts do not.
 *
 * @param awaySinceMs start of the absence, milliseconds; while it is unfenced, the start that would apply if it were
 *     lost now
 * @param seenMs since when it is unfenced or stopping, milliseconds; while it is fenced, when it first registered since it was
 *     lost, 0 if it has not
 * @param stateSinceMs since when it has been in its state, milliseconds
 * @param isRequested it was fenced after its process had asked to stop; always false below format level 6
 */
public record Absence(long awaySinceMs, long seenMs, long stateSinceMs, boolean isRequested) {
    /** The absence of a broker that registers; {@code old} is its last registration. */
    public static Absence joined(@Nullable Broker old, long clockMs) {
        if (old == null) {
            return new Absence(clockMs, clockMs, clockMs, false);
        }
        Absence lost = old.isFenced() ? old.absence() : old.absence().lost(clockMs, false);
        return new Absence(lost.awaySinceMs, lost.seenMs == 0 ? clockMs : lost.seenMs, clockMs, false);
    }

    /**
     * The absence of a broker from a snapshot of an older version, which contains only the time of its last state
     * change.
     */
    static Absence of(BrokerRecord record) {
        return record.getAwaySinceClockMs() == 0 && record.getSeenClockMs() == 0
                ? new Absence(
                        record.getStateSinceMs(),
                        record.getStateSinceMs(),
                        record.getStateSinceMs(),
                        record.getStopRequested())
                : new Absence(
                        record.getAwaySinceClockMs(),
                        record.getSeenClockMs(),
                        record.getStateSinceClockMs(),
                        record.getStopRequested());
    }

    /** The absence after the broker changes its state. */
    Absence changed(BrokerState from, BrokerStateRecord change, long clockMs) {
        BrokerState to = change.getState();
        boolean requested = to != BrokerState.UNFENCED && (isRequested || change.getStopRequested());
        boolean wasFenced = from == BrokerState.FENCED;
        boolean isFenced = to == BrokerState.FENCED;
        if (wasFenced == isFenced) {
            return new Absence(awaySinceMs, seenMs, clockMs, requested);
        }
        return isFenced ? lost(clockMs, requested) : new Absence(awaySinceMs, clockMs, clockMs, requested);
    }

    private Absence lost(long clockMs, boolean requested) {
        long owedMs = (seenMs - awaySinceMs) - (clockMs - seenMs);
        return new Absence(clockMs - Math.max(0, owedMs), 0, clockMs, requested);
    }
}
