package io.muster.node.config;

import java.util.List;

/**
 * A value in force and where it comes from.
 *
 * @param name the key
 * @param value the value as text; empty when the key is unset
 * @param source "node.properties:12", "environment NODE_ID", "-Dnode.id", "default", "derived" or "given by the program"
 */
public record EffectiveValue(String name, String value, String source) {
    static final String DEFAULT = "default";
    static final String DERIVED = "derived";
    static final String NOT_SET = "not set";

    /** False for a value that this node would have anyway: a default, or one that follows from another key. */
    public boolean isChosen() {
        return !List.of(DEFAULT, DERIVED, NOT_SET).contains(source);
    }

    /** {@code name=value (source)}. */
    @Override
    public String toString() {
        return name + "=" + value + " (" + source + ")";
    }
}
