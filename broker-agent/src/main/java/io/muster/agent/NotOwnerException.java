package io.muster.agent;

/** A guarded action was not started, or a checkpoint was not stored, because the ownership is no longer valid. */
public final class NotOwnerException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param why the reason, such as "the lease has expired" */
    public NotOwnerException(Ownership ownership, String why) {
        super("Not the owner of " + ownership.partition() + " at epoch " + ownership.epoch() + ": " + why);
    }
}
