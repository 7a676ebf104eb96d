package io.muster.controller.liveness;

import io.muster.config.BrokerKeys;
import io.muster.config.SessionTimeout;
import io.muster.config.Settings;
import io.muster.log.v1.LeaseTermsRecord;

/**
 * How long things may last before somebody is taken for dead. {@code lease + drift margin < session timeout} holds ({@link
 * SessionTimeout}). Operators change them while leases run: ask for them anew each time.
 *
 * @param heartbeatIntervalNs how often brokers send heartbeats; half of it is the least time between two barriers
 * @param leaseMs the length of a lease, from the sending of its request
 * @param sessionTimeoutNs silence after which a broker is taken for dead
 * @param driftMarginNs what two clocks may drift apart during a session timeout
 * @param proofOfDeath whether a broker that agreeing signs prove gone is fenced at once
 */
public record LivenessSettings(
        long heartbeatIntervalNs, long leaseMs, long sessionTimeoutNs, long driftMarginNs, boolean proofOfDeath) {
    private static final long NS_PER_MS = 1_000_000;

    public static LivenessSettings of(Settings settings) {
        return new LivenessSettings(
                settings.get(BrokerKeys.HEARTBEAT_INTERVAL_MS) * NS_PER_MS,
                settings.get(BrokerKeys.LEASE_MS),
                SessionTimeout.ms(settings) * NS_PER_MS,
                settings.get(BrokerKeys.DRIFT_MARGIN_MS) * NS_PER_MS,
                settings.get(BrokerKeys.PROOF_OF_DEATH));
    }

    /** A renewal is late if it comes this long after the heartbeat of the previous one: half the lease is gone, and a heartbeat was missed. */
    long lateRenewalNs() {
        return Math.max(leaseNs() / 2, heartbeatIntervalNs * 5 / 2);
    }

    /** What the voters are to promise. */
    LeaseTermsRecord terms() {
        return LeaseTermsRecord.newBuilder()
                .setLeaseMs(leaseMs)
                .setPromiseMs(leaseMs + driftMarginNs / NS_PER_MS)
                .build();
    }

    public long leaseNs() {
        return leaseMs * NS_PER_MS;
    }
}
