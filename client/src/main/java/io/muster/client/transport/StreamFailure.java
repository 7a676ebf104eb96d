package io.muster.client.transport;

import io.grpc.Status;
import io.muster.text.OneLine;
import java.util.Locale;

/** Describes why a stream ended. Stateless. */
public final class StreamFailure {
    private StreamFailure() {}

    /** "{@code endpoint}: unavailable, connection refused". */
    public static String describe(String endpoint, Throwable failure) {
        Status status = Status.fromThrowable(failure);
        String what = status.getDescription();
        Throwable root = status.getCause();
        while (root != null && root.getCause() != null) {
            root = root.getCause();
        }
        StringBuilder sentence = new StringBuilder(endpoint)
                .append(": ")
                .append(status.getCode().name().toLowerCase(Locale.ROOT).replace('_', ' '));
        if (what != null && !what.isEmpty()) {
            sentence.append(", ").append(what);
        }
        if (root != null && root.getMessage() != null) {
            sentence.append(" (").append(root.getMessage()).append(')');
        }
        return OneLine.of(sentence.toString());
    }
}
