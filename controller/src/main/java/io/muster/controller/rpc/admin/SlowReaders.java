package io.muster.controller.rpc.admin;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Listings that wait for their readers. Each keeps the image that it shows in memory, so there are only a few. Thread-safe.
 */
final class SlowReaders {
    private final int max;
    /** The one whose reader took nothing for longest comes first. */
    private final Set<PartitionListing> waiting = new LinkedHashSet<>();

    SlowReaders(int max) {
        this.max = max;
    }

    /** The reader of {@code listing} took something, and has to take more. Returns the listing that has to end for it, if any. */
    synchronized Optional<PartitionListing> add(PartitionListing listing) {
        waiting.remove(listing);
        waiting.add(listing);
        if (waiting.size() <= max) {
            return Optional.empty();
        }
        Iterator<PartitionListing> slowest = waiting.iterator();
        PartitionListing ended = slowest.next();
        slowest.remove();
        return Optional.of(ended);
    }

    /** {@code listing} waits no longer: all is sent, or its reader is gone. */
    synchronized void remove(PartitionListing listing) {
        waiting.remove(listing);
    }
}
