package io.muster.text;

import java.time.Duration;
import java.util.Locale;

/** Formats lengths of time. Stateless. */
public final class Lengths {
    private Lengths() {}

    /** "2 s", "1500 ms" or "89.3 s". */
    public static String words(Duration time) {
        long ms = time.toMillis();
        if (ms % 1000 == 0) {
            return time.toSeconds() + " s";
        }
        return ms < 10_000 ? ms + " ms" : String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
    }

    /** "24h", "1m30s" or "0.25s". */
    public static String compact(Duration time) {
        return time.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }
}
