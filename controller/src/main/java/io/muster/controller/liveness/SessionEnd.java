package io.muster.controller.liveness;

import io.muster.rpc.v1.ConnectionPath;

/** How the stream of a broker's session ended, as the controller's end saw it. */
public enum SessionEnd {
    /**
     * The other side closed the connection with a FIN while the stream was open: the kernel does so for a process that is gone. A
     * process that lives and gives up a session ends the stream first.
     */
    BY_PEER,
    /** The connection was reset while the stream was open: by the kernel for a dead process that had unread data, or by a firewall. */
    RESET,
    /** The broker completed or cancelled the stream, or said that it goes away: the act of a living process. */
    GOODBYE,
    /** Like {@link #GOODBYE}, from a broker that keeps running: its heartbeats were not answered in time. */
    ABANDONED,
    /** This node ended it. */
    BY_THIS_NODE,
    /** Silence, or nothing is known. */
    UNKNOWN;

    /** Whether a living process never gives this sign, unless something between the hosts forges it. */
    boolean isSignOfDeath() {
        return this == BY_PEER || this == RESET;
    }

    /** What this end says about the process. A proxy that exits also sends a FIN or a reset. */
    public SessionEnd over(ConnectionPath path) {
        return isSignOfDeath() && path != ConnectionPath.CONNECTION_DIRECT ? UNKNOWN : this;
    }
}
