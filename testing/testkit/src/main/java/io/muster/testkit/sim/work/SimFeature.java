package io.muster.testkit.sim.work;

/** The features of Muster that a run may use. Each comment says when the feature counts as used. */
public enum SimFeature {
    /** A write to a durable partition was acknowledged. */
    DURABLE,
    /** A write to a replicated partition was acknowledged. */
    REPLICATED,
    /** A token-fenced partition was granted. */
    TOKEN_FENCED,
    /** A partition that is served without a quorum was granted. */
    SERVED_WITHOUT_QUORUM,
    /** A partition of a resource that allows unclean elections was granted. */
    UNCLEAN_POLICY,
    /** A partition that is co-located with another, or kept apart from it, was granted. */
    AFFINITY,
    /** A partition that requires a tag was granted. */
    TAGS,
    /** A partition was granted to a broker in a rack. */
    RACKS,
    /** The log has recorded a data id. */
    DATA_IDS,
    /** A broker has declared stored partitions at its start. */
    STORED_PARTITIONS,
    /** A broker has kept a copy that a restore has forgotten. */
    FORGOTTEN_COPIES,
    /** One of the declared partitions was not assigned to its broker. */
    ORPHANS,
    /** A broker has registered with an id that the controller assigned. */
    AUTOMATIC_IDS,
    /** The controller has forgotten a stopped broker. */
    FORGOTTEN_BROKERS,
    /** A partition was granted before the newest format level was finalized. */
    UNFINALIZED,
    /** A broker has suspended its partitions for a grace period. */
    GRACE,
    /** A partition was parked. */
    PARKING,
    /** The controller has held fencing. */
    FENCING_HOLD,
    /** A decision was split into pieces. */
    DECISIONS_IN_PIECES,
    /** A partition was granted in a cluster whose voters are brokers too. */
    COMBINED_VOTERS,
    /** A partition was granted in a cluster whose voters are not brokers. */
    DEDICATED_VOTERS,
    /** A new stateless replica became ready without a call of {@code prepare}. */
    SKIPPED_PREPARE,
    /** A healthy call or guarded action has taken over a second; see {@link SlowCalls}. */
    SLOW_CALLS,
    /** The log has recorded the load of a partition; see {@link ReportedLoads}. */
    REPORTED_LOADS,
    /** A broker has registered without an application, or with one that handles only some resources. */
    HANDLED_RESOURCES,
    /** The controller has stored or rejected a checkpoint; see {@link SimCheckpoints}. */
    CHECKPOINTS,
    /** An optional singleton was granted. Only some versions have its code, so deploys make it dormant. */
    OPTIONAL_SINGLETONS,
    /** A leased partition that moves at once on proof of death was granted. */
    TRUSTED_PROOF_OF_DEATH,
    /** A broker was granted an election that it had entered. */
    ELECTIONS,
    /** A broker whose config names only the first voter has learned of another. */
    OUTDATED_LISTS,
    /** The worker of a key has taken a step; see {@link KeyedSteps}. */
    KEYED_WORK
}
