package io.muster.controller.decide.resource;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.List;

/** Keeps new durable partitions from starting empty in the place of partitions that a restore has forgotten. Stateless. */
final class ForgottenData {
    private ForgottenData() {}

    /**
     * @param from the number of the first new partition
     * @throws io.muster.error.MusterException FAILED_PRECONDITION if a running broker has such data; OVERLOADED until all have reported
     */
    static void check(MetadataImage image, DecisionContext context, Resource resource, int from, Refusal refusal) {
        if (!resource.isDurable()) {
            return;
        }
        List<Integer> holders = new ArrayList<>(context.copies().storing(resource.name(), from));
        List<Integer> awaited = new ArrayList<>();

        for (Broker broker : image.brokers()) {
            if (Generation.lacksInventory(image, broker) || hasForgotten(broker, resource.name(), from)) {
                awaited.add(broker.id());
            }
        }
        holders.retainAll(awaited); // the others have orphans of a resource that was deleted
        awaited.removeIf(id -> isBeingRemoved(image, id));
        if (!holders.isEmpty()) {
            throw refusal.conflict(
                    "the metadata does not list earlier partitions of this name, and new ones would overwrite their data on "
                            + Sentences.brokers(holders)
                            + "; stop each of these brokers, move that data away, and start it again");
        }
        if (!awaited.isEmpty()) {
            throw refusal.retry("data that the metadata has lost may be on " + Sentences.brokers(awaited)
                    + "; retry when each has started, or remove it with 'muster brokers remove'");
        }
    }

    /** Waiting for the end of a removal could block both, because the replicas of a growing resource do not move. */
    private static boolean isBeingRemoved(MetadataImage image, int broker) {
        return image.broker(broker).orElseThrow().isFenced()
                && image.operations()
                        .openOn(broker)
                        .filter(operation -> operation.getKind() == OperationKind.REMOVE)
                        .isPresent();
    }

    private static boolean hasForgotten(Broker broker, String name, int from) {
        return broker.inventory().getForgottenList().stream()
                .anyMatch(copies -> copies.getResource().equals(name)
                        && copies.getPartitions(copies.getPartitionsCount() - 1) >= from);
    }
}
