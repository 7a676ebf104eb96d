package io.muster.it.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.it.compat.Nodes;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The volume of 25 minutes at the rate limit. A long hand-over lifts that limit, so it takes a minute. */
@Tag("quorum-7")
class SteadySavesTest {
    private static final long MIB = 1 << 20;
    private static final int PARTITIONS = 32;
    private static final long RETENTION_BYTES = 32 * MIB;
    /** Three intervals of snapshots, and partly used segments. */
    private static final long RAFT_LOG_BYTES = 80 * MIB;

    private final Queue<Ownership> owners = new ConcurrentLinkedQueue<>();
    private final Queue<Ownership.Hold> holds = new ConcurrentLinkedQueue<>();
    private long saves;

    @Test
    void theHeapIsLevelAndTheDiskStaysWithinTheRetention(@TempDir Path dir) {
        Workload workload = new Workload() {
            @Override
            public void lead(Ownership ownership) {
                holds.add(ownership.hold());
                owners.add(ownership);
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        };
        Map<String, String> settings = Map.of("history.retention.bytes", Long.toString(RETENTION_BYTES));
        try (Nodes cluster = Nodes.prepare(dir, 1, 0, id -> workload, settings).startAll()) {
            cluster.create("orders", PARTITIONS, 1);
            cluster.awaitThat("all partitions are led", () -> owners.size() == PARTITIONS);
            assertThat(cluster.run("resources", "alter", "orders", "--release-timeout", "10m")
                            .code())
                    .isZero();
            assertThat(cluster.run("resources", "pause", "orders").code()).isZero();

            save(128 * MIB);
            long heap = liveHeapBytes();
            for (int step = 0; step < 4; step++) {
                save(64 * MIB);
                long diskBytes = size(cluster.node(1).dir().toFile());
                assertThat(diskBytes).isLessThan(RETENTION_BYTES + RAFT_LOG_BYTES);
            }

            assertThat(liveHeapBytes()).isLessThan(heap + 16 * MIB);
            holds.forEach(Ownership.Hold::close);
        }
    }

    private void save(long bytes) {
        for (long left = bytes; left > 0; left -= (long) PARTITIONS * Ownership.MAX_CHECKPOINT_BYTES) {
            byte[] value = ByteBuffer.allocate(Ownership.MAX_CHECKPOINT_BYTES)
                    .putLong(++saves)
                    .array();
            assertThat(CompletableFuture.allOf(owners.stream()
                            .map(owner -> owner.saveCheckpoint(value).toCompletableFuture())
                            .toArray(CompletableFuture[]::new)))
                    .succeedsWithin(Duration.ofSeconds(45));
        }
    }

    /** Counts a hard link twice, and a file that is deleted meanwhile not at all. */
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(SteadySavesTest::size).sum();
    }

    /** The serial collector leaves dead objects in up to 5 % of the old generation, except in every fourth collection. */
    private static long liveHeapBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }
}
