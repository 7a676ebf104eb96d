package io.muster.cli.cluster;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.util.regex.Pattern;

/** Adapts the client's connection errors, whose last sentence recommends {@code --bootstrap}, to the command. */
public final class ConnectionAdvice {
    private static final Pattern BOOTSTRAP = Pattern.compile("(?<=\\. )[^.]*--bootstrap[^.]*\\.$");

    /** A TLS listener may close the connection before its alert is read; the last two are gRPC's messages for that. */
    private static final Pattern TLS_REQUIRED = Pattern.compile("(only|requires) TLS|io exception|Network closed");

    private ConnectionAdvice() {}

    /** For commands that take the addresses from a node's config file. */
    public static String forNodeConfig(String message) {
        return BOOTSTRAP.matcher(message).replaceFirst("The addresses come from the config file.");
    }

    /** Recommends {@code --config} if a node may have rejected a plaintext connection. */
    public static String forClient(MusterException failure) {
        String message = String.valueOf(failure.getMessage());
        boolean isUnreachable = failure.code() == ErrorCode.UNAVAILABLE || failure.code() == ErrorCode.TIMED_OUT;
        return isUnreachable && TLS_REQUIRED.matcher(message).find()
                ? BOOTSTRAP.matcher(message).replaceFirst("Check --bootstrap.")
                        + " If the cluster uses TLS, pass --config with the .properties file from 'muster cert user'."
                : message;
    }
}
