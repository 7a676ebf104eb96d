package io.muster.quorum;

/**
 * How far a voter's term and log have reached on its disk. This only grows as long as the disk loses nothing: a later
 * leader may truncate the log, but only to write entries of a higher term.
 *
 * @param term its Raft term, in which it has replied or asked for votes
 * @param lastTerm the term of the last entry of its log
 * @param lastIndex the index of that entry; -1 for none
 */
public record VoterPosition(long term, long lastTerm, long lastIndex) {
    public static final VoterPosition NONE = new VoterPosition(0, 0, -1);

    /** True if this log is behind that of {@code other}, by Raft's comparison of logs. */
    public boolean logEndsBefore(VoterPosition other) {
        return lastTerm < other.lastTerm || (lastTerm == other.lastTerm && lastIndex < other.lastIndex);
    }

    /** The higher term and the longer log of the two. */
    public VoterPosition furthest(VoterPosition other) {
        VoterPosition log = logEndsBefore(other) ? other : this;
        return new VoterPosition(Math.max(term, other.term), log.lastTerm, log.lastIndex);
    }

    @Override
    public String toString() {
        return lastIndex < 0 ? "none in term " + term : lastTerm + ":" + lastIndex + " in term " + term;
    }
}
