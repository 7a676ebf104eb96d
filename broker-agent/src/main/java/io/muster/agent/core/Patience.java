package io.muster.agent.core;

import java.util.function.IntSupplier;

/**
 * How long an agent waits for an answer of the controller: the configured time, or longer if answers have been slow lately. A slow
 * session is kept, because the next one would be just as slow. Not thread-safe.
 */
final class Patience {
    /** The longest wait, in multiples of the configured time. */
    private static final int LONGEST_FACTOR = 8;
    /** With each faster answer the remembered time falls by one fourth of the difference. */
    private static final int FALL = 4;

    private final long configuredNs;
    private final int endpoints;
    private final IntSupplier crowd;
    private long answerNs;
    private long factor = 1;

    private int timedOut;
    private int unconfirmed;

    /**
     * @param configuredNs the shortest wait
     * @param endpoints how many addresses are tried: if all of them time out in turn, the network is slow, and the wait grows
     * @param crowd the {@link CrowdFactor}
     */
    Patience(long configuredNs, int endpoints, IntSupplier crowd) {
        this.crowd = crowd;
        this.configuredNs = configuredNs;
        this.endpoints = endpoints;
    }

    /** A connection or a registration was answered after {@code tookNs}. */
    void answered(long tookNs) {
        timedOut = 0;
        answerNs = Math.max(answerNs, tookNs);
    }

    /** The controller confirmed a heartbeat after {@code tookNs}. */
    void confirmed(long tookNs) {
        timedOut = 0;
        unconfirmed = 0;
        factor = 1;
        answerNs = tookNs > answerNs ? tookNs : answerNs - (answerNs - tookNs) / FALL;
    }

    /** A connection attempt timed out. */
    void timedOut() {
        timedOut++;
        if (timedOut >= Math.max(2, endpoints)) {
            timedOut = 0;
            grow();
        }
    }

    /** A session ended because no heartbeat was confirmed in time. */
    void unconfirmed() {
        unconfirmed++;
        if (unconfirmed >= 2) {
            unconfirmed = 0;
            grow();
        }
    }

    private void grow() {
        factor = Math.min(LONGEST_FACTOR, 2 * factor);
    }

    /** How long to wait for an answer. */
    long answerNs() {
        long longest = LONGEST_FACTOR * configuredNs;
        return Math.min(longest, Math.max(Math.max(factor, crowd.getAsInt()) * configuredNs, 2 * answerNs));
    }

    /**
     * How long to wait for a new connection. In a large cluster that is the longest wait: an attempt that is cancelled is repeated from
     * the start and at the same speed, while a new controller announces itself and ends the wait.
     */
    long connectNs() {
        return crowd.getAsInt() > 1 ? LONGEST_FACTOR * configuredNs : answerNs();
    }

    /** How long the controller has taken lately to confirm a heartbeat. */
    long usualNs() {
        return answerNs;
    }
}
