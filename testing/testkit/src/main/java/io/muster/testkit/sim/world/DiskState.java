package io.muster.testkit.sim.world;

/** The state of a voter's directory. */
public enum DiskState {
    /** It contains everything that the voter ever acknowledged. */
    WHOLE,
    /**
     * It is empty. The voter does not take part in votes and commits until it has caught up, like one that was removed
     * and added again.
     */
    BLANK,
    /**
     * The end of the log is lost, and the mark shows this. The node refuses to start until the directory is replaced.
     */
    CUT,
    /** It belongs to another cluster of the same name. The voter answers the others, but must not be admitted. */
    FOREIGN,
    /**
     * An older copy of the whole directory was restored, including the mark. The other voters detect this; they refuse
     * the voter until the newest directory is restored.
     */
    OLD
}
