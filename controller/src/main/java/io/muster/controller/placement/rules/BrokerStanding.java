package io.muster.controller.placement.rules;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.Map;

/**
 * A broker as the rules see it, in one decision and beside one resource.
 *
 * @param broker its record in the image
 * @param use what operators have planned for it
 * @param isLive it is unfenced, or will be by this decision
 * @param hasPlace it holds replicas of the resource, and has not been away for so long that others get them; told for
 *     {@link Question#HAVE_SHARE} only
 * @param isFull it has reached its replica limit, or will by this decision
 * @param handles its process can run the resource; true for a question that concerns none
 * @param requiredTags tags that the resource asks for
 */
public record BrokerStanding(
        Broker broker,
        BrokerUse use,
        boolean isLive,
        boolean hasPlace,
        boolean isFull,
        boolean handles,
        Map<String, String> requiredTags) {

    /** A broker as the image has it, asked for a new replica. */
    public static BrokerStanding of(MetadataImage image, Handlers handlers, Broker broker, Resource resource) {
        boolean isFull = BrokerIndex.room(broker, image.replicasTakingRoom(broker.id())) <= 0;
        return new BrokerStanding(
                broker,
                BrokerUse.of(image, broker),
                broker.isUnfenced(),
                false,
                isFull,
                handlers.handles(broker, resource),
                resource.requiredTags());
    }
}
