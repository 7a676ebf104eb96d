package io.muster.agent.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/** Nanoseconds since boot, time in suspend included, read from Linux; -1 on other systems. Thread-safe. */
final class BootTime implements LongSupplier {
    private final Path uptime;
    private volatile boolean unknown;
    /** Some containers emulate the file in whole seconds. Each of those ticks would look like a suspension. */
    private volatile boolean hasFractions;

    BootTime() {
        this(Path.of("/proc/uptime"));
    }

    BootTime(Path uptime) {
        this.uptime = uptime;
    }

    @Override
    public long getAsLong() {
        if (unknown) {
            return -1;
        }
        try {
            // "12345.67 4567.89": seconds since boot, and seconds that processors were idle.
            String text = Files.readString(uptime);
            double seconds = Double.parseDouble(text.substring(0, text.indexOf(' ')));
            if (seconds % 1 != 0) {
                hasFractions = true;
            }
            return hasFractions ? (long) (seconds * 1e9) : -1;
        } catch (NoSuchFileException | RuntimeException e) {
            unknown = true;
            return -1;
        } catch (IOException e) { // may pass, such as a lack of file descriptors
            return -1;
        }
    }
}
