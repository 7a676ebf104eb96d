package io.muster.client.status;

import io.muster.config.BrokerKeys;
import io.muster.text.Lengths;
import java.time.Duration;

/**
 * A time without a lease renewal, and the timings that would have covered it. The broker's log and {@code health} share the text.
 *
 * @param ms from the sending of the last request that renewed a lease until the next lease began
 * @param recurringMs the length that two recent gaps have reached; 0 for a single one, which is no reason to slow down every failover
 */
public record RenewalGap(long ms, long recurringMs) {
    /** A longer gap is an outage. A session that covers it would delay the failover of a silent broker by minutes. */
    private static final long PAUSE_MS_MAX = 60_000;

    /** The session timeout whose lease is a third longer than the recurring gap, in whole seconds: the next pause may begin later in a lease. */
    long sessionTimeoutMs() {
        return (2 * recurringMs + 999) / 1_000 * 1_000;
    }

    /** One or more sentences about {@code subject}, such as "Broker 3". */
    public String describe(String subject) {
        String measured = subject + " had no lease renewal for " + Lengths.words(Duration.ofMillis(ms))
                + ", and stopped serving.";
        if (recurringMs == 0 || recurringMs > PAUSE_MS_MAX) {
            return measured;
        }
        return measured + " Gaps of " + Lengths.words(Duration.ofMillis(recurringMs))
                + " recur. If they are normal here, run 'muster settings set "
                + BrokerKeys.SESSION_TIMEOUT_MS.name() + "=" + sessionTimeoutMs() + "', and raise "
                + BrokerKeys.LEASE_MS.name() + " to " + sessionTimeoutMs() * 2 / 3
                + " if it is set. The failover of a silent broker then takes that session timeout.";
    }
}
