package io.muster.metadata.storage;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/** The id of a cluster: a UUID, so that two clusters never share one by accident. Stateless. */
public final class ClusterId {
    private ClusterId() {}

    /** The id of the cluster with this name; a UUID stands for itself. Directories store the result, so it must never change. */
    public static String ofName(String name) {
        return uuid(name)
                .orElseGet(() -> UUID.nameUUIDFromBytes(("muster cluster " + name).getBytes(StandardCharsets.UTF_8)))
                .toString();
    }

    /** A cluster in a message: its name in quotes, or its id if {@code name} is empty. */
    public static String describe(String name, String id) {
        return name.isEmpty() ? id : "'" + name + "'";
    }

    /**
     * Reads a cluster id.
     *
     * @throws MusterException INVALID_ARGUMENT if {@code text} is not a UUID
     */
    public static UUID parse(String text) {
        return uuid(text)
                .orElseThrow(() -> new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        "Cluster id '" + text
                                + "' is not a UUID; create one with 'muster storage random-uuid' and use the "
                                + "same for every node of the cluster."));
    }

    private static Optional<UUID> uuid(String text) {
        try {
            return Optional.of(UUID.fromString(text)).filter(id -> id.toString().equalsIgnoreCase(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
