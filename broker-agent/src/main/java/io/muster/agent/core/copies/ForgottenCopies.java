package io.muster.agent.core.copies;

import io.muster.agent.Partition;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.log.v1.Inventory;
import io.muster.log.v1.ResourceCopies;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.HashMap;
import java.util.Map;

/**
 * This broker's copies from lost history or from another log, which no call may overwrite or delete. Applications may name their files by
 * resource name and number, so these identify a copy here. Not thread-safe.
 */
public final class ForgottenCopies {
    private static final SafeLogger LOG = SafeLogger.of(ForgottenCopies.class);

    private final int me;
    private final LocalData data;

    /** By partition name: those that the metadata lists as forgotten. */
    private final Map<String, Partition> recorded = new HashMap<>();

    /** By partition name: the copies without a replica, any of which the controller may yet find forgotten. */
    private final Map<String, Partition> unlisted = new HashMap<>();

    private Inventory inventory = Inventory.getDefaultInstance();
    private boolean lacksInventory;

    ForgottenCopies(int me, LocalData data) {
        this.me = me;
        this.data = data;
    }

    /** Returns true if the answers of this object may have changed. */
    boolean follow(MetadataImage image) {
        Broker self = image.broker(me).orElse(null);
        boolean lacks = self != null && Generation.lacksInventory(image, self);
        if (self == null || (lacks == lacksInventory && self.inventory().equals(inventory))) {
            return false;
        }
        lacksInventory = lacks;
        inventory = self.inventory();
        recorded.clear();
        for (ResourceCopies copies : inventory.getForgottenList()) {
            for (int number : copies.getPartitionsList()) {
                Partition partition = new Partition(copies.getResource(), copies.getResourceId(), number);
                recorded.put(partition.toString(), partition);
            }
            LOG.warn(
                    "Broker {}: the copies of resource {} (id {}), partitions {}, are from lost history or another metadata log. They are"
                            + " neither used nor overwritten; see docs/backup.md",
                    me,
                    copies.getResource(),
                    copies.getResourceId(),
                    copies.getPartitionsList());
        }
        return true;
    }

    /** True if the data was written with another {@code log.dir}, and no log id shows that it belongs to this log. */
    boolean mayBeOfOtherLog() {
        // The log id is stored at the first join, so afterwards only the inventory remembers.
        return !data.dropsOrphans() && (data.logId().isEmpty() || !recorded.isEmpty());
    }

    void addUnlisted(Partition partition) {
        unlisted.put(partition.toString(), partition);
    }

    void removeUnlisted(Partition partition) {
        unlisted.remove(partition.toString(), partition);
    }

    /** True if the replica's own data is a forgotten copy. An operator ends that by electing it. */
    boolean contains(LocalReplica replica) {
        return !recorded.isEmpty()
                && replica.partition().equals(recorded.get(replica.partition().toString()))
                && !replica.target().isReady();
    }

    /** True if a {@code prepare} or {@code drop} of the replica could destroy a forgotten copy. */
    public boolean blocks(LocalReplica replica) {
        return replica.target().isDurable()
                && (contains(replica)
                        || hasNamesake(recorded, replica)
                        || ((lacksInventory || mayBeOfOtherLog()) && hasNamesake(unlisted, replica)));
    }

    private static boolean hasNamesake(Map<String, Partition> copies, LocalReplica replica) {
        Partition copy =
                copies.isEmpty() ? null : copies.get(replica.partition().toString());
        return copy != null && !copy.equals(replica.partition());
    }
}
