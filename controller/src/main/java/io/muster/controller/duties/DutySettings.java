package io.muster.controller.duties;

import io.muster.config.BrokerKeys;
import io.muster.config.ControllerKeys;
import io.muster.config.SessionTimeout;
import io.muster.config.Settings;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.membership.Flapping;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.ReplacementDelay;

/**
 * What the controller's duties are told. All times in milliseconds.
 *
 * @param sessionTimeoutMs what this controller's leases rest on
 * @param replacementDelayMs how long a broker may be fenced before its replicas are replaced
 * @param forgetAfterMs how long an empty broker may be down before it is forgotten; 0 for ever
 * @param balanceIntervalMs how often moves are planned and continued
 * @param movesInFlightMax replica moves and planned hand-overs under way at once
 * @param movesPerBrokerMax replica moves that one broker may take part in at once
 * @param releaseTimeoutMs how long a hand-over waits for its acknowledgement before the old owner's lease is let run out
 * @param flapping how long a broker waits that was lost again and again
 * @param parking when a partition that harms its owners is parked
 */
public record DutySettings(
        long sessionTimeoutMs,
        long replacementDelayMs,
        long forgetAfterMs,
        long balanceIntervalMs,
        int movesInFlightMax,
        int movesPerBrokerMax,
        long releaseTimeoutMs,
        Flapping flapping,
        Parking parking) {
    public static DutySettings of(Settings settings) {
        return new DutySettings(
                SessionTimeout.ms(settings),
                settings.get(ControllerKeys.REPLACEMENT_DELAY_MS),
                settings.get(ControllerKeys.FORGET_AFTER_MS),
                settings.get(ControllerKeys.BALANCE_INTERVAL_MS),
                settings.get(ControllerKeys.MOVES_IN_FLIGHT_MAX),
                settings.get(ControllerKeys.MOVES_PER_BROKER_MAX),
                settings.get(BrokerKeys.RELEASE_TIMEOUT_MS),
                Flapping.of(settings),
                Parking.of(settings));
    }

    public Balance balance() {
        return new Balance(movesInFlightMax, movesPerBrokerMax, replacementDelayMs, parking);
    }

    public AllocationLimits limits() {
        return new AllocationLimits(movesInFlightMax, movesPerBrokerMax, new ReplacementDelay(replacementDelayMs));
    }

    long balanceIntervalNs() {
        return balanceIntervalMs * 1_000_000;
    }
}
