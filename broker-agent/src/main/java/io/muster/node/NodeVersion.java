package io.muster.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Identifies this build. It reads a resource, because the manifest of an application's fat jar has the application's version. */
public final class NodeVersion {
    /** The version and, if known, the commit: {@code 1.2.0+0123abcd}. Uncommitted changes add {@code .dirty}. */
    public static final String CURRENT = read();

    private NodeVersion() {}

    private static String read() {
        try (InputStream in = NodeVersion.class.getResourceAsStream("version.txt")) {
            return in == null ? "unpackaged" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read version.txt from Muster's jar", e);
        }
    }
}
