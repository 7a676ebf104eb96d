package io.muster.agent.core.replica;

/** How far the application is with this broker's replica of one partition. */
public enum ReplicaPhase {
    /** The application has nothing of it. */
    EMPTY,
    /** {@code prepare} is running on an empty replica. */
    CREATING,
    /** The application has something to drop, but must prepare the replica before it can lead. */
    STORED,
    /** {@code prepare} is running on a stored replica. */
    PREPARING,
    /** Prepared; does not lead. */
    STANDBY,
    /** {@code lead} is running. */
    STARTING,
    /** {@code lead} has returned; {@code release} was not called yet. */
    LEADING,
    /** {@code release} is running. */
    RELEASING,
    /** {@code drop} is running. */
    DROPPING;

    /** The transition table. */
    boolean mayBecome(ReplicaPhase next) {
        return switch (this) {
            case EMPTY -> next == CREATING || next == STORED || next == STANDBY || next == DROPPING;
            case CREATING -> next == STANDBY || next == STORED || next == EMPTY;
            case STORED -> next == PREPARING || next == DROPPING || next == EMPTY;
            case PREPARING -> next == STANDBY || next == STORED;
            case STANDBY ->
                next == STARTING || next == PREPARING || next == STORED || next == DROPPING || next == EMPTY;
            case STARTING -> next == LEADING || next == STANDBY;
            case LEADING -> next == RELEASING;
            case RELEASING -> next == STANDBY;
            case DROPPING -> next == EMPTY || next == STORED;
        };
    }

    /** The last {@code prepare} has succeeded. */
    public boolean isPrepared() {
        return switch (this) {
            case STANDBY, STARTING, LEADING, RELEASING -> true;
            case EMPTY, CREATING, STORED, PREPARING, DROPPING -> false;
        };
    }

    boolean hasData() {
        return isPrepared() || this == STORED || this == PREPARING;
    }
}
