package io.muster.controller.placement;

import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.placement.rules.ReplacementDelay;

/**
 * The settings that limit moves.
 *
 * @param movesInFlightMax the most concurrent moves and hand-overs, counting those of the same or a higher {@link MovePriority}
 * @param movesPerBrokerMax the most of them that one broker takes part in
 * @param limitsHandOvers false if only the pace of their targets limits hand-overs to prepared standbys
 */
public record AllocationLimits(
        int movesInFlightMax, int movesPerBrokerMax, ReplacementDelay replacementDelay, boolean limitsHandOvers) {
    public static final AllocationLimits DEFAULTS = of(Settings.DEFAULTS);

    public AllocationLimits(int movesInFlightMax, int movesPerBrokerMax, ReplacementDelay replacementDelay) {
        this(movesInFlightMax, movesPerBrokerMax, replacementDelay, true);
    }

    public static AllocationLimits of(Settings settings) {
        return new AllocationLimits(
                settings.get(ControllerKeys.MOVES_IN_FLIGHT_MAX),
                settings.get(ControllerKeys.MOVES_PER_BROKER_MAX),
                new ReplacementDelay(settings.get(ControllerKeys.REPLACEMENT_DELAY_MS)),
                settings.isGiven(ControllerKeys.MOVES_IN_FLIGHT_MAX));
    }
}
