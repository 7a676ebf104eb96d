package io.muster.agent.core.session;

import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.AgentOutputs;
import io.muster.task.ExponentialBackoff;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Tries to connect to the controller while a follower relays the session. The relayed session continues until an attempt succeeds. Not
 * thread-safe.
 */
final class DirectProbe {
    private static final ExponentialBackoff INTERVAL_NS =
            new ExponentialBackoff(Nanos.ofMillis(2_000), Nanos.ofMillis(10_000));
    private static final long NONE = -1;

    private final AgentOutputs outputs;
    private final LongSupplier newStream;
    private final RandomGenerator random;
    private String endpoint = "";
    private long stream = NONE;
    private long nextNs = Nanos.NEVER;
    private int attempts;

    DirectProbe(AgentOutputs outputs, LongSupplier newStream, RandomGenerator random) {
        this.outputs = outputs;
        this.newStream = newStream;
        this.random = random;
    }

    void start(String controller, long nowNs) {
        endpoint = controller;
        nextNs = nowNs + INTERVAL_NS.delay(++attempts, random);
    }

    /** Replaces the last attempt, whether it has failed or is still connecting. */
    void tick(long nowNs) {
        if (nowNs >= nextNs) {
            cancelAttempt();
            start(endpoint, nowNs);
            stream = newStream.getAsLong();
            outputs.connect(stream, endpoint);
        }
    }

    /** Returns true if {@code connected} is the current attempt. The caller then owns that stream. */
    boolean claim(long connected) {
        boolean isCurrent = connected == stream;
        stream = isCurrent ? NONE : stream;
        return isCurrent;
    }

    void stop() {
        cancelAttempt();
        endpoint = "";
        nextNs = Nanos.NEVER;
    }

    /** A connection alone does not reset the backoff, because a link may pass handshakes and drop larger packets. */
    void onDirectHeartbeat() {
        attempts = 0;
    }

    /** The controller's address while the session is relayed; otherwise empty. */
    String endpoint() {
        return endpoint;
    }

    long nextNs() {
        return nextNs;
    }

    private void cancelAttempt() {
        if (stream != NONE) {
            outputs.disconnect(stream);
            stream = NONE;
        }
    }
}
