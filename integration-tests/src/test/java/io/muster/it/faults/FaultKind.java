package io.muster.it.faults;

/** What the nemesis does. */
enum FaultKind {
    /** kill -9 of one node, then a start. */
    KILL,
    /** kill -9 of all nodes at once, then a start of all. */
    KILL_ALL,
    /** SIGTERM, the end waited for, then a start. */
    RESTART,
    /** SIGSTOP, then SIGCONT. */
    PAUSE,
    /** The wall clock of one node is set off, and later set right. */
    CLOCK,
    /** One node is cut off from all others. */
    ISOLATE,
    /** The nodes fall into two groups that do not hear each other. */
    SPLIT,
    /** Two nodes do not hear each other; both hear the rest. */
    PARTIAL,
    /** One node hears the others and is not heard. */
    MUTE,
    /** One node is heard and does not hear the others. */
    DEAF,
    /** One direction of one pair is cut. */
    ONE_WAY,
    /** One node's link comes and goes several times. */
    FLAP,
    /** One node's link carries little. */
    SLOW,
    /** One port of a node that lives refuses others, by reset or by ICMP, for one asker or for all. */
    REJECT_PORT,
    /** The directory of a broker that runs is copied, and a second process is started on the copy. */
    COPY_DIRECTORY,
    /** A voter is started on an older copy of its own directory; its newest is put back after that. */
    PUT_BACK,
    /** The disk of a voter is lost for good, and an empty one takes its place in the quorum. */
    LOST_DISK,
    /** A voter is added, removed or replaced, often with a kill -9 of another one meanwhile. */
    CHANGE_VOTERS,
    /** The certificates of one node are revoked, and later count again. */
    REVOKE,
    /** One node changes to an earlier version, or back. */
    VERSION,
    /** One voter runs for a while with another session timeout than the others. */
    DIFFERING_SETTINGS,
    /** A node is closed by a thread that is interrupted, while what it owns acts. */
    INTERRUPTED_CLOSE,
    /** {@code prepare} of durable replicas throws an exception, on one broker or on all. */
    PREPARE_FAILS,
    /** {@code prepare} of durable replicas takes seconds, on one broker or on all. */
    PREPARE_SLOW,
    /** {@code prepare} of durable replicas does not return, on one broker or on all. */
    PREPARE_HANGS
}
