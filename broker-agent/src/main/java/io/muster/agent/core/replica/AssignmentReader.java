package io.muster.agent.core.replica;

import io.muster.agent.Partition;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.Suspect;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import org.jspecify.annotations.Nullable;

/**
 * Reads from the image which partitions concern one broker: it has a replica, or it still has to release its leadership.
 *
 * @param me the broker's id
 */
public record AssignmentReader(int me) {
    /** Every partition of {@code image} that concerns this broker. */
    public List<Assignment> all(MetadataImage image) {
        List<Assignment> all = new ArrayList<>();
        PrimitiveIterator.OfInt slots = image.work(me).iterator();
        while (slots.hasNext()) {
            all.add(read(image.partitionAt(slots.nextInt()), image));
        }
        PrimitiveIterator.OfInt releasing = image.work(me).releasing();
        while (releasing.hasNext()) {
            PartitionState state = image.partitionAt(releasing.nextInt());
            if (!state.hasReplica(me)) {
                all.add(read(state, image));
            }
        }
        return all;
    }

    /** What one batch changed for this broker. */
    public List<Assignment> changes(Applied applied) {
        MetadataImage image = applied.after();
        List<Assignment> changes = new ArrayList<>();
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (!concernsMe(before) && !concernsMe(after)) {
                continue;
            }
            if (after != null) {
                changes.add(read(after, image));
            } else if (before != null) {
                boolean deleted = image.resource(before.resource().id())
                        .map(Resource::isShrinking)
                        .orElse(true);
                changes.add(new Assignment(nameOf(before), null, 0, false, deleted));
            }
        }
        for (Resource altered : applied.delta().altered()) {
            boolean concernsReplicas = applied.before()
                    .resource(altered.id())
                    .filter(old ->
                            !old.policy().failures().equals(altered.policy().failures())
                                    || !old.policy()
                                            .properties()
                                            .equals(altered.policy().properties()))
                    .isPresent();
            if (concernsReplicas) {
                image.work(me)
                        .replicaSlots()
                        .filter(slot -> altered.partitionAt(slot) >= 0)
                        .forEach(slot -> changes.add(read(image.partitionAt(slot), image)));
            }
        }
        for (int slot : applied.delta().suspects()) {
            PartitionState state = image.partitionAt(slot);
            if (concernsMe(state)) {
                changes.add(read(state, image));
            }
        }
        return changes;
    }

    private boolean concernsMe(@Nullable PartitionState state) {
        return state != null && state.concerns(me);
    }

    public static Assignment read(PartitionState state, MetadataImage image) {
        int strikes = image.suspect(state.slot()).map(Suspect::strikes).orElse(0);
        return new Assignment(
                nameOf(state), state, strikes, Generation.isUnconfirmed(state, image.nextOffset()), false);
    }

    private static Partition nameOf(PartitionState state) {
        Resource resource = state.resource();
        return new Partition(resource.name(), resource.id(), state.partition());
    }
}
