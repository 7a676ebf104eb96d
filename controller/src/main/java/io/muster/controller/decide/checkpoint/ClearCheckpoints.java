package io.muster.controller.decide.checkpoint;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.log.v1.CheckpointsRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ClearCheckpointsRequest;
import java.util.List;
import java.util.stream.IntStream;

/** An operator removes the checkpoints of one partition or of a whole resource, which nobody owns. */
public record ClearCheckpoints(ClearCheckpointsRequest request) implements AdminCommand<ChangeReply> {
    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        Resource resource = KnownResources.resource(image, request.getResource());
        IntStream numbers =
                request.hasPartition() ? IntStream.of(request.getPartition()) : IntStream.range(0, resource.partitions());
        CheckpointsRecord.Builder rows = CheckpointsRecord.newBuilder();
        numbers.forEach(number -> {
            PartitionState state = KnownResources.partition(image, resource, number);
            SetCheckpoint.checkUnowned(state); // also without a checkpoint: its first save may be in progress
            image.checkpoints().at(state.slot()).ifPresent(stored -> rows.addClearedSlots(state.slot()));
        });
        String what = resource.name() + (request.hasPartition() ? "/" + request.getPartition() : "");
        if (rows.getClearedSlotsCount() == 0) {
            return OperatorDecision.nothing(what + " has no checkpoint");
        }
        return OperatorDecision.of(
                "Cleared " + Sentences.count(rows.getClearedSlotsCount(), "checkpoint") + " of " + what,
                List.of(Record.newBuilder().setCheckpoints(rows).build()));
    }
}
