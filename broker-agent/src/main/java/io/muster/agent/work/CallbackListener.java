package io.muster.agent.work;

import io.muster.agent.core.port.CallbackKind;

/** Receives the durations of calls into the application, on callback threads. Must return at once and not throw. */
public interface CallbackListener {
    /** Listens to nothing. */
    CallbackListener NONE = (kind, waitedNs, ranNs, failed) -> {};

    /** A call has returned. {@code waitedNs}: from request to start; {@code ranNs}: from start to return. */
    void returned(CallbackKind kind, long waitedNs, long ranNs, boolean failed);
}
