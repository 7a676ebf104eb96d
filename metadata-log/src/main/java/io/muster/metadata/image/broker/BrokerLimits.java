package io.muster.metadata.image.broker;

/**
 * Limits for the data in a registration. Checked when a broker reads its config, and by the controller that registers
 * it.
 */
public final class BrokerLimits {
    /** Largest capacity: ten thousand shares. */
    public static final int CAPACITY_MAX = 1_000_000;
    /** Most bytes of a registration with its tags and endpoints. */
    public static final int REGISTRATION_BYTES_MAX = 16_384;

    /** Most characters of the version of an application. */
    public static final int VERSION_CHARS_MAX = 249;

    private BrokerLimits() {}
}
