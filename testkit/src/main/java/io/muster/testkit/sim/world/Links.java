package io.muster.testkit.sim.world;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** A set of directed links between nodes. Not thread-safe. */
final class Links {
    private final List<BitSet> targets = new ArrayList<>();

    void set(int from, int to, boolean isMember) {
        while (targets.size() <= from) {
            targets.add(new BitSet());
        }
        targets.get(from).set(to, isMember);
    }

    boolean contains(int from, int to) {
        return from < targets.size() && targets.get(from).get(to);
    }

    void clear() {
        targets.clear();
    }
}
