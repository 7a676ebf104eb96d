package io.muster.metadata.image;

/**
 * A batch would break an invariant of the image. On a voter this ends the process, because the log and the code
 * disagree and continuing would spread the damage. If it happens before the append, a decision has a bug, and the batch
 * is not appended.
 */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** A malformed record counts as a violation of this invariant. */
    private static final int WELL_FORMED = 6;

    private final int invariant;

    public InvariantViolation(String message) {
        super(message);
        this.invariant = WELL_FORMED;
    }

    InvariantViolation(int invariant, String message) {
        super("invariant " + invariant + ": " + message);
        this.invariant = invariant;
    }

    /** The number of the invariant in docs/architecture.md. */
    public int invariant() {
        return invariant;
    }

    static void check(boolean holds, int invariant, String format, Object... args) {
        if (!holds) {
            throw new InvariantViolation(invariant, String.format(format, args));
        }
    }

    static void check(boolean holds, String format, Object... args) {
        if (!holds) {
            throw new InvariantViolation(String.format(format, args));
        }
    }
}
