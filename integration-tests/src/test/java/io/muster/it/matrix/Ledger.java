package io.muster.it.matrix;

import io.muster.agent.Ownership;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * What one application has seen on all nodes. It is also the state of the stateless ones: each owner continues a copy of its predecessor's
 * state, so a write that is acknowledged after the next {@code lead} is lost. Thread-safe.
 */
final class Ledger {
    /** A guard that blocks waits for a second; a healthy one takes microseconds. */
    private static final long BLOCKED_NS = 900_000_000L;

    private final Map<Integer, Ownership> owners = new TreeMap<>();
    private final List<Ownership> running = new ArrayList<>();
    private final Map<Ownership, BitSet> states = new HashMap<>();
    private final BitSet acknowledged = new BitSet();
    private int writes;

    final List<String> overlaps = new CopyOnWriteArrayList<>();
    final Map<Ownership, String> disturbances = new ConcurrentHashMap<>();
    /** What a drain or a stop may do to the application, and balancing may not. */
    final List<String> interruptions = new CopyOnWriteArrayList<>();

    synchronized void led(Ownership ownership) {
        Ownership previous = owners.put(ownership.partition().number(), ownership);
        states.put(
                ownership, (BitSet) states.getOrDefault(previous, new BitSet()).clone());
        running.stream()
                .filter(other -> other.partition().equals(ownership.partition()))
                .findAny()
                .ifPresent(other -> overlaps.add(
                        "an action of " + other + " overlaps its successor on node " + ownership.nodeId()));
    }

    /** The valid ownerships, by partition. */
    synchronized Map<Integer, Ownership> owners() {
        Map<Integer, Ownership> valid = new TreeMap<>(owners);
        valid.values().removeIf(ownership -> !ownership.isValid());
        return valid;
    }

    /** Runs {@code body} and a write in a guard. */
    void guarded(Ownership ownership, Node.Step body) throws Exception {
        long arrivedNs = System.nanoTime();
        acknowledge(ownership.guardAndConfirm(() -> {
            begin(ownership, arrivedNs);
            try {
                body.run();
                return write(ownership);
            } finally {
                end(ownership);
            }
        }));
    }

    /** Opens a hold. The result writes, and closes it. */
    Runnable held(Ownership ownership, long arrivedNs) {
        Ownership.Hold hold = ownership.hold();
        begin(ownership, arrivedNs);
        return () -> {
            int write = write(ownership);
            if (ownership.isValid()) {
                acknowledge(write);
            }
            end(ownership);
            hold.close();
        };
    }

    private synchronized void begin(Ownership ownership, long arrivedNs) {
        running.add(ownership);
        long waitedNs = System.nanoTime() - arrivedNs;
        if (waitedNs > BLOCKED_NS) {
            disturbances.put(ownership, "a request waited for " + waitedNs / 1_000_000 + " ms");
        }
    }

    private synchronized void end(Ownership ownership) {
        running.remove(ownership);
    }

    synchronized boolean isActing(Ownership ownership) {
        return running.contains(ownership);
    }

    synchronized int write(Ownership ownership) {
        states.computeIfAbsent(ownership, unused -> new BitSet()).set(++writes);
        return writes;
    }

    synchronized void acknowledge(int write) {
        acknowledged.set(write);
    }

    synchronized BitSet acknowledged() {
        return (BitSet) acknowledged.clone();
    }

    /** The writes that the latest owners have. */
    synchronized BitSet readable() {
        BitSet all = new BitSet();
        owners.values().forEach(owner -> all.or(states.get(owner)));
        return all;
    }
}
