package io.muster.controller.decide.copies;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.BrokerInventoryRecord;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Inventory;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourceCopies;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Records which of a broker's copies the log has forgotten. The first time after a restore, those are the copies that no election will
 * consider: the partition does not exist, or continues from another copy already. They stay forgotten until the broker no longer reports them.
 * True if the inventory changed.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param stored its copies from an earlier generation or another {@code log.dir} that are forgotten, or of which it is not a replica
 * @param hasOtherLogDir its data was written with another {@code log.dir}
 */
public record RecordInventory(int id, long epoch, List<ResourceCopies> stored, boolean hasOtherLogDir)
        implements Command<Boolean> {

    public RecordInventory {
        stored = List.copyOf(stored);
    }

    /** True if the broker's inventory depends on its reports. */
    public static boolean mayChange(MetadataImage image, Broker broker, boolean hasOtherLogDir) {
        return hasOtherLogDir
                || Generation.lacksInventory(image, broker)
                || broker.inventory().getForgottenCount() > 0;
    }

    /** True if the broker's inventory in the image is outdated. */
    public boolean isNeeded(MetadataImage image, Broker broker) {
        return mayChange(image, broker, hasOtherLogDir)
                && !inventory(image, broker).equals(broker.inventory());
    }

    private Inventory inventory(MetadataImage image, Broker broker) {
        boolean isFirst = Generation.lacksInventory(image, broker);
        Inventory.Builder inventory = Inventory.newBuilder().setGeneration(Generation.of(image.nextOffset()));
        for (ResourceCopies copies : stored) {
            Set<Integer> known = isFirst ? Set.of() : alreadyForgotten(broker, copies);
            List<Integer> forgotten = copies.getPartitionsList().stream()
                    .filter(number -> known.contains(number) || isForgotten(image, copies, number, isFirst))
                    .toList();
            if (!forgotten.isEmpty() && !isStateless(image, copies)) {
                inventory.addForgotten(copies.toBuilder().clearPartitions().addAllPartitions(forgotten));
            }
        }
        return inventory.build();
    }

    private static Set<Integer> alreadyForgotten(Broker broker, ResourceCopies copies) {
        Set<Integer> numbers = new HashSet<>();
        for (ResourceCopies known : broker.inventory().getForgottenList()) {
            if (known.getResourceId() == copies.getResourceId()
                    && known.getResource().equals(copies.getResource())) {
                numbers.addAll(known.getPartitionsList());
            }
        }
        return numbers;
    }

    private boolean isForgotten(MetadataImage image, ResourceCopies copies, int number, boolean isFirst) {
        PartitionState state = image.partition(copies.getResourceId(), number)
                .filter(found -> found.resource().name().equals(copies.getResource()))
                .orElse(null);
        return state == null
                ? isFirst || hasOtherLogDir
                : isFirst && !state.hasReplica(id) && !LastCopy.needsChoice(image, state);
    }

    /** An application may declare caches as stored. */
    private static boolean isStateless(MetadataImage image, ResourceCopies copies) {
        return image.resource(copies.getResource())
                .filter(resource -> !resource.isDurable())
                .isPresent();
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        Broker broker = KnownBrokers.current(image, id, epoch);
        if (!isNeeded(image, broker)) {
            return Decision.nothing(false);
        }
        Inventory inventory = inventory(image, broker);
        int count = inventory.getForgottenList().stream()
                .mapToInt(ResourceCopies::getPartitionsCount)
                .sum();
        Record record = Record.newBuilder()
                .setBrokerInventory(BrokerInventoryRecord.newBuilder()
                        .setBrokerId(id)
                        .setBrokerEpoch(epoch)
                        .setInventory(inventory))
                .build();
        String sentence = "Broker " + id + " keeps "
                + (count == 0 ? "no forgotten copies" : "forgotten copies of " + Sentences.count(count, "partition"));
        return Decision.of(CauseKind.BROKER_REGISTERED, Decision.actor(id), sentence, List.of(record));
    }
}
