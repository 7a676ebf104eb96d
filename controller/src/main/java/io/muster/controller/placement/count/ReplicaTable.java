package io.muster.controller.placement.count;

import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Who holds the replicas of a group of partitions when all moves under way are done: what planning counts with. Each partition has a
 * row of replicas, the preferred leader in the first, and is named by its position in the group. Brokers are named by their {@link BrokerIndex}. Not thread-safe.
 */
public final class ReplicaTable {
    private static final int EMPTY = -1;
    private static final int[] NOBODY = {};

    private final PartitionGroup group;
    private final BrokerIndex brokers;
    private final int width;
    private final int[] assigned;
    private final BitSet frozen;
    /** Frozen when it was entered, for it will soon be elsewhere. */
    private final BitSet moving = new BitSet();

    private final int[] replicas;
    private final int[] firsts;

    /** By partition, the brokers that it is kept apart from; null if these are none. */
    private int @Nullable [][] avoided;

    public ReplicaTable(PartitionGroup group, BrokerIndex brokers) {
        this.group = group;
        this.brokers = brokers;
        this.width = group.resource().replicationFactor();
        this.assigned = new int[group.size() * width];
        this.frozen = new BitSet(group.size());
        this.replicas = new int[brokers.size()];
        this.firsts = new int[brokers.size()];
        Arrays.fill(assigned, EMPTY);
    }

    /** Enters a partition; one that is under way, or has more replicas than there is room for, is frozen. */
    public void fill(int partition, PartitionState state) {
        int start = partition * width;
        int count;
        if (state.isMoving()) {
            int[] list = FinalReplicas.of(state);
            count = list.length;
            for (int i = 0; i < count && i < width; i++) {
                assign(start + i, list[i]);
            }
        } else {
            // Nearly all are at rest, and each round of balance reads all.
            count = state.replicaCount();
            for (int i = 0; i < count && i < width; i++) {
                assign(start + i, state.replica(i));
            }
        }
        if (assigned[start] >= 0) {
            firsts[assigned[start]]++;
        }
        if (state.isMoving() || state.isHandingOver() || count > width) {
            frozen.set(partition);
            moving.set(partition);
        }
    }

    private void assign(int place, int id) {
        int b = brokers.indexOf(id);
        assigned[place] = b;
        if (b >= 0) {
            replicas[b]++;
        }
    }

    /** Enters a new partition from {@code list[from..from+width)}. */
    public void fill(int partition, int[] list, int from) {
        for (int i = 0; i < width; i++) {
            assigned[partition * width + i] = list[from + i];
            replicas[list[from + i]]++;
        }
        firsts[list[from]]++;
    }

    public PartitionGroup group() {
        return group;
    }

    public Resource resource() {
        return group.resource();
    }

    public BrokerIndex brokers() {
        return brokers;
    }

    public int partitions() {
        return group.size();
    }

    /** Replicas that a broker will hold. */
    public int replicas(int broker) {
        return replicas[broker];
    }

    /** By broker, the replicas that it will hold. */
    public int[] replicas() {
        return replicas.clone();
    }

    /** Partitions that prefer the broker as their leader. */
    public int firsts(int broker) {
        return firsts[broker];
    }

    /** True if the partition is on the move and must be left alone. */
    public boolean isFrozen(int partition) {
        return frozen.get(partition);
    }

    public void freeze(int partition) {
        frozen.set(partition);
    }

    /** True if a partition was moving or changing hands when it was entered. */
    boolean hasMoving() {
        return !moving.isEmpty();
    }

    /** The brokers, -1 for none, of all partitions that are on the way. */
    IntStream movingReplicas() {
        return moving.stream().flatMap(p -> Arrays.stream(assigned, p * width, (p + 1) * width));
    }

    public int width() {
        return width;
    }

    /** The {@code i}-th broker of a partition, or -1. */
    public int at(int partition, int i) {
        return assigned[partition * width + i];
    }

    /** The id of the {@code i}-th broker of a partition that has one there. */
    public int idAt(int partition, int i) {
        return brokers.id(at(partition, i));
    }

    public int first(int partition) {
        return assigned[partition * width];
    }

    /** The first live broker of a partition, which leads it while the preferred one is down; -1 for none. */
    int firstLive(int partition) {
        for (int i = 0; i < width; i++) {
            int b = at(partition, i);
            if (b >= 0 && brokers.isLive(b)) {
                return b;
            }
        }
        return EMPTY;
    }

    /** True if no other live broker holds the partition, so that this one has to lead it. */
    boolean isSoleLive(int partition, int broker) {
        for (int i = 0; i < width; i++) {
            int b = at(partition, i);
            if (b >= 0 && b != broker && brokers.isLive(b)) {
                return false;
            }
        }
        return true;
    }

