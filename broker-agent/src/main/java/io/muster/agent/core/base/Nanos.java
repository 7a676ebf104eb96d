package io.muster.agent.core.base;

/** The core's times: monotonic nanoseconds, compared as plain numbers. Stateless. */
public final class Nanos {
    /** A time that never comes. */
    public static final long NEVER = Long.MAX_VALUE;

    private Nanos() {}

    public static long ofMillis(long ms) {
        return ms * 1_000_000L;
    }
}
