package io.muster.it.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A disk whose fsyncs take as long as one wishes, for one node: a library that is preloaded into its process. */
public final class SlowDisk {
    private static final long HUNG_MS = 3_600_000;

    private final Path library;
    private final Path control;
    private final Path storage;

    private SlowDisk(Path library, Path control, Path storage) {
        this.library = library;
        this.control = control;
        this.storage = storage;
    }

    /**
     * Prepares one; skips the test without Linux or gcc.
     *
     * @param work where files of its own may be made
     * @param storage the storage directory whose files are concerned
     */
    public static SlowDisk prepare(Path work, Path storage) {
        return new SlowDisk(
                Preload.build(work, "slowdisk"), storage.resolveSibling(storage.getFileName() + ".slow"), storage);
    }

    /** What the node's process needs in its environment. */
    public Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "SLOW_DISK_PATH", storage.toString(),
                "SLOW_DISK_CONTROL", control.toString());
    }

    /** Each fsync takes this long from now on. */
    public void slow(long ms) {
        try {
            Files.writeString(control, Long.toString(ms));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** No fsync ends, until it is mended. */
    public void hang() {
        slow(HUNG_MS);
    }

    public void mend() {
        slow(0);
    }
}
