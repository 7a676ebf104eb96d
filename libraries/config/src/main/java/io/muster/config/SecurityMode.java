package io.muster.config;

import java.util.Locale;

/** Which connections the listeners of a node accept. */
public enum SecurityMode {
    /** Only plaintext. */
    OFF,
    /** Plaintext and TLS on the same port, while a cluster changes from one to the other. */
    PERMISSIVE,
    /** Only TLS. */
    REQUIRED;

    /** The word used in config files. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The word, so that the values in force are shown as they are written. */
    @Override
    public String toString() {
        return word();
    }
}
