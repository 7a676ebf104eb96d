package io.muster.it.history;

/** The outcome of a change, as the client knows it. */
public enum Outcome {
    /** Acknowledged. */
    OK,
    /** Definitely refused; it must not be in the log. */
    REFUSED,
    /** Unknown; it may have been applied. */
    UNKNOWN
}
