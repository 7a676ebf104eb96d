package io.muster.it.soak;

import java.util.Locale;

/**
 * A quantity that must level off, and how far its floor may rise. A voter caches and deletes its Raft log in segments of 4 MiB, so
 * the floors of its heap and disk may differ by one segment and the entries between two samples. It also remembers 32,768
 * request ids, more than a run makes. Between the two floors, these add about 2 MiB to its objects, and 3 MiB to its heap and its snapshots.
 */
enum Gauge {
    /** The live heap in KiB. It includes the example's messages, which add less than 1 MiB. */
    HEAP_KIB(10_240, 2048),
    /** The live heap without byte arrays. These hold the cached log, so this shows a smaller leak in a voter. */
    OBJECTS_KIB(4096, 1536),
    /** Without idle pool threads that expire. The example has a thread and a descriptor for each connection, which move with the leaders. */
    THREADS(8, 8),
    DESCRIPTORS(8, 8),
    /** {@code log.dir} and the data directory, without the messages. */
    DISK_KIB(10_240, 64);

    private final long voterRiseMax;
    private final long brokerRiseMax;

    Gauge(long voterRiseMax, long brokerRiseMax) {
        this.voterRiseMax = voterRiseMax;
        this.brokerRiseMax = brokerRiseMax;
    }

    long riseMax(boolean isVoter) {
        return isVoter ? voterRiseMax : brokerRiseMax;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace("_kib", " KiB");
    }
}
