package log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The data disk. Writes pass through it, so that one that hangs is detected. Thread-safe. */
class Disk {
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
    private static final long FREE_BYTES_MIN = 1 << 20;

    interface Write {
        void run() throws IOException;
    }

    private final Map<Thread, Long> startedNs = new ConcurrentHashMap<>();

    void write(Write write) throws IOException {
        startedNs.put(Thread.currentThread(), System.nanoTime());
        try {
            write.run();
        } finally {
            startedNs.remove(Thread.currentThread());
        }
    }

    boolean hangs() {
        return startedNs.values().stream().anyMatch(ns -> System.nanoTime() - ns > WRITE_TIMEOUT.toNanos());
    }

    /** Keeps a replica from returning to the ready set only to fail at its next write. */
    void requireSpace(Path dir) throws IOException {
        if (Files.getFileStore(dir).getUsableSpace() < FREE_BYTES_MIN) {
            throw new IOException("the disk of " + dir + " is full");
        }
    }
}
