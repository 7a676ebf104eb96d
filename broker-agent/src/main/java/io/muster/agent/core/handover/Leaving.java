package io.muster.agent.core.handover;

import io.muster.agent.core.base.Nanos;

/**
 * How this broker leaves the cluster, in up to three steps. <em>Asked</em>: it has asked the controller to move its work.
 * <em>Leaving</em>: every guard is closed and {@code release} runs. <em>Quit</em>: it accepts no further lease, so there is a time
 * after which nothing it owned is valid, even if the application hangs. Not thread-safe.
 */
public final class Leaving {
    private boolean asked;
    private boolean hurries;
    private boolean leaving;
    private long harmlessNs = Nanos.NEVER;

    public void ask() {
        asked = true;
    }

    /** The hand-overs no longer wait for room on their targets. */
    public void hurry() {
        hurries = true;
    }

    public boolean isPaced() {
        return asked && !hurries && !leaving;
    }

    public void leave() {
        asked = true;
        leaving = true;
    }

    /** Closes the guards of a broker that the controller has refused. */
    public void close() {
        leaving = true;
    }

    /**
     * @param leaseUntilNs when the last lease ends
     * @param leaseNs the length of a lease; a guarded action must be shorter
     */
    public void quit(long leaseUntilNs, long leaseNs, long nowNs) {
        leave();
        if (!hasQuit()) {
            harmlessNs = Math.max(leaseUntilNs, nowNs + leaseNs);
        }
    }

    public boolean isAsked() {
        return asked;
    }

    public boolean isLeaving() {
        return leaving;
    }

    public boolean hasQuit() {
        return harmlessNs != Nanos.NEVER;
    }

    /** The time after which nothing that this broker owned is valid; {@link Nanos#NEVER} before it has quit. */
    public long harmlessNs() {
        return harmlessNs;
    }
}
