package io.muster.quorum.admission;

import io.muster.config.Voter;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Asks another voter's process about its storage. Raft has no message for this, so the question goes through the node's
 * own listener.
 */
public interface PeerLogProbe {
    /**
     * Completes exceptionally, within seconds, if the voter cannot be reached. Must not block.
     *
     * @param own the claim of the voter that asks
     * @param takesPart true if the other voter must record on its disk, before it replies, that this voter takes part
     */
    CompletionStage<PeerLog> ask(Voter voter, VoterClaim own, boolean takesPart);

    /** What all nodes with the controller role say that answer within a second or two, whether they vote or not. Blocks. */
    default List<PeerLog> everybody() {
        return List.of();
    }

    /** Like {@link #everybody}, but waits as long as {@link #ask} does. */
    default Survey everybodyEvenIfSlow() {
        return new Survey(everybody(), List.of());
    }

    /** The format level that the controller reports; 0 if it cannot be asked. Blocks for a few seconds at most. */
    default int formatLevel() {
        return 0;
    }

    /** True if the controller confirms that it does not hear from the current voter of this node. Blocks for a few seconds at most. */
    default boolean isOwnSeatSilent() {
        return false;
    }
}
