package io.muster.metadata.image.resource;

/** The warning for a resource that gets more partitions. Stateless. */
public final class KeyMoves {
    private KeyMoves() {}

    public static String warning(String resource) {
        return "Adding partitions to " + resource
                + " maps existing keys to other partitions (Routes.partitionOf). Muster"
                + " does not move their data or preserve their order.";
    }
}
