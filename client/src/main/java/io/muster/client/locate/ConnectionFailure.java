package io.muster.client.locate;

import io.muster.config.NodeKeys;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;

/** The cause of an error that no node answered. It lets the command line give its own advice. Immutable. */
public final class ConnectionFailure extends Exception {
    static final String SET_BOOTSTRAP =
            "Set --bootstrap to the address of a running node (its 'listener'). If the config has no listener, its port is "
                    + NodeKeys.LISTENER_PORT_DISTANCE + " below the node's port in controller.quorum.voters.";

    private static final long serialVersionUID = 1;

    private final boolean mayRequireTls;

    /** @param problem a sentence that names each node and its failure, without advice */
    ConnectionFailure(String problem, boolean mayRequireTls) {
        super(problem, null, false, false);
        this.mayRequireTls = mayRequireTls;
    }

    /** True if a node may have rejected the connection because it was plaintext. */
    public boolean mayRequireTls() {
        return mayRequireTls;
    }

    /** The problem, followed by {@code advice}. */
    public String withAdvice(String advice) {
        return getMessage() + " " + advice;
    }

    MusterException toError(ErrorCode code, String advice) {
        return new MusterException(code, withAdvice(advice), this);
    }
}
