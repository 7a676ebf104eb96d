package io.muster.config;

import java.util.Locale;
import java.util.Set;

/** What a node does; a node may do both. */
public enum Role {
    /** It votes in the quorum, and may lead it. */
    CONTROLLER,
    /** It hosts work. */
    BROKER;

    static final Set<Role> ALL = Set.of(CONTROLLER, BROKER);
    static final Set<Role> VOTERS = Set.of(CONTROLLER);
    static final Set<Role> BROKERS = Set.of(BROKER);

    /** The word used in config files and on the wire. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
