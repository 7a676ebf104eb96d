package io.muster.it.compat;

import io.muster.agent.Follower;
import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import io.muster.testkit.sim.work.SimApplication;
import io.muster.testkit.sim.work.SimHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A simulated replicated application without writes: each leader admits all its followers once a second. */
final class EmptyLogs implements SimApplication {
    private final Map<Partition, Map<Integer, Follower>> followers = new HashMap<>();

    @Override
    public Workload start(SimHost host) {
        Map<Partition, Ownership> led = new LinkedHashMap<>();
        var unused = host.scheduler()
                .scheduleWithFixedDelay(() -> led.values().forEach(this::admitAll), 1, 1, TimeUnit.SECONDS);
        return new Workload() {
            @Override
            public void replicasChanged(ReplicaView view) {
                followers
                        .computeIfAbsent(view.partition(), partition -> new TreeMap<>())
                        .put(view.self().nodeId(), view.self());
            }

            @Override
            public LogPosition position(Partition partition) {
                return new LogPosition(0, 0);
            }

            @Override
            public void lead(Ownership ownership) {
                led.put(ownership.partition(), ownership);
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {
                led.remove(ownership.partition());
            }
        };
    }

    private void admitAll(Ownership leader) {
        followers.getOrDefault(leader.partition(), Map.of()).forEach((id, follower) -> {
            if (!leader.readySet().required().contains(id)) {
                var unused = leader.readySet().admit(follower, () -> true);
            }
        });
    }
}
