package io.muster.logging;

import io.muster.text.OneLine;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** The last lines that Muster logged in this process, for the debug bundle. Thread-safe. */
public final class RecentLog {
    private static final int LINES_MAX = 500;
    private static final int LINE_CHARS_MAX = 1_000;
    private static final Deque<String> LINES = new ArrayDeque<>();

    private RecentLog() {}

    static void add(Level level, String message, @Nullable Throwable cause) {
        String line = Instant.ofEpochMilli(System.currentTimeMillis()) + " " + level + " ["
                + Thread.currentThread().getName() + "] " + message
                + (cause == null ? "" : " (" + cause.getClass().getName() + ")");
        String bounded = OneLine.of(line, LINE_CHARS_MAX);
        if (bounded.length() == LINE_CHARS_MAX) {
            bounded = bounded.substring(0, bounded.lastIndexOf(' ')); // the bundle cannot redact half a URL
        }
        synchronized (LINES) {
            LINES.add(bounded);
            if (LINES.size() > LINES_MAX) {
                LINES.remove();
            }
        }
    }

    /** Oldest first. */
    public static String text() {
        synchronized (LINES) {
            return String.join("\n", LINES) + "\n";
        }
    }
}
