package io.muster.cli.cluster;

import java.util.regex.Pattern;

/** Adapts the client's connection errors, whose last sentence recommends {@code --bootstrap}, to the command. */
public final class ConnectionAdvice {
    private static final Pattern BOOTSTRAP = Pattern.compile("(?<=\\. )[^.]*--bootstrap[^.]*\\.$");

    /** A TLS listener may reset the connection before its alert is read, which gRPC reports as "io exception". */
    private static final Pattern TLS_REQUIRED = Pattern.compile("(only|requires) TLS|io exception");

    private ConnectionAdvice() {}

    /** For commands that take the addresses from a node's config file. */
    public static String forNodeConfig(String message) {
        return BOOTSTRAP.matcher(message).replaceFirst("The addresses come from the config file.");
    }

    /** Recommends {@code --config} if a node may have rejected a plaintext connection. */
    public static String forClient(String message) {
        return TLS_REQUIRED.matcher(message).find()
                ? BOOTSTRAP
                        .matcher(message)
                        .replaceFirst(
                                "For TLS, pass --config with the .properties file from 'muster cert user'. Otherwise check --bootstrap.")
                : message;
    }
}
