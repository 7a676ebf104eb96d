package io.muster.it.matrix;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.config.BrokerKeys;
import io.muster.task.Threads;
import io.muster.testkit.process.Shell;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The events that hit the whole JVM, and so all members at once. Each returns what undoes it. */
final class JvmFaults {
    private static final int THREADS_PER_PROCESSOR = 50;
    /** Longer than the lease of a session of 10 s. */
    private static final Duration OVERLOAD = Duration.ofSeconds(10);

    private JvmFaults() {}

    /** Many more threads than processors call guards in a loop. */
    static Runnable overload(Cluster cluster) {
        cluster.set(BrokerKeys.SESSION_TIMEOUT_MS, 10_000);
        List<Ownership> owners = owners(cluster);
        Predicate<Ownership> hasLongLease = owner -> owner.validUntilNanos() - System.nanoTime() > 5_000_000_000L;
        Cluster.await("the leases are longer", () -> owners.stream().allMatch(hasLongLease));
        long endNs = System.nanoTime() + OVERLOAD.toNanos();
        CountDownLatch started = new CountDownLatch(1);
        List<CompletableFuture<Void>> threads = Stream.generate(() -> CompletableFuture.runAsync(
                        () -> guardUntil(started, endNs, owners),
                        task -> Threads.daemon("busy", task).start()))
                .limit((long) THREADS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors())
                .toList();
        started.countDown();
        threads.forEach(CompletableFuture::join);
        return () -> {};
    }

    private static void guardUntil(CountDownLatch started, long endNs, List<Ownership> owners) {
        try {
            started.await();
            while (System.nanoTime() - endNs < 0) {
                owners.get(ThreadLocalRandom.current().nextInt(owners.size())).guard(() -> true);
            }
        } catch (NotOwnerException e) {
            // The trial reports it for the application.
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    static Runnable pause(Cluster cluster) {
        List<Ownership> owners = owners(cluster);
        long self = ProcessHandle.current().pid();
        Shell.Result result =
                Shell.attempt(List.of("sh", "-c", "kill -STOP " + self + "; sleep 4; kill -CONT " + self));
        Cluster.require(result.ok(), result.output());
        Cluster.require(owners.stream().noneMatch(Ownership::isValid), "an ownership has outlived the pause");
        return () -> {};
    }

    private static List<Ownership> owners(Cluster cluster) {
        return cluster.applications.stream()
                .flatMap(application -> application.ledger.owners().values().stream())
                .toList();
    }
}
