package io.muster.controller.placement;

/** The replica of the partition at {@code slot} on a broker. */
public record ReplicaId(int slot, int broker) {}
