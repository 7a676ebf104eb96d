package io.muster.controller.decide;

import io.muster.config.ControllerKeys;
import io.muster.config.Settings;

/**
 * The thresholds of the {@link FencingHold}.
 *
 * @param ofCluster share of the cluster's brokers, above 0; 1 leaves only "all of them"
 * @param ofRack the same for the brokers of one rack; 1 never holds a rack of its own
 * @param windowMs how long no broker must be lost before the survivors count as stable
 */
public record FencingLimits(double ofCluster, double ofRack, long windowMs) {
    /** The documented defaults. */
    public static final FencingLimits DEFAULTS = of(Settings.DEFAULTS);

    public static FencingLimits of(Settings settings) {
        return new FencingLimits(
                settings.get(ControllerKeys.MAX_LOST_SHARE),
                settings.get(ControllerKeys.MAX_LOST_SHARE_RACK),
                settings.get(ControllerKeys.LOST_WINDOW_MS));
    }
}
