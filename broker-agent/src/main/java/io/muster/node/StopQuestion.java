package io.muster.node;

import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Asks the controller whether this node can be stopped now without harm. Thread-safe. */
final class StopQuestion implements AutoCloseable {
    /** Less than whoever asks over HTTP waits, so that it reads why there is no answer. */
    private static final Duration PATIENCE = Duration.ofMillis(900);

    private final int nodeId;
    private final NodeSecurity security;
    private @Nullable MusterAdmin admin;
    private boolean closed;

    StopQuestion(int nodeId, NodeSecurity security) {
        this.nodeId = nodeId;
        this.security = security;
    }

    /** Made on first use, because most nodes are never asked. Null once this is closed. */
    private synchronized @Nullable MusterAdmin admin() {
        if (admin == null && !closed) {
            admin = security.admin(PATIENCE);
        }
        return closed ? null : admin;
    }

    /** What speaks against it; empty if nothing does. Blocks for a second at most. */
    Optional<String> problem() {
        MusterAdmin client = admin();
        if (client == null) {
            return Optional.of("this node is closing");
        }
        try {
            CanStopReply reply = client.canStop(CanStopRequest.newBuilder()
                            .addBrokers(nodeId)
                            .setStrict(true)
                            .build())
                    .toCompletableFuture()
                    .join();
            if (reply.getCanStop()) {
                return Optional.empty();
            }
            int more = reply.getReasonCount() - reply.getReasonsCount();
            return Optional.of(String.join("; ", reply.getReasonsList()) + (more > 0 ? "; and " + more + " more" : ""));
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return Optional.of("the controller did not respond: " + cause.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (admin != null) {
            admin.close();
        }
    }
}
