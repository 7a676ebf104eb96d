package io.muster.agent.core.replica;

import io.muster.agent.core.port.CallbackKind;
import org.jspecify.annotations.Nullable;

/**
 * A {@code drop} or {@code propertiesChanged} that has thrown. Unlike the failures in {@link Attempts}, it says nothing of the broker's ability
 * to serve the partition, so nobody is told.
 *
 * @param failures in a row
 */
public record FailedCall(CallbackKind kind, int failures, long retryAtNs) {
    static FailedCall after(@Nullable FailedCall last, CallbackKind kind, long nowNs) {
        int failures = last == null || last.kind != kind ? 1 : last.failures + 1;
        return new FailedCall(kind, failures, nowNs + Attempts.BACKOFF_NS.delay(failures));
    }
}
