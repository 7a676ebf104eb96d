package io.muster.client.transport;

/** Limits that both sides of a call share. */
public final class MessageLimits {
    /** Largest message a node accepts; a larger one is refused with RESOURCE_EXHAUSTED before it is read. */
    public static final int REQUEST_BYTES_MAX = 8 * 1024 * 1024;

    /** Most resources that one call may ensure. The controller decides them without a break. */
    public static final int ENSURED_RESOURCES_MAX = 250;

    private MessageLimits() {}
}
