package io.muster.quorum.admission;

/** The outcome of a {@link StartDecision}. */
public sealed interface Verdict {
    /** The voter may vote under its Raft id, once enough of the others have recorded this start. */
    sealed interface Admit extends Verdict {}

    /** No known node has a log: the voter starts one, together with the other listed voters. */
    record Found() implements Admit {}

    /** The voter takes its place in an existing quorum. That includes an initial voter that starts late. */
    record Resume() implements Admit {}

    /**
     * The voter needs a Raft id that has never voted, and waits to be added.
     *
     * @param generation that of the quorum
     */
    record Join(long generation) implements Verdict {}

    /**
     * A newer directory of this node has taken the voter's seat. Once the controller finds that seat silent, the voter moves its files aside
     * and joins like a blank one.
     *
     * @param sentence what it waits for until then
     */
    record Rejoin(String sentence) implements Verdict {}

    /** The voter must ask again later; the sentence says what is missing. */
    record Wait(String sentence) implements Verdict {}

    /** The voter must not take part; the sentence tells the operator how to recover. */
    sealed interface Refuse extends Verdict {
        String sentence();
    }

    /** Its directory is stale, or belongs to another cluster. */
    record Unusable(String sentence) implements Refuse {}

    /** A committed voter change has removed it. */
    record Removed(String sentence) implements Refuse {}

    /** The quorum was recovered without it, which the caller must record. */
    record Superseded(NewerGeneration by) implements Refuse {
        @Override
        public String sentence() {
            return by.source() + " reports generation " + by.generation();
        }
    }
}
