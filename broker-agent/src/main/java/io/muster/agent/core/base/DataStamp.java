package io.muster.agent.core.base;

import java.util.OptionalLong;

/**
 * A number in the data directory that rises while a registered process runs on it, so that a copy has a lower one than the directory that
 * went on. It does not rise before the registration, where the controller compares it: a process that is refused must not hide a restore.
 * Thread-safe.
 */
public interface DataStamp {
    /** Without a data directory. */
    DataStamp NONE = OptionalLong::empty;

    /** The stamp that is on disk; 0 if the directory has none yet, and empty without a directory. Reads the disk only before the registration. */
    OptionalLong value();

    /** The controller has accepted this process, so the stamp may rise. Never blocks. */
    default void registered() {}

    /** Raises the stamp now, if it may rise. Waits briefly for the disk. */
    default void raise() {}
}
