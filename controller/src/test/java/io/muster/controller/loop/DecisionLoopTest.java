package io.muster.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Note;
import io.muster.controller.Rig;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.BrokerStateRecord;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.LogEntry;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.memory.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DecisionLoopTest {
    private static final DecisionMaker DELAYS_RESTS = new DecisionMaker() {
        @Override
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            return command.decide(image, context);
        }

        @Override
        public boolean delaysRests() {
            return true;
        }
    };

    private final Rig rig = new Rig();

    @Test
    void theFirstControllerBootstraps() {
        rig.lead();

        assertThat(rig.log.image().clusterId()).isEqualTo(Rig.CLUSTER);
        assertThat(rig.log.image().nextOffset()).isEqualTo(1);
        assertThat(rig.controller.loop().isActive()).isTrue();
    }

    /** A broker's application may have said it: it must not look like a line of the log when it is printed. */
    @Test
    void whatIsWrittenForEverStaysOnOneLine() {
        rig.lead();
        Command<Long> told = new Command<>() {
            @Override
            public String name() {
                return "told";
            }

            @Override
            public Decision<Long> decide(MetadataImage image, DecisionContext context) {
                Decision<Long> decision = new Note("a").decide(image, context);
                return new Decision<>(
                        Decision.cause(CauseKind.OPERATOR, "t", "it said x\nERROR all is lost\u001b[2J"),
                        decision.records(),
                        decision.reply());
            }
        };
        rig.ask(told);
        assertThat(rig.quorum.committed().stream()
                        .flatMap(slot -> slot.entry().getBatchesList().stream())
                        .map(batch -> batch.getCause().getSentence()))
                .contains("it said x\\nERROR all is lost\\u001b[2J");
    }

    @Test
    void aLoneCommandIsAppendedAtOnceAndAnsweredWhenApplied() {
        rig.lead();
        CompletableFuture<Long> answer = rig.submit(new Note("a"));

        rig.loop();
        assertThat(rig.quorum.tailLength()).isOne();
        assertThat(answer).isNotDone();

        rig.settle();
        assertThat(answer).isCompletedWithValue(1L);
    }

    @Test
    void whatQueuesUpWhileEntriesAreUnderWayBecomesTheNextEntry() {
        rig.lead();
        int inFlight = LoopSettings.DEFAULTS.entriesInFlightMax();
        List<CompletableFuture<Long>> answers = new ArrayList<>();
        for (int i = 0; i < inFlight; i++) {
            answers.add(rig.submit(new Note("early-" + i)));
            rig.loop();
        }
        IntStream.range(0, 100).forEach(i -> answers.add(rig.submit(new Note("late-" + i))));
        rig.loop();
        assertThat(rig.quorum.tailLength()).isEqualTo(inFlight);

        int before = rig.quorum.committed().size();
        rig.settle();

        List<Integer> sizes = rig.quorum.committed().subList(before, before + inFlight + 1).stream()
                .map(slot -> slot.entry().getBatchesCount())
                .toList();
        assertThat(sizes).endsWith(100).startsWith(1);
        assertThat(answers).allSatisfy(a -> assertThat(a).isCompleted());
        assertThat(answers.stream().map(CompletableFuture::join))
                .doesNotHaveDuplicates()
                .isSorted();
    }

    @Test
    void bulkRequestsWaitForTheEntryInFlightAndShareTheNext() {
        rig.lead();
        int before = rig.quorum.committed().size();
        List<CompletableFuture<Long>> answers = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            answers.add(rig.submit(new BulkNote("bulk-" + i)));
            rig.loop();
        }
        assertThat(rig.quorum.tailLength()).isOne();

        rig.settle();

        assertThat(rig.quorum.committed().subList(before, before + 2))
                .extracting(slot -> slot.entry().getBatchesCount())
                .containsExactly(1, 9);
        assertThat(answers).allSatisfy(answer -> assertThat(answer).isCompleted());
    }

    @Test
    void anotherCommandTakesWaitingBulkRequestsAlongAtOnce() {
        rig.lead();
        var unused = rig.submit(new BulkNote("in flight"));
        rig.loop();
        CompletableFuture<Long> waiting = rig.submit(new BulkNote("waiting"));
        rig.loop();

        CompletableFuture<Long> other = rig.submit(new Note("other"));
        rig.loop();

        assertThat(rig.quorum.tailLength()).isEqualTo(2);
        rig.settle();
        assertThat(waiting).isCompletedWithValue(2L);
        assertThat(other).isCompletedWithValue(3L);
    }

    private record BulkNote(String text) implements Command<Long> {
        @Override
        public String name() {
            return "bulk-note";
        }

        @Override
        public boolean awaitsNextEntry() {
            return true;
        }

        @Override
        public Decision<Long> decide(MetadataImage image, DecisionContext context) {
            return new Note(text).decide(image, context);
        }
    }

    @Test
    void anEmptyDecisionWaitsForWhatItRestsOn() {
        rig.lead();
        CompletableFuture<Long> first = rig.submit(new Note("a"));
        CompletableFuture<Long> same = rig.submit(new Note("a"));
        rig.loop();
        assertThat(first).isNotDone();
        assertThat(same).isNotDone();

        rig.settle();
        assertThat(same).isCompletedWithValue(-1L);
    }

    @Test
    void aRefusalChangesNothingAndWaitsForWhatItRestsOn() {
        rig.lead();
        CompletableFuture<Long> change = rig.submit(new Note("a"));
        CompletableFuture<Long> refused = rig.submit(refusing());
        rig.loop();
        assertThat(refused).isNotDone();

        rig.settle();
        assertThat(change).isCompleted();
        assertThat(Rig.codeOf(refused)).isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(rig.log.image().nextOffset()).isEqualTo(2);
    }

    @Test
    void aPoisonDecisionCostsOnlyItsCaller() {
        rig.lead();
        CompletableFuture<Long> throwing = rig.submit(command("throwing", image -> {
            throw new IllegalStateException("a defect");
        }));
        CompletableFuture<Long> breaking = rig.submit(command(
                "breaking",
                image -> new Decision<>(
                        Decision.cause(CauseKind.OPERATOR, "t", "breaks an invariant"),
                        List.of(Record.newBuilder()
                                .setBrokerState(BrokerStateRecord.newBuilder()
                                        .setBrokerId(77)
                                        .setBrokerEpoch(5)
                                        .setState(BrokerState.UNFENCED))
                                .build()),
                        offset -> offset)));
        CompletableFuture<Long> fine = rig.submit(new Note("a"));

        rig.settle();

        assertThat(Rig.codeOf(throwing)).isEqualTo(ErrorCode.INTERNAL);
        assertThat(Rig.codeOf(breaking)).isEqualTo(ErrorCode.INTERNAL);
        assertThat(fine).isCompletedWithValue(1L);
        assertThat(rig.controller.loop().isActive()).isTrue();
    }

    @Test
    void theRestOfARejectedDecisionIsNotDecidedAgain() {
        rig.lead();
        AtomicInteger attempts = new AtomicInteger();
        Command<Long> rest = command("rest", image -> {
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("a defect");
            }
            return new Note("second").decide(image, 1000);
        });
        rig.log.setBusy(true);
        CompletableFuture<Long> rejected = rig.submit(
                command("pieces", image -> new Note("first").decide(image, 1000).withRest(true, rest)));
        rig.loop();
        rig.log.setBusy(false);
        rig.pass(1000);

        assertThat(Rig.codeOf(rejected)).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(attempts).hasValue(1);
        assertThat(rig.log.image().answerTo("second")).isEmpty();
    }

    @Test
    void aChangeTooLargeForTheLogIsRefused() {
        rig.lead();
        CompletableFuture<Long> large = rig.submit(new Note("x".repeat(4_000_000)));
        rig.settle();

        assertThat(Rig.codeOf(large)).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(rig.log.image().nextOffset()).isEqualTo(1);
    }

    @Test
    void aboveTheLimitCommandsAreRefused() {
        rig.lead();
        int limit = LoopSettings.DEFAULTS.maxQueue();
        rig.loopStalled = true;
        List<CompletableFuture<Long>> answers = new ArrayList<>();
        for (int i = 0; i < limit + 5; i++) {
            answers.add(rig.submit(new Note("n" + i)));
        }
        assertThat(answers.subList(limit, limit + 5))
                .allSatisfy(a -> assertThat(Rig.codeOf(a)).isEqualTo(ErrorCode.OVERLOADED));

        rig.loopStalled = false;
        rig.settle();
        assertThat(answers.subList(0, limit)).allSatisfy(a -> assertThat(a).isCompleted());
    }

    @Test
    void whoeverIsDeposedTellsItsCallersThatTheOutcomeIsUnknown() {
        rig.lead();
        CompletableFuture<Long> underWay = rig.submit(new Note("req-7"));
        rig.loop();
        CompletableFuture<Long> waiting = rig.submit(new Note("b"));

        rig.quorum.depose(1, "test");
        rig.settle();

        assertThat(Rig.codeOf(underWay)).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
        assertThat(underWay.handle((v, e) -> e.getMessage()).join()).contains("req-7");
        assertThat(Rig.codeOf(waiting)).isEqualTo(ErrorCode.NOT_CONTROLLER);
        assertThat(Rig.codeOf(rig.submit(new Note("c")))).isEqualTo(ErrorCode.NOT_CONTROLLER);
    }

    /** Submits a decision, and commits its first piece. The second is not decided until the loop runs again. */
    private CompletableFuture<Long> commitFirstPiece(Command<Long> rest) {
        rig.maker = DELAYS_RESTS;
        CompletableFuture<Long> answer = rig.submit(
                command("pieces", image -> new Note("first").decide(image, 1000).withRest(true, rest)));
        rig.settle();
        assertThat(rig.log.image().answerTo("first")).isPresent();
        assertThat(answer).isNotDone();
        rig.maker = DecisionMaker.HONEST;
        return answer;
    }

    @Test
    void theOutcomeIsUnknownIfTheControllerIsDeposedBetweenTwoPieces() {
        rig.lead();
        CompletableFuture<Long> answer = commitFirstPiece(new Note("second"));

        rig.quorum.depose(1, "test");
        rig.settle();

        assertThat(rig.log.image().answerTo("second")).isEmpty();
        assertThat(Rig.codeOf(answer)).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
    }

    @Test
    void theOutcomeIsUnknownIfTheLastPieceWaitsBehindAnotherDecisionOfADeposedController() {
        rig.lead();
        CompletableFuture<Long> answer = commitFirstPiece(refusing());
        rig.maker = DELAYS_RESTS;
        var unused = rig.submit(new Note("other"));
        rig.loop();
        rig.maker = DecisionMaker.HONEST;
        rig.loop();

        rig.quorum.depose(1, "test");
        rig.settle();

        assertThat(Rig.codeOf(answer)).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
    }

    @Test
    void aDefectInALaterPieceDoesNotClaimThatNothingChanged() {
        rig.lead();
        CompletableFuture<Long> answer = commitFirstPiece(command("rest", image -> {
            throw new IllegalStateException("a defect");
        }));

        rig.settle();

        assertThat(answer.handle((v, e) -> e.getMessage()).join()).contains("A part of the change was applied");
    }

    @Test
    void aRetryAfterAnUnknownOutcomeIsAnsweredFromTheLog() {
        rig.lead();
        CompletableFuture<Long> underWay = rig.submit(new Note("req-7"));
        rig.loop();
        rig.quorum.elect(1, 1); // the batch survives the election
        rig.quorum.establish();
        rig.quorum.tellEverybody();
        rig.settle();
        assertThat(Rig.codeOf(underWay)).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);

        assertThat(rig.ask(new Note("req-7"))).isEqualTo(-1L);
        assertThat(rig.log.image().nextOffset()).isEqualTo(2);
    }

    @Test
    void anotherBatchAtOurOffsetEndsTheSpeculationAndDecidingGoesOnAfterABarrier() {
        rig.lead();
        MetadataImage before = rig.log.image();
        // A batch of an earlier speculation of this very term surfaces after a new one was decided for the same offset.
        LogEntry stray = LogEntry.newBuilder()
                .setFormatLevel(1)
                .setControllerEpoch(rig.controller.epoch())
                .addBatches(io.muster.log.v1.Batch.newBuilder()
                        .setControllerEpoch(rig.controller.epoch())
                        .setBaseOffset(before.nextOffset())
                        .setTimestampMs(5)
                        .setCause(Decision.cause(CauseKind.OPERATOR, "t", "stray"))
                        .addRecords(
                                new Note("stray").decide(before, 5).records().get(0)))
                .build();
        rig.log.append(stray);
        CompletableFuture<Long> ours = rig.submit(new Note("ours"));
        rig.loop();
        CompletableFuture<Long> behind = rig.submit(refusing());
        rig.loop();

        rig.settle();

        assertThat(Rig.codeOf(ours)).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
        assertThat(Rig.codeOf(behind)).isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(rig.log.image().answerTo("stray")).isPresent();
        assertThat(rig.ask(new Note("next"))).isEqualTo(2L);
        assertThat(rig.quorum.committed().stream().map(Slot::entry)).anyMatch(e -> e.getBarrierId() != 0);
    }

    @Test
    void commandsWaitWhileTheOutcomeIsInDoubt() {
        rig.lead();
        rig.quorum.hold(1);
        CompletableFuture<Long> held = rig.submit(new Note("held"));
        rig.loop();
        // The same voter is elected again; what was held lands in the next term and does not count.
        rig.quorum.lead(1);
        rig.settle();
        assertThat(Rig.codeOf(held)).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
        CompletableFuture<Long> next = rig.submit(new Note("next"));
        rig.loop();
        rig.quorum.releaseHeld();
        rig.settle();

        assertThat(next).isCompletedWithValue(1L);
        assertThat(rig.log.image().answerTo("held")).isEmpty();
    }

    private static Command<Long> refusing() {
        return command("refusing", image -> {
            throw new MusterException(ErrorCode.NOT_FOUND, "There is no such thing; ask for another.");
        });
    }

    private static Command<Long> command(
            String name, java.util.function.Function<MetadataImage, Decision<Long>> decide) {
        return new Command<>() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public Decision<Long> decide(MetadataImage image, DecisionContext context) {
                return decide.apply(image);
            }
        };
    }
}
