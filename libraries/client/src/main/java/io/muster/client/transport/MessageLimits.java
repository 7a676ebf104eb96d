package io.muster.client.transport;

/** Limits that both sides of a call share. */
public final class MessageLimits {
    /** Largest message a node accepts; a larger one is refused with RESOURCE_EXHAUSTED before it is read. */
    public static final int REQUEST_BYTES_MAX = 8 * 1024 * 1024;

    private MessageLimits() {}
}
