package io.muster.agent.core;

/**
 * How much longer a broker of a large cluster waits before it replaces a connection. All brokers see a slow or lost controller at the
 * same time, and hundreds of new connections would keep it slow. Leases and the session timeout are not affected. Stateless.
 */
public final class CrowdFactor {
    private static final int BROKERS_PER_STEP = 25;
    private static final int LARGEST = 8;

    private CrowdFactor() {}

    /** 1 below 50 brokers, and 8 from 200 on. */
    public static int of(int brokers) {
        return Math.max(1, Math.min(LARGEST, brokers / BROKERS_PER_STEP));
    }
}
