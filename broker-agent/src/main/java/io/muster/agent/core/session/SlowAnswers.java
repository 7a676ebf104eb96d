package io.muster.agent.core.session;

import io.muster.agent.core.base.Nanos;
import java.util.Optional;

/** Notices when renewals take so long that a single lost one lets the lease expire. Not thread-safe. */
public final class SlowAnswers {
    private static final long SAY_SO_AGAIN_NS = 600_000_000_000L;

    private long saidNs = Nanos.NEVER;

    /**
     * A warning for the log, at most once in ten minutes.
     *
     * @param tookNs how long the last renewal took
     * @param intervalNs between two lease requests
     * @param leaseNs the length of a lease, from the sending of its request
     */
    public Optional<String> check(long tookNs, long intervalNs, long leaseNs, long nowNs) {
        boolean survivesOneLoss = tookNs + 2 * intervalNs < leaseNs;
        if (survivesOneLoss || (saidNs != Nanos.NEVER && nowNs - saidNs < SAY_SO_AGAIN_NS)) {
            return Optional.empty();
        }
        saidNs = nowNs;
        return Optional.of("lease renewals take " + tookNs / 1_000_000 + " ms. With a request every "
                + intervalNs / 1_000_000 + " ms and a lease of " + leaseNs / 1_000_000
                + " ms, a single lost request lets the lease expire, and this broker loses everything it owns. Check"
                + " the network to the voters, or raise broker.session.timeout.ms"
                + " with 'muster settings set' ('muster config check' shows which round trips the settings allow).");
    }
}
