package io.muster.controller.duties;

import io.muster.config.BrokerKeys;
import io.muster.config.ControllerKeys;
import io.muster.config.SessionTimeout;
import io.muster.config.Settings;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.membership.Flapping;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.placement.AllocationLimits;

/**
 * What the controller's duties are told. All times in milliseconds.
 *
 * @param sessionTimeoutMs what this controller's leases rest on
 * @param forgetAfterMs how long an empty broker may be down before it is forgotten; 0 for ever
 * @param balanceIntervalMs how often moves are planned and continued
 * @param limits the limits of moves, and the replacement delay
 * @param releaseTimeoutMs how long a hand-over waits for its acknowledgement before the old owner's lease is let run out
 * @param flapping how long a broker waits that was lost again and again
 * @param parking when a partition that harms its owners is parked
 */
public record DutySettings(
        long sessionTimeoutMs,
        long forgetAfterMs,
        long balanceIntervalMs,
        AllocationLimits limits,
        long releaseTimeoutMs,
        Flapping flapping,
        Parking parking) {
    public static DutySettings of(Settings settings) {
        return new DutySettings(
                SessionTimeout.ms(settings),
                settings.get(ControllerKeys.FORGET_AFTER_MS),
                settings.get(ControllerKeys.BALANCE_INTERVAL_MS),
                AllocationLimits.of(settings),
                settings.get(BrokerKeys.RELEASE_TIMEOUT_MS),
                Flapping.of(settings),
                Parking.of(settings));
    }

    public Balance balance() {
        return new Balance(limits, parking);
    }

    long balanceIntervalNs() {
        return balanceIntervalMs * 1_000_000;
    }
}
