package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** The rows of {@link RolloutTest}: a new version of an application, and the world that it meets. */
enum Version {
    LEAD_THROWS(true),
    ONE_OF_TWO_RESOURCES(true),
    CONNECT_TIMEOUT(true),
    PREPARE_THROWS(true),
    PREPARE_THROWS_WITHOUT_STANDBYS(true),
    GIVES_UP(true),
    EVERY_RUN_THROWS(true),
    SLOW_LEAD(false),
    ONE_FAILED_RUN(false),
    POISON_PARTITION(false),
    JOB_FAILED_BEFORE(false),
    OUTAGE_THAT_ENDS(false),
    EXTERNAL_LOCK(false);

    static final String ERROR = "no such column";

    /** Longer than the window of the gate. */
    private static final long SLOW_MS = 12_000;

    private static final Duration LOCK = Duration.ofSeconds(5);

    final boolean isBroken;

    Version(boolean isBroken) {
        this.isBroken = isBroken;
    }

    /** @param isInstalled whether a process that starts now runs this version */
    List<Application> applications(BooleanSupplier isInstalled) {
        ResourceSpec spec =
                ResourceSpec.of(this == JOB_FAILED_BEFORE ? 3 : 6, this == PREPARE_THROWS_WITHOUT_STANDBYS ? 1 : 2);
        Application orders = new Orders(this, spec, isInstalled);
        return this == ONE_OF_TWO_RESOURCES
                ? List.of(orders, Application.stateless("healthy", spec, (node, ledger) -> ownership -> () -> {}))
                : List.of(orders);
    }

    /** The partitions that no version can serve. */
    int unservable() {
        return this == POISON_PARTITION ? 1 : 0;
    }

    private static final class Orders extends Application {
        private final Version version;
        private final BooleanSupplier isInstalled;
        private final AtomicBoolean hasOutageBegun = new AtomicBoolean();
        private final Map<Partition, Long> lockedUntilNs = new ConcurrentHashMap<>();
        private volatile boolean isDatabaseDown;

        Orders(Version version, ResourceSpec spec, BooleanSupplier isInstalled) {
            super("orders", spec);
            this.version = version;
            this.isInstalled = isInstalled;
        }

        @Override
        Workload startOn(Node node) {
            boolean isNew = isInstalled.getAsBoolean();
            if (isNew && version == OUTAGE_THAT_ENDS && !hasOutageBegun.getAndSet(true)) {
                isDatabaseDown = true;
                var unused = node.threads.submit(() -> {
                    work(SLOW_MS);
                    return isDatabaseDown = false;
                });
            }
            return new Program(node, isNew);
        }

        private static void failIf(boolean fails) {
            if (fails) {
                throw new IllegalStateException(ERROR);
            }
        }

        private final class Program implements Workload {
            private final boolean isNew;
            private final Workload job;
            private final Set<Partition> hasRun = ConcurrentHashMap.newKeySet();

            Program(Node node, boolean isNew) {
                this.isNew = isNew;
                this.job = Workloads.periodic(
                        node.own(Executors.newSingleThreadScheduledExecutor()), Duration.ofSeconds(1), this::run);
            }

            private boolean is(Version... any) {
                return isNew && List.of(any).contains(version);
            }

            @Override
            public void prepare(Partition partition) {
                failIf(is(PREPARE_THROWS, PREPARE_THROWS_WITHOUT_STANDBYS));
            }

            @Override
            public void lead(Ownership ownership) throws Exception {
                if (is(CONNECT_TIMEOUT, SLOW_LEAD)) {
                    work(SLOW_MS);
                }
                failIf(is(LEAD_THROWS, ONE_OF_TWO_RESOURCES, CONNECT_TIMEOUT) || isDatabaseDown);
                failIf(ownership.partition().number() < version.unservable());
                Long untilNs = lockedUntilNs.get(ownership.partition());
                if (untilNs != null && System.nanoTime() - untilNs < 0) {
                    throw new RetryLater(Duration.ofMillis(500), "the lock of the last owner");
                }
                ledger.led(ownership);
                job.lead(ownership);
            }

            private void run(Ownership ownership) throws InterruptedException {
                if (is(GIVES_UP)) {
                    work(1_000);
                    ownership.giveUp(ERROR);
                }
                boolean isFirst = hasRun.add(ownership.partition());
                failIf(is(EVERY_RUN_THROWS) || (is(ONE_FAILED_RUN) && isFirst) || version == JOB_FAILED_BEFORE);
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) throws Exception {
                job.release(ownership, timeLeft);
                if (version == EXTERNAL_LOCK) {
                    lockedUntilNs.put(ownership.partition(), System.nanoTime() + LOCK.toNanos());
                }
            }
        }
    }
}
