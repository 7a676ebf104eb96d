package io.muster;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.port.WorkerThreads;
import io.muster.routes.Routes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A worker for each key of a set, on the owner of the key's {@linkplain Routes#partitionOf(String, String) partition}; see
 * {@link Workloads#perKey(Duration, Workloads.KeyJob)}. The cluster stores no key, so give the set to every member. It is empty at first.
 *
 * <pre>{@code
 * KeyedWorkload billing = Workloads.perKey(Duration.ofSeconds(5), (customer, ownership) -> bill(customer, ownership.epoch()));
 * Muster muster = Muster.builder(config).resource("billing", ResourceSpec.of(48, 1)).join(billing);
 * billing.setKeys(database.customers());   // and again whenever they may have changed
 * }</pre>
 *
 * <p>An instance serves one resource of one member. Thread-safe; a change of the set does not wait for any worker.
 *
 * @since 0.7.0
 */
public final class KeyedWorkload implements Workload {
    private final Workloads.KeyJob job;
    private final @Nullable Duration pause;
    private final WorkerThreads threads = new VirtualWorkerThreads();

    /** The worker of each key whose code is running now. It may have been stopped. */
    private final Map<String, KeyWorker> running = new ConcurrentHashMap<>();

    private final Set<String> keys = new LinkedHashSet<>();

    /** Empty before the first {@link #lead}. With it, a failover costs as much as the keys that move. */
    private final Map<Integer, Set<String>> byPartition = new HashMap<>();

    private final Map<Integer, LedKeys> led = new LinkedHashMap<>();
    private @Nullable Partition last;
    private volatile int partitions;

    /** @param pause null if the job is a long-lived worker */
    KeyedWorkload(@Nullable Duration pause, Workloads.KeyJob job) {
        this.pause = pause;
        this.job = Objects.requireNonNull(job, "the job");
    }

    /** Replaces the set. The workers of the keys that stay are not disturbed. */
    public synchronized void setKeys(Collection<String> all) {
        Set<String> wanted = new LinkedHashSet<>(List.copyOf(all));
        keys.stream().filter(key -> !wanted.contains(key)).toList().forEach(this::remove);
        wanted.forEach(this::add);
    }

    /** Adds a key, unless the set has it. If it was removed a moment ago, its worker starts when the last one has ended. */
    public synchronized void add(String key) {
        if (keys.add(Objects.requireNonNull(key, "the key")) && partitions > 0) {
            place(key);
        }
    }

    /** Removes a key, if the set has it. Its worker's guards refuse from now on. A running step has a second to end before it is interrupted. */
    public synchronized void remove(String key) {
        if (keys.remove(Objects.requireNonNull(key, "the key")) && partitions > 0) {
            int number = partitionOf(key);
            keysOf(number).remove(key);
            stop(number, key);
        }
    }

    private int partitionOf(String key) {
        return Routes.partitionOf(key.getBytes(StandardCharsets.UTF_8), partitions);
    }

    private Set<String> keysOf(int number) {
        return byPartition.computeIfAbsent(number, _ -> new LinkedHashSet<>());
    }

    private void place(String key) {
        int number = partitionOf(key);
        keysOf(number).add(key);
        LedKeys owner = led.get(number);
        if (owner != null) {
            owner.start(key);
        }
    }

    private void stop(int number, String key) {
        LedKeys owner = led.get(number);
        if (owner != null) {
            owner.stop(key);
        }
    }

    /** Called by Muster. */
    @Override
    public synchronized void lead(Ownership ownership) {
        Partition partition = ownership.partition();
        if (last != null && !last.resource().equals(partition.resource())) {
            throw new IllegalStateException(
                    "This workload for each key already serves " + last.resource() + ". With " + partition.resource()
                            + " too, each key would have two workers; create a workload for each resource.");
        }
        int count = ownership.resource().partitions();
        if (count > 0 && count < partitions) { // it was created again, or a restore has undone its growth
            partitions = 0;
        }
        last = partition;
        followGrowth(ownership);
        LedKeys owner = new LedKeys(this, ownership, threads);
        led.put(partition.number(), owner);
        keysOf(partition.number()).forEach(owner::start);
    }

    /** A growth with {@code --accept-remap} calls no method of the present owners, so each step checks for it. */
    void followGrowth(Ownership ownership) {
        int count = ownership.resource().partitions();
        if (count > partitions) {
            remap(count);
        }
    }

    private synchronized void remap(int count) {
        if (count > partitions) {
            partitions = count;
            Map<Integer, Set<String>> before = new HashMap<>(byPartition);
            byPartition.clear();
            before.forEach((number, held) ->
                    held.stream().filter(key -> partitionOf(key) != number).forEach(key -> stop(number, key)));
            keys.forEach(this::place);
        }
    }

    /** Called by Muster. */
    @Override
    public void release(Ownership ownership, Duration timeLeft) throws InterruptedException {
        LedKeys owner;
        synchronized (this) {
            owner = led.remove(ownership.partition().number());
            if (owner == null) {
                return;
            }
            owner.stopAll(timeLeft);
        }
        if (pause == null) { // the agent waits for steps by itself
            for (KeyWorker worker : runningOn(owner)) {
                worker.awaitEnd();
            }
        }
    }

    List<KeyWorker> runningOn(LedKeys owner) {
        List<KeyWorker> found = new ArrayList<>(running.values());
        found.removeIf(worker -> worker.owner() != owner);
        return found;
    }

    KeyWorker newWorker(String key, LedKeys owner) {
        return new KeyWorker(key, owner, job, pause, running);
    }
}
