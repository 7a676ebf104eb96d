package io.muster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReplicaView;
import io.muster.agent.ReplicationTracker;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class ReplicatedRehearsalTest {
    /** A log is only its length, which rises with every write in the cluster. */
    private static final class World {
        final Map<Integer, Map<Partition, Long>> disks = new HashMap<>();
        final Map<Integer, Counter> brokers = new HashMap<>();
        final Map<Partition, Long> acknowledged = new HashMap<>();
        long writes;
    }

    private static final class Counter implements Workload {
        private final RehearsedBroker broker;
        private final World world;
        private final Map<Partition, Long> disk;
        private final Map<Partition, ReplicaView> views = new LinkedHashMap<>();
        private final Map<Ownership, ReplicationTracker> trackers = new LinkedHashMap<>();

        Counter(RehearsedBroker broker, World world) {
            this.broker = broker;
            this.world = world;
            this.disk = world.disks.computeIfAbsent(broker.nodeId(), id -> new LinkedHashMap<>());
            broker.data("data-" + broker.nodeId(), disk.keySet());
            broker.onDeath(views::clear);
            var unused = broker.scheduler()
                    .scheduleWithFixedDelay(() -> trackers.forEach(this::write), 0, 250, TimeUnit.MILLISECONDS);
        }

        private void write(Ownership ownership, ReplicationTracker tracker) {
            if (!ownership.isValid()) {
                return;
            }
            Partition partition = ownership.partition();
            long end = ++world.writes;
            disk.put(partition, end);
            tracker.appended(end);
            for (Counter other : world.brokers.values()) {
                ReplicaView view = other.views.get(partition);
                if (other != this
                        && view != null
                        && view.leaderEpoch() == ownership.epoch()
                        && broker.reaches(other.broker.nodeId())) {
                    other.disk.put(partition, end);
                    tracker.replicated(view.self(), end);
                }
            }
            world.acknowledged.merge(partition, tracker.highWatermark(), Math::max);
        }

        @Override
        public void prepare(Partition partition) {
            disk.putIfAbsent(partition, 0L);
        }

        @Override
        public void replicasChanged(ReplicaView view) {
            world.brokers.put(view.self().nodeId(), this);
            views.put(view.partition(), view);
        }

        @Override
        public void lead(Ownership ownership) {
            trackers.put(
                    ownership,
                    ownership.readySet().track(0, disk.getOrDefault(ownership.partition(), 0L), Duration.ofSeconds(2)));
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            trackers.remove(ownership);
        }

        @Override
        public void drop(Partition partition) {
            views.remove(partition);
            disk.remove(partition);
        }
    }

    @Test
    void aRehearsalCarriesAReplicatedWorkload() {
        RehearsalResult result = Rehearsal.of(World::new, Counter::new)
                .brokers(4)
                .partitions(3)
                .replicas(3)
                .replicated(2)
                .servedWithoutQuorum()
                .seeds(1, 2)
                .duration(Duration.ofMinutes(5))
                .checkWhenWhole((cluster, world) -> assertThat(world.acknowledged)
                        .hasSize(3)
                        .allSatisfy((partition, end) -> {
                            assertThat(end).isGreaterThan(100);
                            assertThat(world.disks.values())
                                    .filteredOn(disk -> disk.getOrDefault(partition, 0L) >= end)
                                    .hasSizeGreaterThanOrEqualTo(2);
                        }))
                .run();
        assertThat(result.faults()).isPositive();
    }
}
