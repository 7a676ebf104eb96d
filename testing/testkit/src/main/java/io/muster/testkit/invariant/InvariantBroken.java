package io.muster.testkit.invariant;

/** Thrown when an invariant is violated. */
public final class InvariantBroken extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int number;

    public InvariantBroken(int number, String what) {
        super("invariant " + number + ": " + what);
        this.number = number;
    }

    /** The number of the invariant in docs/architecture.md. */
    public int number() {
        return number;
    }
}
