package io.muster.controller.liveness;

import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.RefusalCode;

/** The controller's end of a broker's session. Called from the liveness thread and others; must not block. */
public interface RenewalSink {
    /**
     * A heartbeat of this session was confirmed, or one that the broker may skip would be by now. An answer is not sent twice.
     *
     * @return true if the broker may skip the next {@link Rest#SKIPS} heartbeats, counted from the confirmed one
     */
    boolean renewed(Renewal renewal);

    /** The version of the broker's software, as it says. */
    default String version() {
        return "";
    }

    /** Whether the session's connection is direct. */
    default ConnectionPath path() {
        return ConnectionPath.CONNECTION_UNVERIFIED;
    }

    /** The session is over: another took its place, or this voter leads no longer. Called at most once. */
    void ended(RefusalCode code, String sentence);
}
