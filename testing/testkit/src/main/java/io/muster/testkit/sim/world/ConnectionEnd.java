package io.muster.testkit.sim.world;

/** How a connection ended, as seen by the side that accepted it. */
public enum ConnectionEnd {
    /** The other side closed it. */
    CLOSED,
    /** A FIN without a word from the process, as a host sends for a dead one if the connection is idle. */
    FIN,
    /** It was reset: by a firewall, or by a host for a dead process that had unread data. */
    RESET,
    /** It became silent: messages did not arrive. */
    LOST
}
