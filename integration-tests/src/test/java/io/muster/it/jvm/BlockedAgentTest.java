package io.muster.it.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import io.muster.task.SharedThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application's meter registry stands for any lock that one of its threads holds while the scheduler stops it. */
@Tag("faults-1")
class BlockedAgentTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CompletableFuture<Ownership> led = new CompletableFuture<>();
    private final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> unlocked = new CompletableFuture<>();
    private volatile boolean isLocked;

    /** A timer reads it for each value that it records. */
    private final class BlockingClock implements Clock {
        @Override
        public long wallTime() {
            if (isLocked && Thread.currentThread().getName().matches("muster-(agent|lease).*")) {
                blocked.complete(true);
                unlocked.join();
            }
            return Clock.SYSTEM.wallTime();
        }

        @Override
        public long monotonicTime() {
            return Clock.SYSTEM.monotonicTime();
        }
    }

    private final class OnePartition implements Workload {
        @Override
        public void lead(Ownership ownership) {
            led.complete(ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    @Test
    void renewalsContinueWhileTheAgentAndTheSharedTimerAreBlocked(@TempDir Path dir) throws Exception {
        try (PortBlock ports = PortBlock.claim(new Random());
                Muster member = Muster.builder()
                        .set("cluster.name", "blocked")
                        .set("node.id", "1")
                        .set(
                                "controller.quorum.voters",
                                "1@" + PortBlock.HOST + ":" + ports.port(NodeKeys.LISTENER_PORT_DISTANCE + 1))
                        .set("log.dir", dir.toString())
                        .shutdownHook(false)
                        .meterRegistry(new SimpleMeterRegistry(SimpleConfig.DEFAULT, new BlockingClock()))
                        .resource("work", ResourceSpec.of(1, 1))
                        .join(new OnePartition())) {
            Ownership ownership = led.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            awaitRenewalsFor(Duration.ofSeconds(2), ownership);
            isLocked = true;
            Future<?> timer = SharedThreads.tickEvery(1, unlocked::join);
            try {
                assertThat(blocked).succeedsWithin(TIMEOUT);
                awaitRenewalsFor(Duration.ofSeconds(4), ownership); // two leases
            } finally {
                timer.cancel(false);
                unlocked.complete(true);
            }
        }
    }

    private static void awaitRenewalsFor(Duration time, Ownership ownership) {
        long untilNs = ownership.validUntilNanos() + time.toNanos();
        await().atMost(TIMEOUT).until(() -> !ownership.isValid() || ownership.validUntilNanos() - untilNs > 0);
        assertThat(ownership.isValid()).isTrue();
    }
}
