package io.muster.metadata.log.memory;

/**
 * Decides when things happen in an {@link InMemoryQuorum}. Called on the thread that caused the event; must not block.
 */
public interface QuorumDriver {
    /** Nothing happens by itself: the owner of the quorum calls its methods. */
    QuorumDriver MANUAL = new QuorumDriver() {};

    /** A voter has appended: the driver should commit and deliver, now or later. */
    default void onAppended(int voter) {}

    /**
     * The leader asks to transfer leadership. Its promise completes when another voter leads, or when the driver
     * reports that none does.
     */
    default void onResigning(int voter) {}

    /** Like {@link #onResigning}, but only {@code successor} may take over. */
    default void onTransferring(int voter, int successor) {
        onResigning(voter);
    }

    /** A voter believes that {@code deadLeader} has died and wants to start an election at once. */
    default void onLeaderIsGone(int voter, int deadLeader) {}
}
