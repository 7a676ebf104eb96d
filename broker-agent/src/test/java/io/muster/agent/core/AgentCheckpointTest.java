package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CheckpointsRecord;
import io.muster.log.v1.Excerpt;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.Record;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Checkpoint;
import io.muster.metadata.image.ExcerptLoader;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.excerpt.ExcerptTracker;
import io.muster.rpc.v1.CheckpointResults;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.ExcerptScope;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How an agent sends checkpoints, and how they delay the end and the start of an ownership. The image never shows a save here. */
class AgentCheckpointTest {
    private final AgentRig rig = new AgentRig();

    private CompletableFuture<Void> save(Ownership ownership, String value) {
        CompletableFuture<Void> result =
                ownership.saveCheckpoint(value.getBytes(UTF_8)).toCompletableFuture();
        deliverChanges();
        return result;
    }

    private void deliverChanges() {
        List.copyOf(rig.changed).forEach(changed -> rig.core.ownershipChanged(changed, rig.nowNs));
        rig.changed.clear();
        rig.tick();
    }

    private List<CheckpointSave> sent() {
        return rig.sent.stream()
                .flatMap(message -> message.getCheckpointSaves().getSavesList().stream())
                .toList();
    }

    private List<String> sentValues() {
        return sent().stream().map(save -> save.getValue().toStringUtf8()).toList();
    }

    private CheckpointSave lastSent() {
        return sent().get(sent().size() - 1);
    }

    private void answer(CheckpointResults.Builder results) {
        rig.down(SessionDown.newBuilder().setCheckpointResults(results).build());
    }

    private void storeLast() {
        answer(CheckpointResults.newBuilder().addStored(lastSent().getSequence()));
    }

    private void revoke() {
        rig.apply(rig.log.change(
                "orders", edit -> edit.leader(PartitionState.NONE).releasing(ME)));
    }

    private boolean releasesWithin(long ms) {
        rig.passWithLease(ms);
        return rig.heartbeats().stream().anyMatch(heartbeat -> heartbeat.getReleasedCount() > 0);
    }

    private static void assertFails(CompletableFuture<Void> save, ErrorCode code, String text) {
        assertThatThrownBy(() -> save.getNow(null))
                .cause()
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        MusterException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private static void assertNotStored(CompletableFuture<Void> save) {
        assertThatThrownBy(() -> save.getNow(null)).hasCauseInstanceOf(NotOwnerException.class);
    }

    @Test
    void savesMergeWhileOneIsInFlight() {
        Ownership owner = rig.leading(1, ME).owned();
        var first = save(owner, "1");
        var second = save(owner, "2");
        var third = save(owner, "3");
        assertThat(owner.checkpoint()).isEmpty();

        storeLast();
        assertThat(first).isCompleted();
        assertThat(second).isNotDone();
        assertThat(owner.checkpoint()).contains("1".getBytes(UTF_8));

        storeLast();
        assertThat(List.of(second, third)).allMatch(CompletableFuture::isDone);
        assertThat(sentValues()).containsExactly("1", "3");
        assertThat(sent()).noneMatch(CheckpointSave::getUrgent);
    }

    private long oldestPendingMs() {
        return rig.core.oldestPendingSaveNs(rig.nowNs) / 1_000_000;
    }

    @Test
    void aSaveIsPendingFromTheFirstValueThatItReplacedUntilItsResult() {
        Ownership owner = rig.leading(1, ME).owned();
        var first = save(owner, "1");
        rig.passWithLease(1_000);
        var second = save(owner, "2");
        rig.passWithLease(1_000);
        var third = save(owner, "3");
        assertThat(oldestPendingMs()).isEqualTo(2_000);

        storeLast();
        assertThat(first).isCompleted();
        assertThat(oldestPendingMs()).isEqualTo(1_000);
        assertThat(rig.core.rejectedSaves()).isZero();

        answer(CheckpointResults.newBuilder().addRejected(lastSent().getSequence()));
        assertThat(List.of(second, third)).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(oldestPendingMs()).isZero();
        assertThat(rig.core.rejectedSaves()).isOne();
    }

    @Test
    void theSavesOfALostOwnershipAreNeitherPendingNorRejected() {
        Ownership owner = rig.leading(1, ME).owned();
        var saves = List.of(save(owner, "sent"), save(owner, "unsent"));

        rig.pass(60_000);

        assertThat(saves).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(oldestPendingMs()).isZero();
        assertThat(rig.core.rejectedSaves()).isZero();
    }

    @Test
    void aValueOverTheLimitIsRefusedAtOnce() {
        Ownership owner = rig.leading(1, ME).owned();

        assertThatThrownBy(() -> owner.saveCheckpoint(new byte[Ownership.MAX_CHECKPOINT_BYTES + 1]))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("orders/0", "4097 bytes");
        assertThat(rig.changed).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"LEASED, 1", "TOKEN_FENCED, 2"})
    void onlyALeaseLetsAnUnchangedValueSkipTheLog(OwnershipMode mode, int writes) {
        rig.log.ownership = mode;
        Ownership owner = rig.leading(1, ME).owned();
        save(owner, "same");
        storeLast();

        assertThat(save(owner, "same").isDone()).isEqualTo(writes == 1);
        assertThat(sent()).hasSize(writes);
    }

