package io.muster.agent.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Partition;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.task.ComputeSlots;
import io.muster.task.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class InboxTest {
    private static final Inbox.Input BULK = (core, nowNs) -> {};

    private final ComputeSlots slots = new ComputeSlots(1, () -> 0);
    private final AtomicInteger wakeUps = new AtomicInteger();
    private final Inbox inbox = new Inbox(slots, wakeUps::incrementAndGet);
    private final Inbox neighbour = new Inbox(slots, () -> {});

    private void neighbourComputes() {
        neighbour.add(BULK);
        assertThat(neighbour.poll()).isSameAs(BULK);
    }

    @Test
    void theSessionIsServedWhileBulkWorkWaitsForASlot() throws InterruptedException {
        neighbourComputes();
        inbox.add(BULK);
        assertThat(inbox.take(1_000_000)).isNull();

        inbox.connected(1);

        assertThat(inbox.take(0)).isNotNull().isNotSameAs(BULK);
        assertThat(inbox.poll()).isNull();
    }

    @Test
    @SuppressWarnings("NullAway") // the core is not used
    void aReturnIsKnownOnlyWhileItWaitsForASlot() {
        PreparationHandle preparation = new PreparationHandle(new Partition("orders", 1, 0), Map.of(), _ -> {});
        preparation.cancelActionsEndWith(new CompletableFuture<>()); // they hang, so the core is not told
        neighbourComputes();
        assertThat(inbox.hasReturned(1)).isFalse();

        inbox.callbackReturned(new Callback.Prepare(1, preparation), null);
        assertThat(inbox.poll()).isNull();
        assertThat(inbox.hasReturned(1)).isTrue();

        neighbour.turnEnds();
        Objects.requireNonNull(inbox.poll()).to(null, 0);
        assertThat(inbox.hasReturned(1)).isFalse();
    }

    @Test
    @SuppressWarnings("NullAway") // the core is not used
    void otherWorkWaitsBehindOneSliceOfReturnsAtMost() {
        PreparationHandle preparation = new PreparationHandle(new Partition("orders", 1, 0), Map.of(), _ -> {});
        preparation.cancelActionsEndWith(new CompletableFuture<>());
        int calls = 2 * Inbox.RETURNS_AT_ONCE;
        LongStream.range(0, calls).forEach(id -> inbox.callbackReturned(new Callback.Prepare(id, preparation), null));
        inbox.add(BULK);

        Objects.requireNonNull(inbox.poll()).to(null, 0);
        assertThat(LongStream.range(0, calls).filter(inbox::hasReturned))
                .hasSize(Inbox.RETURNS_AT_ONCE)
                .startsWith((long) Inbox.RETURNS_AT_ONCE);
        assertThat(inbox.poll()).isSameAs(BULK);

        Objects.requireNonNull(inbox.poll()).to(null, 0);
        assertThat(LongStream.range(0, calls).filter(inbox::hasReturned)).isEmpty();
        assertThat(inbox.poll()).isNull();
    }

    @Test
    void onlyTheTurnAfterAWaitCountsAsQueued() {
        neighbourComputes();
        assertThat(neighbour.hasQueued()).isFalse();
        inbox.add(BULK);
        assertThat(inbox.poll()).isNull();
        assertThat(inbox.hasQueued()).isFalse();
        inbox.turnEnds();

        neighbour.turnEnds();
        assertThat(inbox.poll()).isSameAs(BULK);
        assertThat(inbox.hasQueued()).isTrue();

        inbox.turnEnds();
        inbox.add(BULK);
        assertThat(inbox.poll()).isSameAs(BULK);
        assertThat(inbox.hasQueued()).isFalse();
    }

    @Test
    void aWaitingReaderWakesWhenTheOtherTurnEnds() throws Exception {
        neighbourComputes();
        inbox.add(BULK);
        FutureTask<Inbox.Input> taken =
                new FutureTask<>(() -> inbox.take(Duration.ofHours(1).toNanos()));
        Thread reader = Threads.daemon("reader", taken);
        reader.start();
        await().until(() -> reader.getState() == Thread.State.TIMED_WAITING);

        neighbour.turnEnds();

        assertThat(taken.get(30, TimeUnit.SECONDS)).isSameAs(BULK);
    }

    @Test
    void aTurnWithoutBulkWorkKeepsThePlaceInTheQueue() {
        neighbourComputes();
        inbox.add(BULK);
        assertThat(inbox.poll()).isNull();
        inbox.turnEnds();

        neighbour.turnEnds();
        neighbour.add(BULK);

        assertThat(neighbour.poll()).isNull();
        assertThat(inbox.poll()).isSameAs(BULK);
    }

    @Test
    void aReaderThatWaitsForItsTurnLearnsOfItsSlot() {
        neighbourComputes();
        inbox.add(BULK);
        assertThat(inbox.mayCompute()).isFalse();

        neighbour.turnEnds();

        assertThat(wakeUps).hasValue(1);
        assertThat(inbox.mayCompute()).isTrue();
    }

    @Test
    void aClosingAgentDoesNotWaitForASlot() {
        neighbourComputes();
        inbox.add(BULK);
        assertThat(inbox.poll()).isNull();

        inbox.hurry();

        assertThat(inbox.poll()).isSameAs(BULK);
    }

    @Test
    void aClosedInboxGivesUpItsSlot() {
        neighbourComputes();
        inbox.add(BULK);

        neighbour.close();

        assertThat(inbox.poll()).isSameAs(BULK);
    }
}