    /**
     * True if a broker is down with more replicas than its share, as when others have joined meanwhile. It cannot give them away, so a few
     * brokers would stand in for it. A restart in an even cluster does not cause that.
     */
    boolean hasAbsentSurplus(FairShares shares) {
        for (int b = 0; b < brokers.size(); b++) {
            if (!brokers.isLive(b) && shares.isCounted(b) && replicas[b] > shares.ceil(b) + 1) {
                return width > 1 && !brokers.versions().rollout().isActive();
            }
        }
        return false;
    }

    /** The partitions that prefer each broker and may change. */
    int[][] byFirst() {
        return byBroker(1, firsts);
    }

    /** The partitions that each broker holds and that may change. */
    int[][] byBroker() {
        return byBroker(width, replicas);
    }

    private int[][] byBroker(int columns, int[] sizes) {
        int[][] lists = new int[brokers.size()][];
        Arrays.setAll(lists, b -> new int[sizes[b]]);
        int[] count = new int[lists.length];
        for (int p = frozen.nextClearBit(0); p < group.size(); p = frozen.nextClearBit(p + 1)) {
            for (int i = 0; i < columns; i++) {
                int b = at(p, i);
                if (b >= 0) {
                    lists[b][count[b]++] = p;
                }
            }
        }
        Arrays.setAll(lists, b -> Arrays.copyOf(lists[b], count[b]));
        return lists;
    }

    /** True if a rack holds more than {@code perRack} replicas of the partition. */
    boolean isCrowded(int partition, int perRack) {
        for (int i = perRack; i < width; i++) {
            if (at(partition, i) >= 0 && inRack(partition, EMPTY, at(partition, i)) > perRack) {
                return true;
            }
        }
        return false;
    }

    public boolean holds(int partition, int broker) {
        for (int i = partition * width; i < (partition + 1) * width; i++) {
            if (assigned[i] == broker) {
                return true;
            }
        }
        return false;
    }

    /** Makes {@code broker}, which holds a replica, the preferred one. */
    public void prefer(int partition, int broker) {
        int start = partition * width;
        for (int i = start; i < start + width; i++) {
            if (assigned[i] == broker) {
                firsts[assigned[start]]--;
                firsts[broker]++;
                assigned[i] = assigned[start];
                assigned[start] = broker;
                return;
            }
        }
        throw new IllegalArgumentException("broker holds no replica of partition " + partition);
    }

    /** Keeps a partition off these brokers where that is possible. */
    public void avoid(int partition, int[] others) {
        if (avoided == null) {
            avoided = new int[group.size()][];
            Arrays.fill(avoided, NOBODY);
        }
        avoided[partition] = others;
    }

    /** True if the partition is better on another broker, because this one holds what it is kept apart from. */
    boolean avoids(int partition, int broker) {
        for (int each : avoided == null ? NOBODY : avoided[partition]) {
            if (each == broker) {
                return true;
            }
        }
        return false;
    }

    /** Lets all partitions move again. */
    public void thaw() {
        frozen.clear();
    }

    /** Gives {@code to} a missing replica. */
    void take(int partition, int to) {
        for (int i = partition * width; i < (partition + 1) * width; i++) {
            if (assigned[i] == EMPTY) {
                assigned[i] = to;
                replicas[to]++;
                return;
            }
        }
        throw new IllegalArgumentException("the partition has no unassigned replica");
    }

    /** Gives the replica of {@code from} to {@code to}. A move that waits shifts no leader: the next plan may choose another. */
    void move(int partition, int from, int to, boolean hasStarted) {
        int start = partition * width;
        for (int i = start; i < start + width; i++) {
            if (assigned[i] == from) {
                assigned[i] = to;
                replicas[from]--;
                replicas[to]++;
                if (i == start && hasStarted) {
                    firsts[from]--;
                    firsts[to]++;
                }
                return;
            }
        }
        throw new IllegalArgumentException("broker holds no replica of partition " + partition);
    }

    /** The replicas in the rack of {@code broker}, apart from the one on {@code leaving}. */
    public int inRack(int partition, int leaving, int broker) {
        int count = 0;
        for (int i = partition * width; i < (partition + 1) * width; i++) {
            int other = assigned[i];
            count += other != leaving && other >= 0 && brokers.rack(other) == brokers.rack(broker) ? 1 : 0;
        }
        return count;
    }

    /** The rule about racks: a move may exceed {@code perRack} only if it makes nothing worse. A broker holds one replica at most. */
    public boolean spreads(int partition, int from, int to, int perRack) {
        return !holds(partition, to)
                && (inRack(partition, from, to) < perRack || (from >= 0 && brokers.rack(from) == brokers.rack(to)));
    }

    /** The rule about separation, which repairs and drains may break: a move makes nothing worse. */
    public boolean staysApart(int partition, int from, int to) {
        return !avoids(partition, to) || (from >= 0 && avoids(partition, from));
    }

    /** Broker ids of a partition, preferred first. */
    public int[] ids(int partition) {
        return Arrays.stream(assigned, partition * width, (partition + 1) * width)
                .filter(b -> b >= 0)
                .map(brokers::id)
                .toArray();
    }
}