    @Test
    void theReleaseIsAcknowledgedAfterTheLastSaveOfAnActionThatOutlastsIt() {
        Ownership owner = rig.leading(1, ME).owned();
        Ownership.Hold job = owner.hold();
        save(owner, "early");
        revoke();
        rig.passWithLease(10); // the controller says that the hand-over is required
        rig.returnAll();
        var last = owner.saveCheckpoint("last".getBytes(UTF_8)).toCompletableFuture();
        job.close();
        deliverChanges();
        assertThat(sent()).extracting(CheckpointSave::getUrgent).containsExactly(false, true);

        storeLast();
        assertThat(releasesWithin(200)).isFalse();
        assertThat(lastSent().getUrgent()).isTrue();
        storeLast();

        assertThat(last).isCompleted();
        assertThat(releasesWithin(200)).isTrue();
        assertThat(sentValues()).containsExactly("early", "early", "last");
        assertNotStored(save(owner, "too late"));
    }

    @Test
    void aHandOverWaitsForASaveAsLongAsForACallback() {
        Ownership owner = rig.leading(1, ME).owned();
        revoke();
        var sent = save(owner, "sent");
        var unsent = save(owner, "unsent");
        rig.returnAll();

        assertThat(releasesWithin(299_000)).isFalse();
        assertThat(releasesWithin(4000)).isTrue();
        assertFails(sent, ErrorCode.UNKNOWN_OUTCOME, "orders/0");
        assertNotStored(unsent);
    }

    @Test
    void aNewSessionRepeatsTheSaveOnceItsControllerIsConfirmed() {
        var save = save(rig.leading(1, ME).owned(), "1");
        rig.core.disconnected(rig.stream, "an election", rig.nowNs);
        rig.pass(300);
        rig.core.connected(rig.stream, rig.nowNs);
        rig.registered(rig.core.brokerEpoch());
        assertThat(sent()).hasSize(1);

        rig.renew();
        assertThat(sent()).containsExactly(lastSent(), lastSent());
        storeLast();
        assertThat(save).isCompleted();
    }

    @Test
    void savesThatALapseHasHeldBackCommitBeforeTheNextLead() {
        Ownership old = rig.leading(1, ME).owned();
        var inFlight = save(old, "in flight");
        rig.pass(2500);
        var inRelease = save(old, "in release");
        rig.returnAll();
        rig.pass(600_000);
        rig.renewAfterReconnect();
        rig.passWithLease(1000);
        assertThat(List.of(inFlight, inRelease)).noneMatch(CompletableFuture::isDone);

        storeLast();
        assertThat(rig.calls).isEmpty();
        storeLast();

        assertThat(inRelease).isCompleted();
        assertThat(rig.callKinds()).containsExactly(CallbackKind.LEAD);
        assertThat(rig.owned().epoch()).isEqualTo(old.epoch());
        assertThat(rig.owned().checkpoint()).contains("in release".getBytes(UTF_8));
    }

    @Test
    void aSaveThatALapseHasHeldBackFailsAtAnotherEpoch() {
        Ownership old = rig.leading(1, ME, 2).owned();
        rig.pass(5000);
        var held = save(old, "in release");
        rig.returnAll();

        rig.apply(rig.log.change("orders", edit -> edit.leader(2)));

        assertNotStored(held);
    }

