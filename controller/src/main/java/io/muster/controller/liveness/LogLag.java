package io.muster.controller.liveness;

import io.muster.text.Lengths;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Finds brokers that heartbeat but do not apply the log although most others do. Time alone does not tell: where all stand still,
 * the batches are large, or the controller or the machines are busy, and a broker that is fenced for it leaves its work to others
 * that are as busy. Used by the decision loop.
 */
final class LogLag {
    private final LongSupplier allowedNs;
    /** At least half of the live brokers with a session have applied the log up to here. */
    private long mostReached;

    /** @param allowedNs how long a broker may stand still while most others are further, as of now */
    LogLag(LongSupplier allowedNs) {
        this.allowedNs = allowedNs;
    }

    /** Compares all brokers; call this before the questions about one. */
    void compare(BrokerTracks tracks, long nowNs) {
        mostReached = tracks.reachedByAllBut(2);
        for (BrokerTrack track : tracks.byId.values()) {
            synchronized (track) {
                boolean behind = track.sink != null && track.appliedOffset < mostReached;
                if (behind && !track.behindOthers) {
                    track.behindOthersNs = nowNs;
                }
                track.behindOthers = behind;
            }
        }
    }

    /** When the broker is lagging if it applies nothing more; {@code otherwiseNs} if it is not behind most others. */
    long dueNs(BrokerTracks tracks, BrokerTrack track, long otherwiseNs) {
        synchronized (track) {
            return track.behindOthers ? sinceNs(tracks, track) + allowedNs.getAsLong() : otherwiseNs;
        }
    }

    private static long sinceNs(BrokerTracks tracks, BrokerTrack track) {
        return BrokerTracks.later(BrokerTracks.later(track.progressNs, tracks.clockFloorNs), track.behindOthersNs);
    }

    /** Why the broker counts as lagging, one sentence; empty if it does not. */
    String problem(BrokerTracks tracks, BrokerTrack track, long nowNs) {
        synchronized (track) {
            long stuckNs = track.behindOthers ? nowNs - sinceNs(tracks, track) : 0;
            if (track.appliedOffset >= mostReached || stuckNs < allowedNs.getAsLong()) {
                return "";
            }
            return "It heartbeats, but has not applied the log beyond offset " + track.appliedOffset + " for "
                    + Lengths.words(Duration.ofNanos(stuckNs)) + ", and most brokers have reached offset " + mostReached
                    + ".";
        }
    }
}
