package io.muster.metadata.image.resource;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the resource of a slot while an image is loaded. Not thread-safe. */
public final class SlotOwners {
    private final TreeMap<Integer, Resource> byRun = new TreeMap<>();

    public void add(Resource resource) {
        byRun.put(resource.slots().first(), resource);
        for (SlotRuns.Run run : resource.slots().later()) {
            if (run.partition() < resource.partitions()) { // others may have the slots of deleted partitions
                byRun.put(run.slot(), resource);
            }
        }
    }

    /** The resource with a partition at the slot; null if there is none. */
    @Nullable
    public Resource of(int slot) {
        Map.Entry<Integer, Resource> owner = byRun.floorEntry(slot);
        return owner == null || owner.getValue().partitionAt(slot) < 0 ? null : owner.getValue();
    }
}
