package io.muster.text;

import java.time.Duration;

/** Formats lengths of time. Stateless. */
public final class Lengths {
    private Lengths() {}

    /** "2 s", or "1500 ms" if it is not a whole number of seconds. */
    public static String words(Duration time) {
        return time.toMillis() % 1000 == 0 ? time.toSeconds() + " s" : time.toMillis() + " ms";
    }
}
