package io.muster.controller.decide.suspicion;

import io.muster.config.ControllerKeys;
import io.muster.config.Settings;

/**
 * When a partition is parked because it harms whoever is given it.
 *
 * @param owners owners in a row that must have died while starting to lead it
 * @param windowMs a failure longer than this after the one before begins the row anew
 * @param maxShare no more than this share of all partitions is parked at once; when more fail alike, the fault is elsewhere
 */
public record Parking(int owners, long windowMs, double maxShare) {
    /** The documented defaults. */
    public static final Parking DEFAULTS = of(Settings.DEFAULTS);

    /** Partitions that are suspected at once; what fails beyond that is not the partitions' fault. */
    public static final int MAX_SUSPECTS = 400;

    private static final int MAX_PARKED = 100;

    public static Parking of(Settings settings) {
        return new Parking(
                settings.get(ControllerKeys.PARKING_OWNERS),
                settings.get(ControllerKeys.PARKING_WINDOW_MS),
                settings.get(ControllerKeys.PARKING_MAX_SHARE));
    }

    /** How many partitions may be parked at once: at least one, but never half of them. */
    int limit(long partitions) {
        long share = Math.max(1, (long) (maxShare * partitions));
        return (int) Math.min(MAX_PARKED, Math.min(share, partitions / 2));
    }
}
