package io.muster.cli.cluster;

import io.muster.client.locate.ConnectionFailure;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;

/** Adapts the advice in the client's connection errors to the command. Stateless. */
public final class ConnectionAdvice {
    private static final String PASS_CONFIG =
            "If the cluster uses TLS, pass --config with the .properties file from 'muster cert user'.";

    private ConnectionAdvice() {}

    /** For commands that take the addresses from a node's config file. */
    public static String forNodeConfig(MusterException failure) {
        return failure.getCause() instanceof ConnectionFailure connection
                ? connection.withAdvice("The addresses come from the config file.")
                : String.valueOf(failure.getMessage());
    }

    /** Recommends {@code --config} if a node may have rejected a plaintext connection. */
    public static String forClient(MusterException failure) {
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectionFailure connection && connection.mayRequireTls()) {
                return failure.getMessage() + " " + PASS_CONFIG;
            }
        }
        return String.valueOf(failure.getMessage());
    }

    /** For a plaintext client that received no routes. */
    static MusterException forPlaintextFeed(MusterException failure) {
        return failure.code() == ErrorCode.UNAVAILABLE
                ? new MusterException(failure.code(), failure.getMessage() + " " + PASS_CONFIG, failure)
                : failure;
    }
}
