package io.muster.it.matrix;

/** What an application experiences in an event: a number of harms, or a time in milliseconds. */
public enum Measure {
    /** The event failed, or the application was not served in time. After a join, that includes an even share. */
    INCOMPLETE(false),
    /** Requests that found no owner within their timeout. */
    FAILED_REQUESTS(false),
    /** Admitted actions that met a resource which {@code release} had taken away. */
    RELEASED_UNDER_ACTIONS(false),
    /** Admitted actions that did not reach their end. */
    INTERRUPTED_ACTIONS(false),
    /** Actions that still ran when the next owner began. */
    OVERLAPS(false),
    REPEATED_WORK(false),
    LOST_WRITES(false),
    DURATION(true),
    /** The probe rejected a process that had not passed it yet. */
    PROBE_AT_START(true),
    /** The probe rejected a process that had passed it. */
    PROBE(true),
    /** {@code can-stop} objected to a running broker, or did not answer. */
    CAN_STOP(true);

    private final boolean isTime;

    Measure(boolean isTime) {
        this.isTime = isTime;
    }

    public boolean isTime() {
        return isTime;
    }
}
