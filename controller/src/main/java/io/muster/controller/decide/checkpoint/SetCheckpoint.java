package io.muster.controller.decide.checkpoint;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CheckpointsRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Checkpoint;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.SetCheckpointRequest;
import java.util.List;

/** An operator replaces the checkpoint of a partition that nobody owns. */
public record SetCheckpoint(SetCheckpointRequest request) implements AdminCommand<ChangeReply> {
    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        PartitionState state = KnownResources.partition(image, request.getResource(), request.getPartition());
        int bytes = request.getValue().size();
        if (bytes > Checkpoint.MAX_BYTES) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The checkpoint has " + bytes + " bytes and the limit is " + Checkpoint.MAX_BYTES + ".");
        }
        checkUnowned(state);
        context.quota()
                .checkpointShortage(image, image.checkpoints().growth(state.slot(), bytes))
                .ifPresent(why -> {
                    throw new MusterException(ErrorCode.FAILED_PRECONDITION, why);
                });
        CheckpointsRecord.Builder row = CheckpointsRecord.newBuilder()
                .addSlots(state.slot())
                .addValues(request.getValue())
                .addLeaderEpochs(0)
                .addSequences(0);
        return OperatorDecision.of(
                "The checkpoint of " + state.name() + " was set to a value of " + Sentences.count(bytes, "byte"),
                List.of(Record.newBuilder().setCheckpoints(row).build()));
    }

    /** An owner would not see the change, and would overwrite it. */
    static void checkUnowned(PartitionState state) {
        if (!state.resource().isPaused()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The checkpoint of " + state.name()
                            + " cannot be changed while its owner may save; run 'muster resources pause "
                            + state.resource().name() + "' first.");
        }
        if (state.leader() != PartitionState.NONE || state.isHandingOver()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The checkpoint of " + state.name()
                            + " cannot be changed until its owner has released the partition; retry in a moment.");
        }
    }

    /** Omits the value, which must not reach a log. */
    @Override
    public String toString() {
        return name() + " of " + request.getResource() + "/" + request.getPartition();
    }
}
