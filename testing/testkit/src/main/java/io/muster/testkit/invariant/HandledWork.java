package io.muster.testkit.invariant;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.HandledResources;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.StreamSupport;

/** The part of invariant 13 that concerns workloads: a broker is granted, and is sent, only what its process can run. Stateless. */
public final class HandledWork {
    private static final String CODE_TAG = "muster.runs.";

    private HandledWork() {}

    public static void check(Applied applied, Invariants invariants) {
        for (PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (after == null) {
                continue;
            }
            boolean isGrant =
                    after.leader() != PartitionState.NONE && (before == null || before.leader() != after.leader());
            invariants.judge(
                    13,
                    (!isGrant || handles(applied.after(), after.leader(), after))
                            && Arrays.stream(after.brokersIn(after.addingMask()))
                                    .allMatch(id -> (before != null && before.hasReplica(id))
                                            || handles(applied.after(), id, after)),
                    () -> "a broker gets work that it cannot run: " + before + " became " + after + " at offset "
                            + applied.offset());
        }
    }

    /** True if the log shows an entry of the broker in the partition's election. */
    public static boolean hasEntered(MetadataImage image, int id, PartitionState state) {
        String name = state.resource().name();
        return state.resource().requiredTags().containsKey(CODE_TAG + name)
                && image.broker(id)
                        .filter(broker -> broker.entries().containsKey(name))
                        .isPresent();
    }

    /** False if the partition requires a reserved tag that the broker's process has not registered, and no entry stands for it. */
    public static boolean hasCode(MetadataImage image, int id, PartitionState state) {
        Map<String, String> own = image.broker(id).map(Broker::configuredTags).orElse(Map.of());
        return hasEntered(image, id, state)
                || state.resource().requiredTags().keySet().stream()
                        .allMatch(tag -> !tag.startsWith(CODE_TAG) || own.containsKey(tag));
    }

    /** True if the broker has the other required tags. */
    static boolean hasTags(Broker broker, PartitionState state) {
        return state.resource().requiredTags().entrySet().stream()
                .allMatch(tag -> tag.getKey().startsWith(CODE_TAG)
                        || broker.tags().entrySet().contains(tag));
    }

    /** Uses none of the controller's rules. */
    public static boolean handles(MetadataImage image, int id, PartitionState state) {
        if (hasEntered(image, id, state)) {
            return true;
        }
        HandledResources workload = image.broker(id).map(Broker::workload).orElse(HandledResources.UNKNOWN);
        return !workload.excludes(state.resource().name())
                && hasCode(image, id, state)
                && !(workload.equals(HandledResources.NONE)
                        && StreamSupport.stream(image.brokers().spliterator(), false)
                                .anyMatch(Broker::hasApplication));
    }
}
