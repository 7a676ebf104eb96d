package io.muster.metadata.storage;

import java.util.UUID;

/**
 * The identity of a storage directory. Written by an explicit format; with {@code node.id=auto}, completed at the first start.
 *
 * @param clusterId UUID of the cluster
 * @param nodeId id of the node
 * @param directoryId random UUID of this directory; formatting it again creates a new one
 * @param createdMs when it was formatted, milliseconds since 1970
 */
public record StorageIdentity(String clusterId, int nodeId, String directoryId, long createdMs) {
    /** A new random id for a cluster or a directory. */
    public static String randomUuid() {
        return UUID.randomUUID().toString();
    }
}
