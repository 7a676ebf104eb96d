package io.muster.controller.decide.resource;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.PieceLimits;
import io.muster.controller.decide.Refusal;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourceSizeRecord;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CreateResourceReply;
import java.util.List;

/**
 * Creates the next partitions of a resource that {@link CreateResource} or {@link AlterResource} began, until all exist. If the controller changes in between,
 * the next one goes on.
 *
 * @param id the resource
 * @param plan where they go; they are placed anew if it is empty, or names a broker that was removed or has filled up
 * @param decidedAt the offset of the first step, for whoever asked for it
 */
public record GrowResource(long id, ResourceSizeRecord plan, long decidedAt) implements Command<CreateResourceReply> {
    /** For a controller that did not begin it. */
    public GrowResource(long id) {
        this(id, ResourceSizeRecord.getDefaultInstance(), id);
    }

    @Override
    public boolean addsLoad() {
        return true;
    }

    @Override
    public Decision<CreateResourceReply> decide(MetadataImage image, DecisionContext context) {
        Resource resource = image.resource(id)
                .filter(found -> !found.isShrinking())
                .orElseThrow(() -> new MusterException(
                        // Not a refusal: the request stands in the log, and a retry gets its answer from there.
                        ErrorCode.UNKNOWN_OUTCOME, "The resource was deleted while it was being created."));
        if (resource.isComplete()) {
            return Decision.nothing(CreateResource.reply(image, resource, decidedAt));
        }
        BrokerIndex brokers = context.brokers(image);
        int from = resource.partitions();
        if (mayHaveLostPieces(image)) {
            ForgottenData.check(image, context, resource, from, new Refusal(blocked(resource)));
        }
        int to = Math.min(
                resource.planned(), from + PieceLimits.partitions(context.pieceBytes(), resource.replicationFactor()));
        ResourceSizeRecord current = NewPartitions.isCurrent(resource, from, to, plan, brokers)
                ? plan
                : planAnew(image, resource, from, brokers);
        boolean isWhole = to == resource.planned();
        String sentence = "Resource " + resource.name() + " has "
                + (isWhole ? "all its " + to + " partitions" : to + " of its " + resource.planned() + " partitions");
        ResourceSizeRecord step = NewPartitions.step(resource, from, to, current, brokers);
        return new Decision<>(
                        Decision.cause(CauseKind.RESOURCE_CHANGE, Decision.CONTROLLER, sentence),
                        List.of(Record.newBuilder().setResourceSize(step).build()),
                        offset -> CreateResource.reply(image, resource, decidedAt))
                .withRest(!isWhole, new GrowResource(id, current, decidedAt));
    }

    /** A backup or a surviving disk can end between two pieces, although the later partitions were created and written. */
    private boolean mayHaveLostPieces(MetadataImage image) {
        return Generation.of(decidedAt) < Generation.of(image.nextOffset());
    }

    private static String blocked(Resource resource) {
        return "Resource " + resource.name() + " is blocked at " + resource.partitions() + " of " + resource.planned()
                + " partitions";
    }

    private static ResourceSizeRecord planAnew(MetadataImage image, Resource resource, int from, BrokerIndex brokers) {
        return NewPartitions.plan(image, resource, from, brokers)
                .orElseThrow(() -> new MusterException(
                        // Not a refusal either: the controller continues when it can.
                        ErrorCode.UNKNOWN_OUTCOME,
                        blocked(resource) + ": " + NewPartitions.whyNot(resource, brokers)
                                + "; start more brokers, or delete it."));
    }
}
