package io.muster.controller.decide.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.cluster.Reconfiguration.Step;
import io.muster.error.ErrorCode;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReconfigurationTest {
    private static final ChangeReply PREVIEW =
            ChangeReply.newBuilder().setMessage("preview").build();

    private static Reconfiguration removal(ChangeOptions.Builder options) {
        return new Reconfiguration(
                ChangeVotersRequest.newBuilder()
                        .setRemove(3)
                        .setOptions(options)
                        .build(),
                "c",
                VoterPlanTest.initial(3),
                Optional.empty());
    }

    private static Step poll(Reconfiguration change, long silenceOfVoter2Ms, long elapsedMs) {
        List<VoterStatus> statuses = IntStream.of(1, 2, 3)
                .mapToObj(id -> new VoterStatus(id, "", "", 9, id == 2 ? silenceOfVoter2Ms : 0))
                .toList();
        return change.poll(MetadataImage.EMPTY, DecisionContext.at(0), statuses, elapsedMs);
    }

    @Test
    void waitsForFreshResponsesThenValidatesCommitsAndRecords() {
        Reconfiguration change = removal(ChangeOptions.newBuilder().setExpectedOffset(7));
        assertThat(poll(change, 50, 0)).isEqualTo(Step.POLL);
        assertThat(poll(change, 5, 20)).isEqualTo(Step.VALIDATE);
        assertThat(change.historyEntry().options())
                .isEqualTo(ChangeOptions.newBuilder()
                        .setExpectedOffset(7)
                        .setDryRun(true)
                        .build());
        assertThat(change.validated(PREVIEW, 1)).isEqualTo(Step.RECONFIGURE);
        assertThat(change.next()).extracting(VoterSeat::nodeId).containsExactly(1, 2);
        assertThat(change.committed()).isEqualTo(Step.RECORD);
        assertThat(change.historyEntry().options()).isEqualTo(ChangeOptions.getDefaultInstance());
    }

    @Test
    void isRejectedIfARequiredVoterCrashedJustBeforeTheRequest() {
        assertThatThrownBy(() -> poll(removal(ChangeOptions.newBuilder()), 2_051, 2_001))
                .hasMessageContaining("majority");
    }

    @Test
    void waitsForABrokerThatCanTakeTheWorkBeforeItRejectsARemoval() {
        Decider decider = Decider.cluster(3);
        decider.create("orders", 3, 1);
        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        decider.fence(2, CauseKind.SESSION_TIMEOUT);
        List<VoterStatus> statuses = IntStream.of(1, 2, 3)
                .mapToObj(id -> new VoterStatus(id, "", "", 9, 0))
                .toList();
        Reconfiguration change = removal(ChangeOptions.newBuilder());

        assertThat(change.poll(decider.image(), DecisionContext.at(0), statuses, 0))
                .isEqualTo(Step.POLL);
        assertThatThrownBy(() -> change.poll(decider.image(), DecisionContext.at(0), statuses, 2_001))
                .hasMessageContaining("was not removed");
    }

    @Test
    void leaderResignsInsteadOfRemovingItselfExceptInADryRun() {
        Reconfiguration dryRun = removal(ChangeOptions.newBuilder().setDryRun(true));
        poll(dryRun, 0, 0);
        assertThat(dryRun.validated(PREVIEW, 3)).isEqualTo(Step.REPLY);
        assertThat(dryRun.reply()).isEqualTo(PREVIEW);

        Reconfiguration change = removal(ChangeOptions.newBuilder());
        poll(change, 0, 0);
        assertThat(change.validated(PREVIEW, 3)).isEqualTo(Step.RESIGN);
        assertThat(change.resigned(true).code()).isEqualTo(ErrorCode.NOT_CONTROLLER);
        assertThat(change.resigned(false).code()).isEqualTo(ErrorCode.OVERLOADED);
    }

    @Test
    void cancellationReplacesTheRetriableError() {
        Reconfiguration change = removal(ChangeOptions.newBuilder());
        var deposed = new IllegalStateException();
        assertThat(change.failed(deposed)).isSameAs(deposed);
        change.cancel();
        assertThat(change.failed(deposed)).hasMessageContaining("cancelled");
    }
}
