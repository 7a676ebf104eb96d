package io.muster.controller.placement.election;

import java.util.stream.Stream;

/** For each cause of an election, the sets of candidates in the order in which {@link Elections} tries them. */
public enum Election {
    /** A hand-over that can wait uses no last resort. */
    PLANNED(Candidates.READY_STAYING, Candidates.READY_LEAVING),
    /** Replicas that have all the data. */
    CLEAN(PLANNED, Candidates.READY_LAST_RESORT, Candidates.ELIGIBLE, Candidates.ELIGIBLE_LAST_RESORT),
    /** A stateless partition without a ready replica. */
    STATELESS(
            Candidates.STATELESS,
            Candidates.ADOPTER,
            Candidates.ENTERED,
            Candidates.STATELESS_LAST_RESORT,
            Candidates.ENTERED_LAST_RESORT),
    FAILOVER(CLEAN, STATELESS.order),
    /** The broker that prepares a stateless partition while its leader still serves it. */
    WARM_UP(Candidates.STATELESS, Candidates.STATELESS_NEW_HOST),
    /** The resource accepts a loss. Data counts for more than a cordon or a drain. */
    UNCLEAN(Candidates.STALE, Candidates.STALE_LAST_RESORT, Candidates.PARTIAL, Candidates.PARTIAL_LAST_RESORT),
    /** An operator accepts the loss of all data. */
    DATA_LOSS(UNCLEAN, Candidates.EMPTY_HOST);

    /** A last resort includes brokers that are cordoned, being drained or in maintenance. */
    enum Candidates {
        READY_STAYING,
        /** Ready replicas that a move removes. */
        READY_LEAVING,
        READY_LAST_RESORT,
        ELIGIBLE,
        ELIGIBLE_LAST_RESORT,
        /** Any replica of a stateless partition. */
        STATELESS,
        STATELESS_LAST_RESORT,
        /** Brokers that may receive a replica of a stateless partition. */
        STATELESS_NEW_HOST,
        /** The same, unless they wait after a mass failure. */
        ADOPTER,
        /** Brokers that have entered the partition's election. They do not wait after a mass failure. */
        ENTERED,
        /** They have asked for the partition, so they get its replica even as a last resort. */
        ENTERED_LAST_RESORT,
        /** Replicas that are not being added. */
        STALE,
        STALE_LAST_RESORT,
        /** Replicas that are being added, and have a part of the data at most. */
        PARTIAL,
        PARTIAL_LAST_RESORT,
        EMPTY_HOST
    }

    @SuppressWarnings(
            "ImmutableEnumChecker") // never modified; an array, because a failover iterates it for each partition
    final Candidates[] order;

    Election(Candidates... order) {
        this.order = order;
    }

    Election(Election first, Candidates... then) {
        this(Stream.of(first.order, then).flatMap(Stream::of).toArray(Candidates[]::new));
    }
}
