package io.muster.it.matrix;

import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReplicaView;
import io.muster.agent.ReplicationTracker;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** A log whose followers fetch from the leader. The logs outlive a node's restart; one lock stands for the network and the disks. */
final class ReplicatedLog extends Application {
    private record Entry(long epoch, int write) {}

    private record Copy(int node, Partition partition) {}

    private final Map<Copy, List<Entry>> logs = new HashMap<>();
    private final Map<Ownership, ReplicationTracker> trackers = new HashMap<>();

    /** The guide's three replicas do not fit on the two nodes that remain after a leave or a drain. */
    ReplicatedLog(Event event) {
        super(
                "replicated-log",
                event == Event.LEAVE
                                || event == Event.DRAIN
                                || event == Event.CANCELLED_DRAIN
                                || event == Event.DRAIN_DURING_LEAD
                        ? ResourceSpec.of(4, 2).replicated(1)
                        : ResourceSpec.of(4, 3).replicated(2));
    }

    private List<Entry> log(int node, Partition partition) {
        return logs.computeIfAbsent(new Copy(node, partition), unused -> new ArrayList<>());
    }

    private synchronized ReplicationTracker track(Ownership owner) {
        return trackers.computeIfAbsent(
                owner,
                unused -> owner.readySet()
                        .track(0, log(owner.nodeId(), owner.partition()).size(), Duration.ofSeconds(2)));
    }

    private synchronized CompletionStage<?> append(Ownership owner) {
        List<Entry> log = log(owner.nodeId(), owner.partition());
        int write = ledger.write(owner);
        log.add(new Entry(owner.epoch(), write));
        track(owner).appended(log.size());
        return track(owner).committed(log.size()).thenRun(() -> ledger.acknowledge(write));
    }

    private synchronized void fetch(int follower, Map<Partition, ReplicaView> views) {
        views.forEach((partition, view) -> {
            Ownership leader = ledger.owners().get(partition.number());
            if (leader != null && leader.nodeId() != follower && leader.epoch() == view.leaderEpoch()) {
                List<Entry> fetched = new ArrayList<>(log(leader.nodeId(), partition));
                logs.put(new Copy(follower, partition), fetched);
                track(leader).replicated(view.self(), fetched.size());
            }
        });
    }

    @Override
    synchronized List<Partition> stored(int node) {
        return logs.keySet().stream()
                .filter(copy -> copy.node() == node)
                .map(Copy::partition)
                .toList();
    }

    @Override
    synchronized BitSet readable() {
        BitSet all = new BitSet();
        ledger.owners()
                .values()
                .forEach(owner -> log(owner.nodeId(), owner.partition()).forEach(entry -> all.set(entry.write())));
        return all;
    }

    @Override
    Workload startOn(Node node) {
        Map<Partition, ReplicaView> views = new ConcurrentHashMap<>();
        node.repeat(0, 50, () -> fetch(node.id, views));
        return new Workload() {
            @Override
            public void prepare(Partition partition) {
                synchronized (ReplicatedLog.this) {
                    log(node.id, partition);
                }
            }

            @Override
            public void replicasChanged(ReplicaView view) {
                views.put(view.partition(), view);
            }

            @Override
            public void lead(Ownership ownership) {
                track(ownership);
                ledger.led(ownership);
                node.repeat(0, 30, () -> ownership.guard(() -> append(ownership)));
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}

            @Override
            public LogPosition position(Partition partition) {
                synchronized (ReplicatedLog.this) {
                    List<Entry> log = log(node.id, partition);
                    return new LogPosition(
                            log.isEmpty() ? 0 : log.get(log.size() - 1).epoch(), log.size());
                }
            }

            @Override
            public void drop(Partition partition) {
                synchronized (ReplicatedLog.this) {
                    views.remove(partition);
                    logs.remove(new Copy(node.id, partition));
                }
            }
        };
    }
}
