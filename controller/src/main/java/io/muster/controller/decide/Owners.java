package io.muster.controller.decide;

import io.muster.metadata.image.PartitionState;

/**
 * The controller's requests to the owners of partitions. A decision reads their answers here, and leaves what it had to postpone. Neither
 * {@link #ask} nor {@link #awaitRoom} affects the decision that calls it.
 */
public interface Owners {
    /** For forecasts: no owner is asked. */
    Owners NONE = new Owners() {};

    /** Whether an optional move may revoke a leadership. */
    enum Consent {
        /** An operator has ordered the move, or this is a forecast. */
        NOT_NEEDED,
        NOT_ASKED,
        /** The owner was asked, and has not agreed yet. */
        PENDING,
        /** The release would wait for guarded actions that keep ending within the action limit. */
        OFFERED,
        /** The owner is quiet, or between two jobs. */
        GIVEN,
        /** The owner has agreed, but may have resumed its work since. */
        EXPIRED
    }

    default Consent consent(PartitionState state) {
        return Consent.NOT_NEEDED;
    }

    /** Asks the leader to agree to a hand-over to {@code target}. */
    default void ask(PartitionState state, int target) {}

    /** The recent requests for hand-overs to this broker. Each reserves room on it. */
    default int requestsFor(int target) {
        return 0;
    }

    /** The recent requests for partitions that are not moving. */
    default int requestsWithoutMove() {
        return 0;
    }

    /** A hand-over from this broker waits for room on its target. */
    default void awaitRoom(int owner) {}

    /** Balance waits for the budget that hand-overs hold. */
    default void awaitBudget() {
        awaitRoom(PartitionState.NONE);
    }
}
