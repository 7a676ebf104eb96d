package io.muster.controller.liveness;

/**
 * A time in which an idle broker may skip its heartbeats. Its lease requests to this voter count in their place, so its silence is noticed no later.
 *
 * <p>The controller sends an answer that has changed without waiting for a heartbeat. Only a session whose connection alone goes silent is
 * noticed later.
 *
 * @param sequence of its last heartbeat
 * @param untilNs when the last one that it may skip is over
 */
public record Rest(long sequence, long untilNs) {
    /** The heartbeats that may be skipped in a row. The next one shows that the session still works. */
    public static final int SKIPS = 3;

    static Rest after(PendingHeartbeat heartbeat, LivenessSettings settings) {
        return new Rest(
                heartbeat.sequence(),
                heartbeat.arrivalNs() + SKIPS * settings.heartbeatIntervalNs() + settings.heartbeatIntervalNs() / 2);
    }
}
