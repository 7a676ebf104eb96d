package io.muster.controller.liveness;

/**
 * Tells an overloaded cluster from one with failed brokers. In an overload, brokers fall silent and are then heard again, give up a
 * session that answers too late, or heartbeat while their feed waits behind other work; a dead broker does none of these. While that
 * happens to several brokers, silence and lag count later, because fencing a broker that is only slow gives its work to others that are
 * just as slow. Stateless.
 */
final class Overload {
    /** How many times longer a broker may be silent or lag during an overload. */
    static final int PATIENCE_FACTOR = 3;

    /** One in so many brokers must have been late, and at least two. */
    private static final int SHARE = 10;

    /** A late heartbeat counts for so many session timeouts. */
    private static final int MEMORY_TIMEOUTS = 2;

    private Overload() {}

    /** @param wasPresent if so, half the share is enough: brokers that join meanwhile must not end the overload */
    static boolean isPresent(BrokerTracks tracks, LivenessSettings settings, boolean wasPresent, long nowNs) {
        int live = 0;
        int late = 0;
        for (BrokerTrack track : tracks.byId.values()) {
            synchronized (track) {
                if (track.isLive()) {
                    live++;
                    boolean isRecent = nowNs - track.lateArrivalNs < MEMORY_TIMEOUTS * settings.sessionTimeoutNs();
                    // Only up to its last heartbeat: a dead broker applies nothing either.
                    boolean isStalled =
                            LogLag.stalledNs(tracks, track, track.lastContactNs) >= settings.sessionTimeoutNs();
                    late += (track.wasLate && isRecent) || isStalled ? 1 : 0;
                }
            }
        }
        return late >= Math.max(2, live / (wasPresent ? 2 * SHARE : SHARE));
    }
}
