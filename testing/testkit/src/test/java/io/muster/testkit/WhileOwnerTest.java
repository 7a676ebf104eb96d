package io.muster.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.Candidacy;
import io.muster.Workloads;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@link Candidacy#whileOwner} on a {@link FakeElection}. */
@Timeout(60)
@Tag("gate")
class WhileOwnerTest {
    @AutoClose("shutdownNow")
    private final ExecutorService thread = Executors.newSingleThreadExecutor();

    private final FakeElection election = FakeElection.of("compactor");
    private final Candidacy candidacy = election.candidacy();
    private final BlockingQueue<Long> epochs = new LinkedBlockingQueue<>();

    private Future<?> loop(Duration pause, Workloads.Job job) {
        return thread.submit(() -> {
            candidacy.whileOwner(pause, job);
            return true;
        });
    }

    @Test
    void theWorkGoesOnAfterEachLossUntilTheCandidacyIsClosed() throws Exception {
        Future<?> loop = loop(Duration.ofMillis(1), ownership -> epochs.add(ownership.epoch()));

        for (int turn = 0; turn < 3; turn++) {
            election.lose();
            assertThat(candidacy.awaitOwner(Duration.ZERO).orElseThrow().nodeId())
                    .isEqualTo(2);
            long epoch = election.win().epoch();
            await().until(() -> epochs.contains(epoch));
        }
        candidacy.close();

        assertThat(loop.get()).isEqualTo(true);
        assertThat(election.isClosed()).isTrue();
        assertThatThrownBy(election::win).hasMessageContaining("is closed");
    }

    @Test
    void aRunIsGuardedAndMayCloseTheCandidacy() throws Exception {
        FakeOwnership owned = election.win();

        candidacy.whileOwner(Duration.ofHours(1), _ -> {
            epochs.add((long) owned.running());
            candidacy.close();
        });

        assertThat(epochs).containsExactly(1L);
    }

    @Test
    void threeFailuresInARowGiveTheNameUpButNotTheCandidacy() throws Exception {
        FakeOwnership owned = election.win();

        Future<?> loop = loop(Duration.ZERO, ownership -> {
            epochs.add(ownership.epoch());
            if (epochs.size() == 1) {
                throw new StackOverflowError();
            }
            throw new IllegalStateException("the disk is full");
        });

        await().untilAsserted(() -> assertThat(owned.givenUpFor()).contains("3 times", "the disk is full"));
        assertThat(loop).isNotDone();
        assertThat(election.isClosed()).isFalse();
    }

    @Test
    void anInterruptEndsTheLoop() throws Exception {
        election.win();

        assertThatThrownBy(() -> candidacy.whileOwner(
                        Duration.ZERO, _ -> Thread.currentThread().interrupt()))
                .isInstanceOf(InterruptedException.class);
    }
}
