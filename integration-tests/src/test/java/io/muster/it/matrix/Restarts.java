package io.muster.it.matrix;

import static io.muster.it.matrix.Application.stateless;
import static io.muster.it.matrix.Node.work;

import io.muster.Workloads;
import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.it.matrix.Application.Lead;
import io.muster.it.matrix.Incident.Plot;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The incidents in which {@code restart run} deploys a healthy version that has its everyday troubles. */
final class Restarts {
    private static final String FAILURE = "a partner is unavailable";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** Within the window of the gate. */
    private static final long SHORT_CONNECTION_MS = 7_000;

    private static final List<Long> CONNECTIONS_MS = List.of(45_000L, 25_000L, 60_000L, 30_000L);

    private Restarts() {}

    static Plot waitingLead() {
        Application waiting = new Application("waiting-lead", ResourceSpec.of(3, 2)) {
            @Override
            Workload startOn(Node node) {
                return workload(ownership -> {
                    throw new RetryLater(Duration.ofSeconds(2), "its source has not been created");
                });
            }

            /** Nobody expects it to be. */
            @Override
            boolean isServed() {
                return true;
            }
        };
        return restart(List.of(new IdleOwner(), waiting), () -> {});
    }

    static Plot giveUps() {
        Set<Partition> lost = ConcurrentHashMap.newKeySet();
        Application consumers =
                stateless("gives-up", ResourceSpec.of(12, 2), (node, ledger) -> losesConnections(node, ledger, lost));
        return restart(List.of(consumers), () -> {});
    }

    /** Each process has one short connection. Its partition has not failed before, because {@code restart run} would disregard it then. */
    private static Lead losesConnections(Node node, Ledger ledger, Set<Partition> lost) {
        AtomicInteger connections = new AtomicInteger();
        AtomicBoolean hadShortOne = new AtomicBoolean();
        return ownership -> {
            boolean isShort = !lost.contains(ownership.partition()) && !hadShortOne.getAndSet(true);
            long lastsMs = isShort
                    ? SHORT_CONNECTION_MS
                    : CONNECTIONS_MS.get(connections.getAndIncrement() % CONNECTIONS_MS.size());
            node.repeat(0, 500, () -> ledger.guarded(ownership, () -> {}));
            var unused = node.threads.submit(() -> {
                work(lastsMs);
                if (ownership.isValid()) {
                    lost.add(ownership.partition());
                }
                ownership.giveUp("its connection was lost");
                return true;
            });
            return () -> {};
        };
    }

    static Plot failedRun() {
        AtomicBoolean isDeploying = new AtomicBoolean();
        AtomicBoolean hasFailed = new AtomicBoolean();
        Application job = hourlyJob(ResourceSpec.of(3, 2), () -> {
            boolean isRestarted = isDeploying.get();
            return () -> isRestarted && !hasFailed.getAndSet(true);
        });
        return restart(List.of(new IdleOwner(), job), () -> isDeploying.set(true));
    }

    /** @param fails called at the start of each process; its result says whether a run fails */
    static Application hourlyJob(ResourceSpec spec, Supplier<BooleanSupplier> fails) {
        return new Application("failing-job", spec) {
            @Override
            Workload startOn(Node node) {
                BooleanSupplier failsHere = fails.get();
                Workloads.Job run = ownership -> Cluster.require(!failsHere.getAsBoolean(), FAILURE);
                ScheduledExecutorService scheduler = node.own(Executors.newSingleThreadScheduledExecutor());
                return recorded(Workloads.periodic(scheduler, Duration.ofHours(1), run));
            }
        };
    }

    private static Plot restart(List<Application> applications, Runnable onDeploy) {
        return new Plot(applications, 3, cluster -> Cluster.idle(Cluster.SETTLING), cluster -> {
            onDeploy.run();
            cluster.restartAll(TIMEOUT);
        });
    }
}
