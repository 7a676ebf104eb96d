package io.muster.quorum.engine;

import static io.muster.quorum.engine.QuorumHarness.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.task.Waits;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower with a stalled disk answers heartbeats, but acknowledges no entry. */
@Tag("gate")
class SlowFollowerTest {
    private static final int SLOW = 2;

    /** More than Ratis sends without an acknowledgement. */
    private static final int ENTRIES = 20;

    /** With these election timeouts, the heartbeats take two seconds at their regular interval. */
    private static final int HEARTBEATS = 6;

    @Test
    void aReplyDoesNotPromptTheNextHeartbeat(@TempDir Path dir) throws Exception {
        var disk = new CountDownLatch(1);
        var heartbeats = new Semaphore(0);
        try (var quorum = new ChangingQuorum(dir, 3, QuorumHarness.PATIENT)) {
            quorum.form(List.of(0, 1, SLOW));
            quorum.firewall.appends = (to, append) -> {
                if (to == SLOW && append.getEntriesCount() > 0) {
                    return Waits.uninterruptibly(disk, Waits.deadlineNs(PATIENCE));
                }
                heartbeats.release(to == SLOW ? 1 : 0);
                return true;
            };
            try {
                for (int i = 0; i < ENTRIES; i++) {
                    quorum.commit("the other two voters commit");
                }
                heartbeats.drainPermits();
                long startNs = System.nanoTime();

                assertThat(heartbeats.tryAcquire(HEARTBEATS, PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                assertThat(System.nanoTime() - startNs).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(500));
            } finally {
                disk.countDown();
            }
            quorum.stop(1);
            quorum.commit("the slow follower catches up");
        }
    }
}
