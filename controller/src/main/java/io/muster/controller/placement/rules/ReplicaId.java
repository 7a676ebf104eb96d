package io.muster.controller.placement.rules;

/** The replica of the partition at {@code slot} on a broker. */
public record ReplicaId(int slot, int broker) {}
