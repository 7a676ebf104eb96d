package io.muster.client.follow;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.BrokerChange;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.routes.Leader;
import io.muster.routes.Member;
import io.muster.routes.RoutesChange;
import io.muster.routes.RoutesChange.LeaderChange;
import io.muster.routes.RoutesChange.MemberChange;
import io.muster.routes.RoutesChange.ReplicasChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The parts of an image that may have changed since a watcher was last told. However many batches come, it takes a bit for each
 * partition. Not thread-safe.
 */
final class Touched {
    private final BitSet slots = new BitSet();
    private final TreeSet<Integer> brokers = new TreeSet<>();
    private boolean all;

    /** Anything may have changed. */
    void addAll() {
        all = true;
    }

    void add(List<Applied> batches) {
        for (Applied applied : batches) {
            for (PartitionChange change : applied.delta().partitions()) {
                PartitionState state = change.after() == null ? change.before() : change.after();
                if (state != null) {
                    slots.set(state.slot());
                }
            }
            for (BrokerChange change : applied.delta().brokers()) {
                Broker broker = change.after() == null ? change.before() : change.after();
                if (broker != null) {
                    brokers.add(broker.id());
                }
            }
        }
    }

    /** What differs in these parts between two images. */
    RoutesChange difference(MetadataImage before, MetadataImage after) {
        if (all) {
            slots.set(0, Math.max(before.tableSize(), after.tableSize()));
            before.brokers().forEach(broker -> brokers.add(broker.id()));
            after.brokers().forEach(broker -> brokers.add(broker.id()));
        }
        ImageRoutes old = new ImageRoutes(before);
        ImageRoutes now = new ImageRoutes(after);
        List<LeaderChange> leaders = new ArrayList<>();
        slots.stream().forEach(slot -> compare(old, now, slot, leaders));
        // A resource that was created again may have a lower slot, and its old partitions must go first.
        leaders.sort(Comparator.comparing(LeaderChange::resource)
                .thenComparingInt(LeaderChange::partition)
                .thenComparing(change -> change.after() != null));
        List<MemberChange> members = new ArrayList<>();
        for (int id : brokers) {
            Member was = old.member(id).orElse(null);
            Member is = now.member(id).orElse(null);
            if (was == null ? is != null : !was.equals(is)) {
                members.add(new MemberChange(id, was, is));
            }
        }
        return new RoutesChange(now, leaders, members, replicaChanges(old, now));
    }

    private List<ReplicasChange> replicaChanges(ImageRoutes old, ImageRoutes now) {
        List<ReplicasChange> changes = new ArrayList<>();
        slots.stream().forEach(slot -> {
            PartitionState is = at(now.image(), slot);
            if (is != null
                    && is.resource().isReplicated()
                    && (!isSameLog(old, now) || !hasSameReplicas(at(old.image(), slot), is))) {
                changes.add(new ReplicasChange(is.resource().name(), is.partition(), now.replicasOf(is)));
            }
        });
        changes.sort(Comparator.comparing(ReplicasChange::resource).thenComparingInt(ReplicasChange::partition));
        return changes;
    }

    /** Resource ids are unique only within one log. */
    private static boolean isSameLog(ImageRoutes old, ImageRoutes now) {
        return !old.image().isOfOtherLog(now.image().logId());
    }

    private static boolean hasSameReplicas(@Nullable PartitionState was, PartitionState is) {
        return was != null
                && was.resource().id() == is.resource().id()
                && was.readyMask() == is.readyMask()
                && Arrays.equals(was.replicas(), is.replicas());
    }

    private static void compare(ImageRoutes old, ImageRoutes now, int slot, List<LeaderChange> changes) {
        PartitionState was = at(old.image(), slot);
        PartitionState is = at(now.image(), slot);
        Leader before = was == null ? null : old.leaderOf(was);
        Leader after = is == null ? null : now.leaderOf(is);
        if (was != null
                && is != null
                && isSameLog(old, now)
                && was.resource().id() == is.resource().id()) {
            if (before == null ? after != null : !before.equals(after)) {
                changes.add(new LeaderChange(is.resource().name(), is.partition(), before, after));
            }
            return;
        }
        if (was != null) { // deleted; another resource may have its slot now
            changes.add(new LeaderChange(was.resource().name(), was.partition(), before, null));
        }
        if (is != null) {
            changes.add(new LeaderChange(is.resource().name(), is.partition(), null, after));
        }
    }

    private static @Nullable PartitionState at(MetadataImage image, int slot) {
        return image.isUsed(slot) ? image.partitionAt(slot) : null;
    }
}