    @Test
    void aReleaseThatWaitsForItsSaveWithoutALeaseGoesOnAndTheValueIsKept() {
        Ownership old = rig.leading(1, ME).owned();
        rig.pass(5000);
        var held = save(old, "in release");
        assertThat(held).isNotDone();

        rig.pass(rig.settings.releaseTimeoutMs() + 1000);
        assertFails(held, ErrorCode.UNKNOWN_OUTCOME, "orders/0");
        rig.returnAll();
        rig.renewAfterReconnect();
        storeLast();

        assertThat(rig.owned().checkpoint()).contains("in release".getBytes(UTF_8));
    }

    @Test
    void aStopWithoutALeaseDoesNotWaitForASave() {
        Ownership old = rig.leading(1, ME).owned();
        rig.pass(5000);
        var held = save(old, "in release");
        rig.returnAll();

        rig.core.leave(rig.nowNs);
        rig.tick();

        assertNotStored(held);
        assertThat(rig.outcomes).hasSize(1);
    }

    @Test
    void aLeadFromTheBacklogReadsItsCheckpointAlthoughTheNextExcerptRevokesIt() {
        int partitions = 10_100;
        rig.hasPrepare = false;
        rig.active();
        rig.log.create("orders", StateKind.STATE_NONE, partitions, PartitionState.NONE, ME);
        CheckpointsRecord.Builder rows = CheckpointsRecord.newBuilder();
        for (int p = 0; p < partitions; p++) {
            new Checkpoint(ByteString.copyFromUtf8("41"), 0, 0, 1)
                    .appendTo(rows, rig.log.at("orders", p).slot());
        }
        rig.log.append(Record.newBuilder().setCheckpoints(rows).build());
        ExcerptTracker tracker = new ExcerptTracker(rig.log::image);
        ExcerptTracker.Reader feed = tracker.read(ME, ExcerptScope.EXCERPT_SCOPE_WORK, 0);
        rig.apply(nextExcerpt(feed));

        tracker.applied(rig.log.change("orders", edit -> edit.leader(ME)));
        rig.core.applied(nextExcerpt(feed), rig.nowNs);
        tracker.applied(rig.log.change(
                "orders", edit -> edit.leader(PartitionState.NONE).releasing(ME)));
        rig.core.applied(nextExcerpt(feed), rig.nowNs);

        assertThat(rig.calls.stream()
                        .filter(call -> call.kind() == CallbackKind.LEAD)
                        .map(call -> ((Callback.OfOwnership) call)
                                .ownership()
                                .checkpoint()
                                .isPresent())
                        .distinct())
                .containsExactly(true);
    }

    private Applied nextExcerpt(ExcerptTracker.Reader feed) {
        Excerpt first = feed.next();
        ExcerptLoader loader = new ExcerptLoader(rig.core.image(), first);
        loader.add(first);
        while (feed.hasNext()) {
            loader.add(feed.next());
        }
        return loader.finish();
    }

    @Test
    void aStoppingBrokerWaitsForItsLastSave() {
        Ownership owner = rig.leading(1, ME).owned();
        rig.core.leave(rig.nowNs);
        save(owner, "last");
        rig.returnAll();
        assertThat(rig.core.isOver(rig.nowNs)).isFalse();
        assertThat(rig.sent).noneMatch(SessionUp::hasFarewell);

        storeLast();
        assertThat(rig.sent).last().matches(SessionUp::hasFarewell);
    }

    @Test
    void aRejectionLeavesTheOwnershipAndItsCheckpoint() {
        Ownership owner = rig.leading(1, ME).owned();
        var save = save(owner, "1");
        answer(CheckpointResults.newBuilder()
                .addRejected(lastSent().getSequence())
                .setRejection("The quota is full."));

        assertFails(save, ErrorCode.FAILED_PRECONDITION, "The quota is full.");
        assertThat(owner.checkpoint()).isEmpty();
        assertThat(owner.isValid()).isTrue();
    }

    @Test
    void anAgentThatEndsLeavesNoStageOpen() {
        Ownership owner = rig.leading(1, ME).owned();
        var sent = save(owner, "sent");
        var unsent = save(owner, "unsent");

        rig.core.abandon();

        assertFails(sent, ErrorCode.UNKNOWN_OUTCOME, "orders/0");
        assertNotStored(unsent);
    }
}
