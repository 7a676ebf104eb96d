package io.muster.it.matrix;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one application has seen on all nodes. It is also the state of the stateless ones: each owner continues a copy of its predecessor's
 * state, so a write that is acknowledged after the next {@code lead} is lost. Thread-safe.
 */
final class Ledger {
    /** A guard that blocks waits for a second; a healthy one takes microseconds. */
    private static final long BLOCKED_NS = 900_000_000L;

    private final Map<Integer, Ownership> owners = new TreeMap<>();
    private final List<Ownership> running = new ArrayList<>();
    /** The partition count that each ownership saw in its {@code lead}. */
    private final Map<Ownership, Integer> counts = new HashMap<>();

    private final Map<Ownership, BitSet> states = new HashMap<>();
    private final BitSet acknowledged = new BitSet();
    private final Map<Measure, List<String>> harms = new EnumMap<>(Measure.class);
    private final Map<Integer, Node.Step> inNextLead = new ConcurrentHashMap<>();
    private int writes;

    final Map<Ownership, String> disturbances = new ConcurrentHashMap<>();

    synchronized void suffered(Measure harm, String what) {
        harms.computeIfAbsent(harm, unused -> new ArrayList<>()).add(what);
    }

    synchronized List<String> harms(Measure... kinds) {
        return Stream.of(kinds)
                .flatMap(kind -> harms.getOrDefault(kind, List.of()).stream())
                .toList();
    }

    /** The next {@code lead} on that node runs {@code step} in a guard, without a write; null for none. */
    void actInNextLead(int node, Node.@Nullable Step step) {
        inNextLead.compute(node, (_, _) -> step);
    }

    void led(Ownership ownership) {
        record(ownership);
        Node.Step step = inNextLead.remove(ownership.nodeId());
        if (step != null) {
            try {
                ownership.guard(() -> {
                    begin(ownership, System.nanoTime());
                    try {
                        step.run();
                        return true;
                    } finally {
                        end(ownership);
                    }
                });
            } catch (NotOwnerException e) {
                // It was revoked before the action began.
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private synchronized void record(Ownership ownership) {
        Ownership previous = owners.put(ownership.partition().number(), ownership);
        states.put(
                ownership, (BitSet) states.getOrDefault(previous, new BitSet()).clone());
        counts.put(ownership, ownership.resource().partitions());
        running.stream()
                .filter(other -> sharesKeys(other, ownership))
                .findAny()
                .ifPresent(other -> overlaps(other, ownership));
    }

    /** Also across a deletion or a growth. */
    private boolean sharesKeys(Ownership earlier, Ownership next) {
        int count = next.resource().partitions();
        return earlier.partition().number() == next.partition().number()
                || counts.getOrDefault(earlier, count) != count;
    }

    private void overlaps(Ownership earlier, Ownership next) {
        suffered(Measure.OVERLAPS, "an action of " + earlier + " overlaps its successor on node " + next.nodeId());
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
            } catch (Exception e) {
                suffered(Measure.INTERRUPTED_ACTIONS, "an action of " + ownership + " ended with " + e);
                throw e;
            } finally {
                end(ownership);
            }
        }));
    }

    /** Runs a callback of a hand-over, which the next owner must not overlap either. */
    void during(Ownership ownership, Node.Step callback) throws Exception {
        begin(ownership, System.nanoTime());
        try {
            callback.run();
        } finally {
            end(ownership);
        }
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

    /** For a {@code release} that takes away what its only job needs. */
    synchronized void expectIdle(Ownership released) {
        if (running.contains(released)) {
            suffered(Measure.RELEASED_UNDER_ACTIONS, released + " was released during its only job");
        }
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
