package io.muster.controller.session;

import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import java.util.function.Consumer;

/** Opens session streams from a follower to the controller. Thread-safe; must not block. */
@FunctionalInterface
public interface RelayTransport {
    /** @param onEnd gets the reason when the stream fails or the controller closes it, possibly before this method returns */
    Upstream open(String endpoint, Consumer<SessionDown> onMessage, Consumer<String> onEnd);

    /** One stream to the controller. */
    interface Upstream {
        /** May be called while the stream is connecting. Ignored after {@link #close}. */
        void send(SessionUp message);

        /** Runs {@code action} once, as soon as the send buffer has room. */
        void whenWritable(Runnable action);

        /** Closes the stream after the messages sent so far. Idempotent. */
        void close();
    }
}
