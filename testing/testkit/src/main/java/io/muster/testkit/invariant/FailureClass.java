package io.muster.testkit.invariant;

import io.muster.metadata.image.InvariantViolation;
import java.util.Locale;

/** How serious the failure of a simulated run is. */
public enum FailureClass {
    /** Two owners, lost data, or diverging metadata. */
    SAFETY,
    /** An unexpected exception. */
    CRASH,
    /** Work was not served within its bound. The run ends there, so the outage counts as lasting. */
    OUTAGE,
    /** Needless or slow moves, late repairs, and wrong reports. */
    OTHER;

    public boolean blocksRelease() {
        return this != OTHER;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A failed assertion of the application counts as a failure of safety. */
    public static FailureClass of(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof InvariantBroken broken) {
                return broken.failureClass();
            }
            if (cause instanceof InvariantViolation || cause instanceof AssertionError) {
                return SAFETY;
            }
        }
        return CRASH;
    }

    /** The worst that a violation can mean. A new invariant counts as one of safety until it is listed here. */
    static FailureClass ofInvariant(int number) {
        return switch (number) {
            case 7, 8, 12, 14, 19, 23 -> OUTAGE;
            case 9, 10, 13, 17, 18, 21 -> OTHER;
            default -> SAFETY;
        };
    }
}
