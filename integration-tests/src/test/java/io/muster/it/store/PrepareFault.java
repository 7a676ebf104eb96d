package io.muster.it.store;

/** How {@code prepare} misbehaves on a broker. */
public enum PrepareFault {
    /** It works. */
    NONE,
    /** It throws an exception, as if the disk were not mounted. */
    FAILS,
    /** It returns seconds after it has copied. */
    SLOW,
    /** It copies, and does not return while the fault lasts. */
    HANGS
}
