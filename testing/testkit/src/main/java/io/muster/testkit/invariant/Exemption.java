package io.muster.testkit.invariant;

import java.util.Locale;

/**
 * The cases in which an oracle accepts what would otherwise be a violation. Each rests on a promise in the manual; one without a promise hides a
 * fault. An oracle asks {@link Invariants#excuses} only after its plain check has failed, so the counts show what each one lets pass.
 */
public enum Exemption {
    // ---- one owner (invariant 5)

    /** Two owners work at once, and their storage checks the epoch. It is judged by its writes. */
    TOKEN_FENCED("ownership.md#two-modes"),
    /** An action overlaps its successor after the cluster has ended its broker's lease. */
    LEASE_ENDED("ownership.md#the-next-owner-waits"),
    /** The same after {@code giveUp}, {@code failReplica} or a failed {@code lead}. */
    GIVEN_UP("ownership.md#the-next-owner-waits"),
    /** The same after a stop has reached its bound, or has no lease. */
    STOP_ENDED("ownership.md#the-next-owner-waits"),
    /** A key is in actions of two partitions after a growth with consent. */
    ACCEPTED_REMAP("ownership.md#adding-partitions"),

    // ---- rest and convergence (9, 10, 12 and 17)

    /** A move starts again half a minute after its cancellation, to try an avoided broker. */
    RETRIED_BROKER("self-healing.md#failing-leaders"),
    /** In a rehearsal, the application keeps passing an election around. */
    YIELDED_ELECTION("elections.md#guarantees"),
    /** A durable partition has a surplus replica until enough others are confirmed. */
    UNCONFIRMED_SURPLUS("replication.md#guarantees"),
    /** A partition lacks a replica, or stays apart from its anchor, because brokers do not handle its resource. */
    UNHANDLED_RESOURCE("callbacks.md#several-resources"),
    /** A harmless partition is parked, because other faults have killed enough processes during its {@code lead}. */
    DEATHS_IN_LEAD("self-healing.md#states-that-need-an-operator"),
    /** A full broker drops a stateless standby to take unserved work. */
    DISPLACED_STANDBY("self-healing.md#full-brokers"),
    /** Racks and affinity wait while the controller avoids a broker or suspects a partition. */
    AVOIDED_BROKER("allocation.md#purposes"),
    /** A durable replica on a broker without its code is replaced only after the replacement delay. */
    AWAITED_REPLACEMENT("self-healing.md#failed-replicas"),
    /** In a rehearsal, a replica is not repaired because the application's {@code prepare} keeps throwing. */
    REFUSED_PREPARE("callbacks.md#retries-and-deadlines"),

    // ---- operator intent (13)

    /** A rack is crowded, or a partition unserved, because a broker is at its replica limit. */
    FULL_BROKER("self-healing.md#full-brokers"),
    /** A rack is crowded, or the queue of an election passed over, because of a pin or an affinity. */
    PIN_OR_AFFINITY("allocation.md#purposes"),
    /** A rack is crowded by the standby of a singleton that a member has entered. */
    UNMOVED_ELECTION("elections.md#guarantees"),
    /** A dormant name wakes up on a broker that is at its limit. */
    WOKEN_NAME("elections.md#operations"),
    /** After a restore, a full broker's stored copy is listed again. */
    FOUND_COPY("backup.md#check-where-the-data-is"),

    // ---- data (15, 16, 20 and 22)

    /** A {@code drop} hits the last copy, because a fault has destroyed another one since the removal was committed. */
    FAULT_AFTER_REMOVAL("replication.md#guarantees"),
    /** A decision relies on a copy whose loss its broker has not reported yet. A clone of its directory counts as a lost disk. */
    UNREPORTED_LOSS("replication.md#lost-data"),
    /** After an unclean stop, only a broker that was neither ready nor eligible has a write, and it does not report a position. */
    UNFLUSHED_WRITE("replication.md#restarting-the-whole-cluster"),
    /** The better copy is in a missing file, which looks like unflushed writes, or like a partition that was never written. */
    MISSING_FILE("replication.md#missing-files"),
    /** The better copy is on a broker without a list of its partitions, or on one that is no longer a replica. */
    UNLISTED_COPY("replication.md#lost-data"),
    /** At a restore, the first {@code prepare} of a forgotten copy has not succeeded, or its {@code drop} has begun. */
    UNFINISHED_COPY("replication.md#lost-data"),
    /** A reassignment passes over a broker that has not returned since the restore. Its copy must be kept. */
    ABSENT_SINCE_RESTORE("backup.md#forgotten-copies"),
    /** A durable resource is created although a dead broker that an operator is removing has forgotten copies of its name. */
    REMOVED_HOLDER("backup.md#forgotten-copies"),
    /** A forgotten copy is no longer protected, because a stateless resource has taken its name. */
    STATELESS_NAMESAKE("backup.md#forgotten-copies"),

    // ---- truth (21)

    /** An unreachable leader needs no lease, so the controller cannot know whether it serves. */
    SERVED_WITHOUT_QUORUM("ownership.md#serving-without-a-quorum"),
    /** A partition that waits for its running owner is not critical, and is reported after 30 s. */
    AWAITED_OWNER("observing.md#observed-status"),
    /** {@code can-stop} approves a broker with a needed copy of a resource that is being deleted. */
    DELETED_RESOURCE("deploys.md#check-that-a-broker-is-safe-to-stop"),
    /** A move is queued behind a delayed piece of a large decision, or behind the pieces of more urgent balancing. */
    EARLIER_PIECES("architecture.md#large-decisions"),

    // ---- healing (23)

    /** A partition is in a state that needs an operator. */
    NEEDS_OPERATOR("self-healing.md#states-that-need-an-operator"),
    /** After an unclean stop, the election waits up to five minutes for a replica that is down. */
    AWAITED_POSITION("replication.md#restarting-the-whole-cluster"),
    /** A partition waits five minutes for a hung {@code release}, or for an operator's fence because of a hung action. */
    HUNG_OWNER("ownership.md#the-next-owner-waits"),

    // ---- slow work and checkpoints (26 and 27)

    /** An action outlasts the bound of a stop, or an action or a callback the release timeout of a token-fenced partition. */
    OVERRUN("hand-overs.md#the-release-timeout"),
    /** A first or larger checkpoint is rejected, because the quota is full. */
    FULL_QUOTA("checkpoints.md#limits"),
    /** A save that a gap in the lease has held back fails, because its broker stops, withdraws or loses the partition. */
    SAVE_AFTER_LAPSE("checkpoints.md#guarantees"),

    // ---- elections (28)

    /** An operator's order, a rollout, a fencing hold or a standby decides the next owner of an election. */
    ORDERED_OWNER("elections.md#guarantees"),
    /** A candidate that is cordoned, full, failing or without a lease is passed over. */
    UNHEALTHY_CANDIDATE("elections.md#guarantees"),
    /** An election that has killed processes is parked, although its last owner is healthy. */
    PARKED_ELECTION("self-healing.md#states-that-need-an-operator");

    private final String promise;

    Exemption(String promise) {
        this.promise = promise;
    }

    /** The section that allows it, relative to {@code docs}. */
    public String promise() {
        return promise;
    }

    /** The name for people: "lease ended". */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
