package io.muster.metadata.record;

/**
 * What a cluster can do only from a format level of the log on, because versions before it cannot read what that writes.
 * A decision that depends on one asks {@link #isIn}; it never looks at the version of any software. A running cluster has all features up to
 * {@link LogCodec#OLDEST_RUNNING_LEVEL}, so only the code that replays stored records asks for those.
 */
public enum Feature {
    LOG_ID(5, "clients and brokers detect a reformatted cluster"),
    FORGOTTEN_COPIES(7, "brokers keep and report the copies that a restore has forgotten"),
    ELECTION_RECORDS(7, "unclean elections appear in the metrics and in 'muster health'"),
    TRUSTED_PROOF_OF_DEATH(9, "a leased resource can move at once on proof of death (--proof-of-death always)"),
    JOB_RECORDS(9, "a periodic job saves its next run, its time zone and the outcome of its last run"),
    CANDIDACY(9, "a running member can enter and leave an election (Muster.enter)"),
    ELECTION_QUEUE(10, "the candidate that has waited longest wins an election"),
    KNOWN_JOBS(10, "a new controller lists a periodic job that has no checkpoint and no owner");

    private final int level;
    private final String meaning;

    Feature(int level, String meaning) {
        this.level = level;
        this.meaning = meaning;
    }

    /** The first format level that has it. */
    public int level() {
        return level;
    }

    /** What it brings, one clause for operators. */
    public String meaning() {
        return meaning;
    }

    /** True if a log of this format level has it. */
    public boolean isIn(int formatLevel) {
        return formatLevel >= level;
    }
}
