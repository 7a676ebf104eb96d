package io.muster.controller.rpc.session;

import io.grpc.Context;
import io.muster.controller.liveness.SessionEnd;

/** What the server knows of the connection under a session's stream: who ended it. Thread-safe. */
@FunctionalInterface
public interface SessionStream {
    /** Set by the server for every session; a server that sets none knows nothing, and then nothing proves a death. */
    Context.Key<SessionStream> CURRENT =
            Context.keyWithDefault("muster-session-stream", (SessionStream) () -> SessionEnd.UNKNOWN);

    /** How the stream ended; asked once it has. */
    SessionEnd end();
}
