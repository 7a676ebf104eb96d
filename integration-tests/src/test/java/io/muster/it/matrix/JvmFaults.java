package io.muster.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.client.Answers;
import io.muster.config.BrokerKeys;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.task.Threads;
import io.muster.testkit.process.Shell;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** The events that hit the whole JVM, and so all members at once. Each returns what undoes it. */
final class JvmFaults {
    private static final int THREADS_PER_PROCESSOR = 50;
    /** Longer than the lease of a session of 10 s. */
    private static final Duration OVERLOAD = Duration.ofSeconds(10);

    private JvmFaults() {}

    /** Many more threads than processors call guards in a loop. */
    static Runnable overload(Cluster cluster) {
        Answers.await(cluster.admin.setSettings(SetSettingsRequest.newBuilder()
                .addChanges(SettingChange.newBuilder()
                        .setKey(BrokerKeys.SESSION_TIMEOUT_MS.name())
                        .setValue("10000"))
                .build()));
        List<Ownership> owners = owners(cluster);
        await("longer leases")
                .atMost(Cluster.TIMEOUT)
                .until(() -> owners.stream()
                        .allMatch(owner -> owner.validUntilNanos() - System.nanoTime() > 5_000_000_000L));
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
        assertThat(result.ok()).as(result.output()).isTrue();
        assertThat(owners).as("the ownerships from before the pause").noneMatch(Ownership::isValid);
        return () -> {};
    }

    private static List<Ownership> owners(Cluster cluster) {
        return cluster.applications.stream()
                .flatMap(application -> application.ledger.owners().values().stream())
                .toList();
    }
}
