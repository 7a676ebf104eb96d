package io.muster.testkit.sim.quorum;

import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.quorum.admission.PeerLog;

/** Hooks with which a test adds a bug to the quorum. By default there are no bugs. */
public interface QuorumBugs {
    /** Changes what voters read from their disks. */
    default InMemoryQuorum.Tampering tampering() {
        return new InMemoryQuorum.Tampering() {};
    }

    /**
     * A voter takes part with any directory that has the right id, without asking the others whether the directory has
     * lost data.
     */
    default boolean believesAnyDirectory() {
        return false;
    }

    /** Changes what a voter tells another one about itself. */
    default PeerLog answer(PeerLog answer) {
        return answer;
    }

    /** A voter that starts takes part only when all other voters answer. */
    default boolean waitsForAllVoters() {
        return false;
    }

    /** The controller believes that every voter answers when it removes one. */
    default boolean trustsSilentVoters() {
        return false;
    }

    /** Starts are numbered by the wall clock, so that even a restored older directory gets a higher number. */
    default boolean numbersStartsByTheClock() {
        return false;
    }
}
