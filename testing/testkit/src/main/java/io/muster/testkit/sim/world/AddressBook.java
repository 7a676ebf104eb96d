package io.muster.testkit.sim.world;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Resolves names and addresses for each node. Address n is the listener of node n; address 0 is a host on which nobody
 * listens. A name may resolve differently for each node, and a port may refuse connections although somebody listens,
 * because of a device in between. Not thread-safe.
 */
public final class AddressBook {
    public static final int NOBODY = 0;

    /** From client nodes to the nodes whose listeners seem to refuse. */
    private final Links refusals = new Links();
    /** For each client node, the nodes whose names resolve differently there, with the result. */
    private final Map<Integer, Map<Integer, List<Integer>>> meanings = new HashMap<>();

    /** The name of a node: "n3". */
    public static String nameOf(int node) {
        return "n" + node;
    }

    /** The node with this name. */
    public static int nodeOf(String name) {
        return Integer.parseInt(name.substring(1));
    }

    public void refuse(int from, int to) {
        refusals.set(from, to, true);
    }

    public void accept(int from, int to) {
        refusals.set(from, to, false);
    }

    /** A device in between refuses connections from {@code from} to {@code to}. */
    public boolean refuses(int from, int to) {
        return refusals.contains(from, to);
    }

    public void mean(int asker, int name, List<Integer> addresses) {
        meanings.computeIfAbsent(asker, a -> new HashMap<>()).put(name, addresses);
    }

    public void forget(int asker, int name) {
        meanings.getOrDefault(asker, new HashMap<>()).remove(name);
    }

    /** The addresses that a node's name leads to. */
    public List<Integer> meaning(int asker, int name) {
        return meanings.getOrDefault(asker, Map.of()).getOrDefault(name, List.of(name));
    }

    public void healAll() {
        refusals.clear();
        meanings.clear();
    }
}
