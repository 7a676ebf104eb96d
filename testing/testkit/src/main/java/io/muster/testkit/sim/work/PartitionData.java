package io.muster.testkit.sim.work;

import io.muster.agent.Partition;
import io.muster.testkit.sim.world.SimWorld;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The data of one durable partition: the last acknowledged write, and the copies on the brokers' disks. A copy is the number of the last
 * write that it contains. Not thread-safe.
 */
final class PartitionData implements StoredPartition {
    private final SimWorld world;
    private final String file;
    /** Brokers that have a copy, or had one on a disk that was lost. */
    private final Set<Integer> brokers = new TreeSet<>();
    /** The followers that have joined the leader of {@link #joinedEpoch} and that it has not seen in the ready set. */
    private final Set<Integer> joined = new TreeSet<>();

    /** Brokers whose copy a fault has deleted, until they have a complete one again. */
    private final Set<Integer> missing = new HashSet<>();

    /** Brokers that have lost the last acknowledged write in an unclean stop. */
    private final Set<Integer> unflushed = new HashSet<>();

    private final Map<Integer, Long> hidden = new TreeMap<>();

    /** The start number of the last process that saw a hidden copy. */
    private final Map<Integer, Long> lastSeenBy = new TreeMap<>();

    private long joinedEpoch;
    private long writes;
    /** The last acknowledged write; 0 if there is none, or an operator has given the data up. */
    private long acknowledged;

    private boolean damaged;

    /** The epoch of the latest successful {@code lead}. */
    long ledAtEpoch;

    /** Attempts a write on its latest leader. */
    Runnable writeSoon = () -> {};

    PartitionData(SimWorld world, Partition partition) {
        this.world = world;
        this.file = partition + "/" + partition.resourceId();
    }

    private Map<String, Long> disk(int broker) {
        return world.machine(broker).disk().files();
    }

    @Override
    public boolean hasCopy(int broker) {
        return disk(broker).containsKey(file);
    }

    @Override
    public boolean hasData(int broker) {
        return disk(broker).getOrDefault(file, 0L) > 0;
    }

    @Override
    public void hide(int broker) {
        if (!isHidden(broker)) {
            long start = world.machine(broker).disk().starts();
            lastSeenBy.put(broker, start);
        }
        hidden.put(broker, disk(broker).getOrDefault(file, 0L));
        loseFile(broker);
    }

    boolean wasLastSeenBy(int broker, long startNumber) {
        return lastSeenBy.getOrDefault(broker, -1L) == startNumber;
    }

    @Override
    public boolean isHidden(int broker) {
        return hidden.containsKey(broker);
    }

    @Override
    public void show(int broker) {
        Long last = hidden.remove(broker);
        if (last != null) {
            brokers.add(broker);
            missing.remove(broker);
            disk(broker).put(file, last);
        }
    }

    @Override
    public Runnable backUp(int broker) {
        long last = disk(broker).getOrDefault(file, 0L);
        return () -> {
            brokers.add(broker);
            disk(broker).put(file, last);
        };
    }

    @Override
    public void erase(int broker) {
        hidden.remove(broker);
        losing(broker);
        delete(broker);
    }

    /** The brokers whose hidden files have every acknowledged write. */
    List<Integer> hiddenCompleteCopies() {
        return hidden.keySet().stream()
                .filter(id -> isWritten() && hidden.getOrDefault(id, 0L) == acknowledged)
                .toList();
    }

    @Override
    public boolean isWritten() {
        return acknowledged != 0;
    }

    /** True if the broker lacks no acknowledged write. */
    boolean isComplete(int broker) {
        return !isWritten() || disk(broker).getOrDefault(file, 0L) == acknowledged;
    }

    List<Integer> completeCopies() {
        return brokers.stream().filter(id -> hasCopy(id) && isComplete(id)).toList();
    }

    /** True if one of the brokers that stored the last write has lost it with its disk. */
    boolean isDamaged() {
        return damaged;
    }

    /** The broker's disk is about to be lost. */
    void losing(int broker) {
        damaged |= isComplete(broker);
    }

    /** A fault deletes the broker's copy, and nothing else on its disk. */
    void loseFile(int broker) {
        losing(broker);
        missing.add(broker);
        disk(broker).remove(file);
    }

    boolean isMissing(int broker) {
        return missing.contains(broker);
    }

    /** A fault takes the last write from the broker's copy. */
    void loseTail(int broker) {
        if (isWritten() && isComplete(broker)) {
            unflushed.add(broker);
        }
        losing(broker);
        disk(broker).computeIfPresent(file, (name, last) -> Math.max(0, last - 1));
    }

    boolean hasLostTail(int broker) {
        return unflushed.contains(broker);
    }

    String describe(int broker) {
        return "broker " + broker + " has " + (hasCopy(broker) ? disk(broker).get(file) + " of" : "no copy, so none of")
                + " the " + acknowledged + " acknowledged writes";
    }

    void create(int broker) {
        brokers.add(broker);
        disk(broker).putIfAbsent(file, 0L);
    }

    /** Copies the partition to a follower. The leader of this epoch includes it in every later write. */
    void join(int follower, long leaderEpoch) {
        brokers.add(follower);
        missing.remove(follower);
        hidden.remove(follower);
        unflushed.remove(follower);
        disk(follower).put(file, acknowledged);
        joined(leaderEpoch).add(follower);
    }

    /** The followers that the leader of this epoch waits for besides the ready set; modifiable. */
    Set<Integer> joined(long leaderEpoch) {
        if (leaderEpoch != joinedEpoch) {
            joinedEpoch = leaderEpoch;
            joined.clear();
        }
        return joined;
    }

    /** Stores a write on all these brokers, and acknowledges it. */
    void write(Set<Integer> replicas) {
        acknowledged = ++writes;
        damaged = false;
        unflushed.clear();
        brokers.addAll(replicas);
        missing.removeAll(replicas);
        hidden.keySet().removeAll(replicas);
        replicas.forEach(id -> disk(id).put(file, acknowledged));
    }

    /** False if the broker had no copy. */
    boolean delete(int broker) {
        brokers.remove(broker);
        return disk(broker).remove(file) != null;
    }

    /** An operator has accepted the loss of the writes so far. */
    void giveUp() {
        acknowledged = 0;
    }
}
