package io.muster.controller.decide.resource;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.DeleteResourceRequest;
import java.util.List;

/**
 * Deletes a resource, whoever owns its partitions; {@link ShrinkResource} does it. An owner releases when it applies the batch;
 * one that is cut off goes on until its lease ends. Should the name be created again before that, its owners have higher epochs, since
 * a log never reuses an epoch: whatever checks the epoch refuses the old owner.
 *
 * @param request what is to go
 */
public record DeleteResource(DeleteResourceRequest request) implements AdminCommand<ChangeReply> {
    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        Resource resource = KnownResources.resource(image, request.getName());
        List<Resource> followers = AffinityChecks.followers(image, resource.id());
        if (!followers.isEmpty()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Resource " + resource.name() + " cannot be deleted: " + AffinityChecks.names(followers)
                            + (followers.size() == 1 ? " is" : " are")
                            + " co-located with it; remove the co-location with 'muster resources alter NAME --no-colocation'.");
        }
        return new ShrinkResource(resource).decide(image, context);
    }

    @Override
    public boolean isDecidedByFirstPiece() {
        return true;
    }

    @Override
    public void checkCarriedOut(MetadataImage image) {
        image.resource(request.getName()).filter(Resource::isShrinking).ifPresent(resource -> {
            throw new MusterException(
                    ErrorCode.OVERLOADED, "Resource " + resource.name() + " is still being deleted; retry later.");
        });
    }
}
