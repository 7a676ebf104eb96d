package io.muster.testkit.sim.world;

import java.util.HashSet;
import java.util.Set;

/** A set of directed links between nodes. Not thread-safe. */
final class Links {
    private record Link(int from, int to) {}

    private final Set<Link> links = new HashSet<>();

    void set(int from, int to, boolean isMember) {
        if (isMember) {
            links.add(new Link(from, to));
        } else {
            links.remove(new Link(from, to));
        }
    }

    boolean contains(int from, int to) {
        return !links.isEmpty() && links.contains(new Link(from, to));
    }

    void clear() {
        links.clear();
    }
}
