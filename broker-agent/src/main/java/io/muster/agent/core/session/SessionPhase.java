package io.muster.agent.core.session;

/** The phases of the session stream. */
enum SessionPhase {
    /** There is no stream; the next attempt follows after a pause. */
    CLOSED,
    /** A stream is being opened. */
    CONNECTING,
    /** The stream is open and the registration was sent. */
    REGISTERING,
    /** Registered: this broker sends heartbeats and receives renewals. */
    OPEN
}
