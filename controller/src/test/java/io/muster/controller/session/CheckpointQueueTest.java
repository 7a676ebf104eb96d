package io.muster.controller.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.checkpoint.SaveCheckpoints;
import io.muster.controller.submit.Submitter;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.CheckpointResults;
import io.muster.rpc.v1.CheckpointSave;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CheckpointQueueTest {
    private static final long MS = 1_000_000;

    private final List<SaveCheckpoints> batches = new ArrayList<>();
    private final CheckpointQueue queue = new CheckpointQueue(
            new Submitter() {
                @Override
                @SuppressWarnings("unchecked")
                public <R> CompletionStage<R> submit(Command<R> command) {
                    SaveCheckpoints batch = (SaveCheckpoints) command;
                    batches.add(batch);
                    duringBatch.run();
                    return isOverloaded
                            ? CompletableFuture.failedStage(new MusterException(ErrorCode.OVERLOADED, "busy"))
                            : CompletableFuture.completedStage((R) batch.reports().stream()
                                    .map(report -> CheckpointResults.getDefaultInstance())
                                    .toList());
                }
            },
            () -> {});
    private Runnable duringBatch = () -> {};
    private boolean isOverloaded;
    private long nowNs;
    private long sequence;

    private CheckpointQueue.Sender sender(int broker) {
        return queue.open(broker, 1, results -> {});
    }

    private List<CheckpointSave> saves(int count, int bytes) {
        return IntStream.range(0, count)
                .mapToObj(p -> CheckpointSave.newBuilder()
                        .setSequence(++sequence)
                        .setValue(ByteString.copyFrom(new byte[bytes]))
                        .build())
                .toList();
    }

    private void pass(int ms) {
        for (int i = 0; i < ms; i++, nowNs += MS) {
            queue.submitDue(nowNs);
        }
    }

    private long submittedBytes(int broker) {
        return batches.stream()
                .flatMap(batch -> batch.reports().stream())
                .filter(report -> report.broker() == broker)
                .flatMap(report -> report.saves().stream())
                .mapToLong(CheckpointSave::getSerializedSize)
                .sum();
    }

    /** Adds a save in each millisecond, and returns the milliseconds in which a batch was submitted. */
    private List<Integer> crowd(CheckpointQueue.Sender sender, int durationMs) {
        List<Integer> batchMs = new ArrayList<>();
        for (int ms = 0; ms < durationMs; ms++) {
            int before = batches.size();
            sender.add(saves(1, 100));
            pass(1);
            if (batches.size() > before) {
                batchMs.add(ms);
            }
        }
        return batchMs;
    }

    @Test
    void aCrowdGetsABurstAndThenTenBatchesASecond() {
        assertThat(crowd(sender(1), 1000)).containsExactly(0, 1, 2, 3, 4, 100, 200, 300, 400, 500, 600, 700, 800, 900);
    }

    @Test
    void aShortSeriesOfSavesEverySecondNeverWaits() {
        CheckpointQueue.Sender sender = sender(1);
        for (int second = 0; second < 10; second++) {
            assertThat(crowd(sender, 3)).containsExactly(0, 1, 2);
            pass(997);
        }
    }

    @Test
    void aLongIdleTimeEarnsOnlyOneBurst() {
        CheckpointQueue.Sender sender = sender(1);
        crowd(sender, 1);
        nowNs += 3_600_000 * MS;

        assertThat(crowd(sender, 150)).containsExactly(0, 1, 2, 3, 4, 100);
    }

    @Test
    void burstsDoNotRaiseTheAverageRate() {
        CheckpointQueue.Sender sender = sender(1);
        for (int round = 0; round < 100; round++) {
            crowd(sender, 10);
            pass(290);
        }

        assertThat(batches).hasSizeBetween(300, 300 + CheckpointQueue.BURST_BATCHES);
    }

    @Test
    void brokersShareTheRateWhateverTheSizeOfTheirValues() {
        sender(1).add(saves(200, 4096));
        sender(2).add(saves(8000, 100));

        pass(4000);

        long rate = CheckpointQueue.BYTES_PER_SECOND;
        assertThat(submittedBytes(1) + submittedBytes(2)).isBetween(4 * rate - 30_000, 4 * rate + 30_000);
        assertThat(submittedBytes(1)).isBetween(19 * rate / 10, 22 * rate / 10);
    }

    @Test
    void aSaveThatBecomesUrgentOvertakesTheBacklogAndIsSubmittedOnce() {
        CheckpointQueue.Sender sender = sender(1);
        List<CheckpointSave> backlog = saves(100, 4096);
        sender.add(backlog);
        pass(1);
        CheckpointSave last = backlog.get(99).toBuilder().setUrgent(true).build();

        sender.add(List.of(last));
        pass(1);
        assertThat(batches.get(1).reports().get(0).saves()).containsExactly(last);

        pass(3000);
        assertThat(batches.stream().flatMap(batch -> batch.reports().get(0).saves().stream()))
                .hasSize(100);
    }

    @Test
    void aRepeatThatCrossesItsResultIsNotDecidedAgain() {
        CheckpointQueue.Sender sender = sender(1);
        CheckpointSave save = saves(1, 1).get(0);
        sender.add(List.of(save));
        pass(1);

        sender.add(List.of(save.toBuilder().setUrgent(true).build()));
        pass(200);

        assertThat(batches).hasSize(1);
    }

    @Test
    void aSaveThatBecameUrgentDuringAFailedBatchIsRetriedAsUrgent() {
        CheckpointQueue.Sender sender = sender(1);
        CheckpointSave save = saves(1, 1).get(0);
        CheckpointSave urgent = save.toBuilder().setUrgent(true).build();
        isOverloaded = true;
        duringBatch = () -> sender.add(List.of(urgent));

        sender.add(List.of(save));
        pass(150);

        assertThat(batches.get(1).reports().get(0).saves()).containsExactly(urgent);
    }

    @Test
    void aNewSessionRepeatsItsSavesInAnyOrder() {
        List<CheckpointSave> saves = saves(2, 1);

        sender(1).add(List.of(saves.get(1), saves.get(0)));
        pass(1);

        assertThat(batches.get(0).reports().get(0).saves()).hasSameElementsAs(saves);
    }

    @Test
    void aFailedBatchIsRetriedAfterAPauseUntilItsSessionEnds() {
        CheckpointQueue.Sender sender = sender(1);
        isOverloaded = true;
        sender.add(List.of(saves(1, 1).get(0).toBuilder().setUrgent(true).build()));
        pass(250);
        assertThat(batches).hasSize(3);

        sender.close();
        assertThat(queue.nextNs(nowNs)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theSavesOfOneSessionAreBounded() {
        assertThat(sender(1).add(saves(300, 4096))).isFalse();
        assertThat(queue.nextNs(nowNs)).isEqualTo(Long.MAX_VALUE);
    }
}
