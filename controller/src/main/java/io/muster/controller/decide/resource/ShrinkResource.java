package io.muster.controller.decide.resource;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.PieceLimits;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourceRemovedRecord;
import io.muster.log.v1.ResourceSizeRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ChangeReply;
import java.util.List;

/**
 * Deletes a resource, the last partitions first, piece by piece if it is large. From the first piece on it is planned to have no
 * partitions, so if the controller changes in between, the next one goes on.
 *
 * @param id the resource
 * @param whole how many partitions it had, for people
 * @param since the offset of the first piece; {@link #FIRST} if this is the first
 */
public record ShrinkResource(long id, int whole, long since) implements Command<ChangeReply> {
    private static final long FIRST = -1;

    /** The first piece, or the next for a controller that did not begin it. */
    public ShrinkResource(Resource resource) {
        this(resource.id(), resource.partitions(), FIRST);
    }

    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        Resource resource = image.resource(id).orElse(null);
        if (resource == null) {
            return Decision.nothing(OperatorDecision.reply(since, "The resource was deleted"));
        }
        int left = resource.partitions() - PieceLimits.partitions(context.pieceBytes(), resource.replicationFactor());
        boolean isGone = left <= 0;
        String done = "Resource " + resource.name() + " was deleted with its " + Sentences.count(whole, "partition");
        String sentence = isGone
                ? done
                : "Resource " + resource.name() + " is being deleted: " + left + " of " + whole
                        + " partitions are left";
        // A request stands at the offset at which it was decided.
        long first = since == FIRST ? image.nextOffset() : since;
        return new Decision<>(
                        Decision.cause(CauseKind.RESOURCE_CHANGE, Decision.CONTROLLER, sentence),
                        List.of(isGone ? removed() : shrunk(left)),
                        offset -> OperatorDecision.reply(since == FIRST ? offset : since, done))
                .withRest(!isGone, new ShrinkResource(id, whole, first));
    }

    private Record removed() {
        return Record.newBuilder()
                .setResourceRemoved(ResourceRemovedRecord.newBuilder().setResourceId(id))
                .build();
    }

    private Record shrunk(int left) {
        return Record.newBuilder()
                .setResourceSize(ResourceSizeRecord.newBuilder()
                        .setResourceId(id)
                        .setPartitions(left)
                        .setPlannedPartitions(0))
                .build();
    }
}
