package io.muster.controller.liveness;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * The controller's one estimate of load, read by failure detection and by the pacing of decisions and of balance. A broker shows
 * <i>strain</i> if it is heard again after a long silence, or is heard but makes no progress; a dead broker does neither. The cluster is
 * overloaded when several brokers show strain. Lives for one term; used by the decision loop.
 */
final class Overload {
    /** How many times longer a broker may be silent or lag after an overload. Fencing it would give its work to others just as slow. */
    static final int TIMEOUT_FACTOR = 3;

    /** One in so many brokers must show strain, and at least two. */
    static final int SHARE = 10;

    /** Strain counts for so many session timeouts. */
    private static final int MEMORY_TIMEOUTS = 2;

    private OptionalLong lastNs = OptionalLong.empty();

    /** The latest time since which several brokers have shown strain; empty if that is long ago. */
    OptionalLong lastNs(BrokerTracks tracks, LivenessSettings settings, long nowNs) {
        long live = tracks.byId.values().stream().filter(BrokerTrack::isLive).count();
        // Half the share sustains it: brokers that join meanwhile must not end the overload.
        long several = Math.max(2, live / (lastNs.isPresent() ? 2 * SHARE : SHARE));
        OptionalLong currentNs = strainNs(tracks, settings, nowNs).values().stream()
                .mapToLong(atNs -> nowNs - atNs)
                .sorted()
                .skip(several - 1)
                .map(ageNs -> nowNs - ageNs)
                .findFirst();
        // Remembered, because stalled brokers recover one after another, and the last ones have not failed either.
        lastNs = LongStream.concat(lastNs.stream(), currentNs.stream())
                .filter(atNs -> nowNs - atNs < MEMORY_TIMEOUTS * settings.sessionTimeoutNs())
                .reduce(BrokerTracks::later);
        return lastNs;
    }

    /** For each live broker that has shown strain recently, when it last did. */
    static Map<Integer, Long> strainNs(BrokerTracks tracks, LivenessSettings settings, long nowNs) {
        Map<Integer, Long> strained = new HashMap<>();
        long timeoutNs = settings.sessionTimeoutNs();
        for (BrokerTrack track : tracks.byId.values()) {
            synchronized (track) {
                // Only up to its last heartbeat: a dead broker applies nothing either.
                long stalledNs = track.lastContactNs - BrokerTracks.later(track.progressNs, tracks.clockFloorNs);
                boolean isStalled =
                        (track.sink != null && stalledNs >= timeoutNs) || tracks.withoutSessionNs(track) >= timeoutNs;
                OptionalLong atNs = isStalled ? OptionalLong.of(nowNs) : track.lateNs;
                if (track.isLive() && atNs.isPresent() && nowNs - atNs.getAsLong() < MEMORY_TIMEOUTS * timeoutNs) {
                    strained.put(track.id, atNs.getAsLong());
                }
            }
        }
        return strained;
    }
}
