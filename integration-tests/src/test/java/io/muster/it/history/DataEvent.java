package io.muster.it.history;

import java.util.BitSet;
import java.util.Map;

/**
 * Something that happened to the data of a durable partition. The writes of a partition are numbered, so a copy is a set of numbers.
 *
 * @param kind what happened
 * @param partition its name, such as "orders/3"
 * @param broker where it happened
 * @param number the write for {@link Kind#ACKNOWLEDGED}, the leader epoch for {@link Kind#LED} and {@link Kind#COPIED}, otherwise 0
 * @param copies the writes on each broker just before the event; empty for {@link Kind#ACKNOWLEDGED} and {@link Kind#COPIED}
 */
public record DataEvent(Kind kind, String partition, int broker, long number, Map<Integer, BitSet> copies) {
    /** The kinds of event. */
    public enum Kind {
        /** The leader acknowledged a write. */
        ACKNOWLEDGED,
        /** {@code prepare} copied the leader's data. */
        COPIED,
        /** The broker began to lead. */
        LED,
        /** {@code drop} deleted the broker's copy. */
        DROPPED,
        /** A fault destroyed the broker's copy. */
        DISK_LOST
    }

    /** The writes that {@link #broker} had. */
    BitSet ownCopy() {
        return copies.getOrDefault(broker, new BitSet());
    }
}
