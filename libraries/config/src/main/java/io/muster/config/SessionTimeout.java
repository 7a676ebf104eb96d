package io.muster.config;

/** How long the controller waits for a silent broker. */
public final class SessionTimeout {
    private SessionTimeout() {}

    /**
     * {@code broker.session.timeout.ms}, but always longer than a lease with its drift margin. The two contradict each other only if the
     * file of a new controller does not fit what is set for the cluster. Then the failover takes longer, and nobody owns beside another.
     */
    public static long ms(Settings settings) {
        long leaseOverMs = settings.get(BrokerKeys.LEASE_MS) + settings.get(BrokerKeys.DRIFT_MARGIN_MS);
        return Math.max(settings.get(BrokerKeys.SESSION_TIMEOUT_MS), leaseOverMs + 1);
    }
}
