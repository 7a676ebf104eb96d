package io.muster.testkit.sim.work;

import io.muster.KeyedWorkload;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.port.WorkerThreads;
import io.muster.routes.Routes;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.world.SimProcess;
import io.muster.testkit.sim.world.VirtualScheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The work for each key of the generated application on one broker, on the product's own code. Keys are removed and added again during their
 * steps. Each step is an action for invariant 5, which also requires here that a key has one step at a time, in its own partition. Not thread-safe.
 */
final class KeyedSteps {
    private static final int KEYS = 6;
    private static final long STEP_NS = 400 * BrokerWork.MS;
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final long CHANGE_EVERY_NS = 3_000 * BrokerWork.MS;

    private final WorkHost host;
    private final SimProcess process;
    private final SimFeatures features;
    private final Invariants invariants;
    private final WorkBugs bugs;
    private final GuardedActions actions;
    private final Set<Fiber> allFibers;
    private final WorkerThreads threads;
    private final SplittableRandom random;
    private final Map<String, Keys> byResource = new LinkedHashMap<>();
    private final Set<Fiber> fibers = new LinkedHashSet<>();
    private @Nullable Fiber current;

    KeyedSteps(
            WorkHost host, SimWork work, GuardedActions actions, VirtualScheduler scheduler, SplittableRandom random) {
        this.host = host;
        this.process = host.process();
        this.features = work.features();
        this.invariants = work.invariants();
        this.bugs = work.bugs();
        this.actions = actions;
        this.allFibers = work.checkpoints().jobRuns().fibers();
        this.threads = new SimWorkerThreads(scheduler.through(this::inFiber), process);
        this.random = random;
        process.on(SimProcess.Turn.KILLED, () -> List.copyOf(fibers).forEach(Fiber::abort));
    }

    WorkerThreads threads() {
        return threads;
    }

    private void inFiber(Runnable task) {
        Fiber fiber = new Fiber();
        fibers.add(fiber);
        allFibers.add(fiber);
        current = fiber;
        fiber.start(() -> {
            try {
                task.run();
            } finally {
                fibers.remove(fiber);
                allFibers.remove(fiber);
            }
        });
    }

    void lead(Ownership ownership) {
        Partition partition = ownership.partition();
        if (features.has(SimFeature.KEYED_WORK) && partition.resourceId() % 2 == 1) {
            Keys keys = byResource.computeIfAbsent(partition.resource(), _ -> new Keys());
            keys.granted.put(partition.number(), ownership);
            keys.workload.lead(ownership);
        }
    }

    void release(Ownership ownership) {
        Keys keys = byResource.get(ownership.partition().resource());
        try {
            if (keys != null) {
                keys.workload.release(ownership, Duration.ZERO);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private final class Keys {
        private final KeyedWorkload workload = Workloads.perKey(PAUSE, this::step);
        private final Map<Integer, Ownership> granted = new HashMap<>();
        private final Set<String> members = new HashSet<>();
        private final Set<String> busy = new HashSet<>();

        Keys() {
            for (int key = 0; key < KEYS; key++) {
                toggle("key-" + key);
            }
            changeSoon();
        }

        private void toggle(String key) {
            if (members.add(key)) {
                workload.add(key);
            } else {
                members.remove(key);
                if (!bugs.keepsRemovedKey()) {
                    workload.remove(key);
                }
            }
        }

        /** Every other change is undone at once. */
        private void changeSoon() {
            process.after(random.nextLong(2 * CHANGE_EVERY_NS), () -> {
                String key = "key-" + random.nextInt(KEYS);
                toggle(key);
                if (random.nextBoolean()) {
                    toggle(key);
                }
                changeSoon();
            });
        }

        /** The workload catches what a step throws, so the verdict is an event of its own. */
        private void step(String key, Ownership ownership) {
            Fiber fiber = Objects.requireNonNull(current);
            int count = ownership.resource().partitions(); // none once it is deleted
            boolean isRight = busy.add(key)
                    && members.contains(key)
                    && (count == 0
                            || Routes.partitionOf(key.getBytes(StandardCharsets.UTF_8), count)
                                    == ownership.partition().number());
            features.use(SimFeature.KEYED_WORK);
            Runnable ends = actions.observe(
                    Objects.requireNonNull(granted.get(ownership.partition().number())));
            process.after(
                    0,
                    () -> invariants.judge(
                            5,
                            isRight,
                            () -> "the key " + key + " has a worker too many, in " + ownership + " on broker "
                                    + host.brokerId()));
            process.after(STEP_NS, () -> host.input(fiber::resume));
            fiber.suspend();
            busy.remove(key);
            if (!process.isDead()) {
                ends.run();
            }
        }
    }
}
