package io.muster.controller.decide.need;

/**
 * One change that a partition needs.
 *
 * @param source the broker that gives up its replica or leadership; {@link PartitionState#NONE} if there is no single one
 * @param destination the broker that is to take it; {@link PartitionState#NONE} if the allocator chooses
 */
public record Need(Purpose purpose, int source, int destination, Wait waitsFor) {
    /** The most urgent first. */
    public enum Purpose {
        /** A replica is lost or missing. */
        REPAIR,
        /** The replica count was lowered, or a cancelled move has left a copy. */
        SURPLUS,
        /** A broker is being drained or replaced. */
        EVACUATE,
        COLOCATION,
        /** A replica is on a broker without the required tags, or shares one with a separated partition. */
        POLICY,
        PIN,
        PREFERRED_LEADER;

        boolean waitsForHold() {
            return this != SURPLUS;
        }

        boolean waitsForPause() {
            return this == PIN || this == PREFERRED_LEADER;
        }
    }

    /** What keeps a need from proceeding. */
    public enum Wait {
        NOTHING,
        /** No running replica is known to have the data. */
        NO_SOURCE,
        FENCING_HOLD,
        REPLACEMENT_DELAY,
        /** The fenced broker is in maintenance, or its replicas go to a named successor first. */
        OPERATION,
        /** The destination has not joined, is not ready, or is forbidden by a rule. */
        DESTINATION,
        /** The resource is being created, grown or deleted. */
        RESIZE,
        /** A surplus replica stays until the brokers confirm enough other copies. */
        CONFIRMATION,
        /** Recent leaders have failed or died, and a move would hide whether the partition is the cause. */
        FAILURES,
        GUARDED_ACTION,
        PINNED,
        /** An election stays with its owner. */
        ELECTION,
        ROLLOUT,
        BALANCE_PAUSE,
        /** This and the following are found only by {@link Reasons}. The allocator meets them when it tries to move. */
        NO_DESTINATION,
        /** A co-located partition moves after its anchor. */
        ANCHOR,
        MOVE_LIMIT
    }

    public boolean canProceed() {
        return waitsFor == Wait.NOTHING;
    }
}
