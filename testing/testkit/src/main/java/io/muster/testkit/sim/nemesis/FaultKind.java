package io.muster.testkit.sim.nemesis;

import java.util.Locale;

/** The faults of the simulator. The names appear in its summary table. */
public enum FaultKind {
    /** A node's process is killed; its kernel resets the connections. */
    KILL,
    /** A killed node restarts at once, as a new incarnation with the same directory. */
    FAST_RESTART,
    /** A node disappears with its host, so that nothing answers at its address. */
    DARK,
    /** A process is paused for a while, then resumes. */
    PAUSE,
    /** A node is cut off from all others. */
    ISOLATION,
    /** Two nodes cannot reach each other. */
    CUT,
    /** Messages from one node to another are lost; the other direction works. */
    ONE_WAY_CUT,
    /** Connections are reset. */
    RESET,
    /** A living node's listener refuses connections from some or all others, and its connections may be reset. */
    FALSE_REFUSAL,
    /** For some or all others, the name of a node resolves to another host, or to an additional one. */
    WRONG_NAME,
    /** A node starts with the advertised address of another one. */
    SHARED_ADDRESS,
    /** Many messages are slow for a while. */
    SLOW_NETWORK,
    /** Another voter is elected although the leader is healthy. */
    ELECTION,
    /** An election that loses some of the uncommitted tail. */
    LOST_TAIL,
    /** Appends are delayed and arrive late, perhaps in a later term. */
    LATE_APPENDS,
    /** A voter applies the log late. */
    LAGGING_VOTER,
    /** A voter that is behind gets a snapshot. */
    SNAPSHOT_INSTALL,
    /** A voter restarts with an empty disk. */
    WIPED_DISK,
    /** A voter is removed, and added again with an empty disk. */
    VOTER_CHANGE,
    /** A voter restarts with a truncated log and refuses to start until its directory is replaced, or has the log of another cluster. */
    STALE_DISK,
    /**
     * A voter's directory is restored to the state before an earlier start, while the only running voters are ones that
     * were away in between.
     */
    PUT_BACK,
    /** A voter's disk is slow, so its appends as leader are acknowledged late. */
    SLOW_DISK,
    /** A node has too little CPU: each event takes long, and the others queue up. */
    CPU_STARVATION,
    /** The wall clock of a node jumps by up to a day, forward or back. */
    WALL_CLOCK_STEP,
    /** A machine sleeps: its processes and its monotonic clock stop, but its wall clock continues. */
    SUSPENDED,
    /** A second process of a broker starts on another machine with a copy of its directory. */
    CLONED_DIRECTORY,
    /** A voter restarts with a shorter or longer session timeout than the others. */
    DIFFERING_SETTINGS,
    /** Some messages of sessions and feeds arrive twice. */
    DUPLICATES,
    /** Each new controller is killed as soon as it leads. */
    CONTROLLER_CHASE,
    /** Every node in turn is stopped cleanly and started again. */
    ROLLING_RESTART,
    /** The event loop of the controller stalls. */
    STALLED_LOOP,
    /** The application reports for a while that it is unhealthy. */
    UNHEALTHY,
    /** A broker stops cleanly and comes back. */
    GRACEFUL_STOP,
    /** A call into the application throws. */
    CALLBACK_THROWS,
    /** A call into the application takes very long. */
    CALLBACK_HANGS,
    /** Every {@code prepare} of a broker throws for a while, often just after a restart. */
    PREPARE_FAILS,
    /** No {@code prepare} of a broker returns until all faults end. */
    ENDLESS_PREPARE,
    /** A broker restarts with an empty disk: its data is lost, and its directory has a new id. */
    LOST_DATA_DISK,
    /** All voters are lost, and the cluster is restored from an earlier backup. */
    RESTORE,
    /** The majority of the voters is lost, and the quorum is recovered from one that was behind. */
    RECOVERY,
    /** The voters are formatted again with the same cluster id. The brokers restart twice, and resources are created again, before a backup is restored. */
    REFORMAT,
    /** A broker restarts without the file of one partition, and with its old data id. */
    MISSING_PARTITION,
    /** One broker, or all, restart without seeing their files, and with their old data ids. The files return at a later restart. */
    UNSEEN_FILES,
    /** A broker restarts without its last writes, and with a new data id. */
    UNFLUSHED_WRITES,
    /** The links of a node go down for about a lease, again and again. */
    FLAPPING_LINK,
    /** A rack, or most brokers, are cut off from all other nodes. */
    MASS_ISOLATION,
    /** Every {@code lead} of a broker or of a resource throws for a while. */
    LEAD_FAILS,
    /** {@code lead} of one partition throws on every broker until all faults end. */
    POISON,
    /** One kind of callback of a broker, or its guarded actions, do not return until all faults end. */
    ENDLESS_CALL,
    /** {@code lead} of one partition kills its process until all faults end. A supervisor restarts the process. */
    CRASH_IN_LEAD,
    /** The owners of a resource or of one partition give up, and its {@code lead} throws everywhere for 15 s. */
    DEPENDENCY_OUTAGE,
    /** {@code prepare} or {@code lead} of one resource throws on two brokers. */
    BROKEN_REPLICAS,
    /** The hosts of a rack, or of most brokers, disappear. */
    LOST_BROKERS,
    /** All hosts restart. Brokers with a data id may lose their last writes. */
    POWER_CUT,
    /** All hosts restart, and the brokers that are not voters have empty disks. */
    EMPTY_DISKS,
    /** A broker's data disk is full, and the application reports its durable replicas as failed. */
    FULL_DISK,
    /** The application reports that one replica has lost its data. */
    CORRUPT_REPLICA,
    /** One broker, or all, restart with a replica limit close to the number that they hold, until all faults end. */
    SMALL_HEAPS,
    /** A new application version is deployed: a canary, a surge or a restart in place, sometimes with a rollback. */
    DEPLOY,
    /** A follower of replicated partitions falls behind again and again. */
    LAGGING_FOLLOWER,
    /** A leader of replicated partitions reaches the controller, but no other replica. */
    BROKEN_REPLICATION_LINK,
    /** Copies of durable partitions take long, and report their progress. */
    SLOW_COPIES,
    /** A node gets a sidecar proxy, which later restarts: it closes its connections with a FIN and refuses new ones. */
    PROXY_EXIT,
    /** The disks of all voters stall, so that nothing is committed and nobody is elected. */
    STALLED_DISKS,
    /** The link between one broker and one voter fails. */
    BROKER_VOTER_CUT,
    /** The controller reaches the other voters, but no other node. */
    CONTROLLER_CUT,
    /** The leader's log is busy now and then, and rejects an append, most often a later piece of a decision. */
    BUSY_LOG,
    /** Now and then, the next piece of a decision waits for up to five seconds while other decisions pass. */
    DELAYED_PIECE,
    /** A broker restarts on a copy of its data directory that was taken while it ran, with or without its {@code log.dir}. */
    OLDER_COPY,
    /** A node's transparent proxy restarts. That forges every sign of the node's death, while its process keeps its lease. */
    FORGED_DEATH,
    /** All voters pause or restart, so that the leases lapse although no broker is fenced. */
    QUORUM_GAP;

    /** The name for people: "one way cut". */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
