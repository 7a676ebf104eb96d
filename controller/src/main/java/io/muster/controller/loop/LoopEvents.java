package io.muster.controller.loop;

import io.muster.error.ErrorCode;
import io.muster.metadata.image.Applied;

/** Hears what the decision loop does, for meters. Called on the loop's thread; must be quick and never throw. */
public interface LoopEvents {
    /** A command was decided: how long it waited and how long the decision took, whatever came of it. */
    default void onDecided(String command, long waitNs, long processingNs) {}

    /** A command was refused or failed. */
    default void onFailed(String command, ErrorCode code) {}

    /** An entry with so many batches was applied, so long after it was handed in. */
    default void onCommitted(int batches, long tookNs) {}

    /** A batch was applied while this voter is the controller. */
    default void onApplied(Applied applied) {}

    /** The speculative image was dropped. */
    default void onSpeculationEnded() {}
}
