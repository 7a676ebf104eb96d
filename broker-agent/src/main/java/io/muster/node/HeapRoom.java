package io.muster.node;

/** How much work the heap of a node is enough for. The figures come from {@code benchmarks/run.sh heap}; docs/sizing.md has the table. */
final class HeapRoom {
    private static final long OWN_BYTES = 100L << 20;
    /** A replica in the agent takes half of it while it is idle; the rest is for what moves, and for the voter's image. */
    private static final long REPLICA_BYTES = 1_100;

    private HeapRoom() {}

    /** Replicas that fit in a heap. They get at least a quarter of a small one, or an eighth if it also holds a voter's image. */
    static int replicas(long heapBytes, boolean isVoter) {
        return (int) Math.min(
                Integer.MAX_VALUE, Math.max(heapBytes / (isVoter ? 8 : 4), heapBytes - OWN_BYTES) / REPLICA_BYTES);
    }
}
