package io.muster.testkit.invariant;

/** Thrown when an invariant is violated. */
public final class InvariantBroken extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int number;
    private final FailureClass failureClass;

    public InvariantBroken(int number, String what) {
        this(number, FailureClass.ofInvariant(number), what);
    }

    InvariantBroken(int number, FailureClass failureClass, String what) {
        super("invariant " + number + ": " + what);
        this.number = number;
        this.failureClass = failureClass;
    }

    FailureClass failureClass() {
        return failureClass;
    }

    /** The number of the invariant in docs/architecture.md. */
    public int number() {
        return number;
    }
}
