package io.muster.testkit.sim.quorum;

import io.muster.metadata.log.memory.Slot;

/** Receives the events of the simulated quorum. */
public interface QuorumListener {
    /** An entry was committed; called once for each, in order. */
    void onCommitted(Slot slot);

    /** A voter has applied entries or has become leader. */
    void onStep();
}
