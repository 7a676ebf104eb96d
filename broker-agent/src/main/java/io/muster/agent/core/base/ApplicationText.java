package io.muster.agent.core.base;

import io.muster.text.OneLine;
import io.muster.text.Secrets;
import org.jspecify.annotations.Nullable;

/**
 * Turns text of the application into one line that is safe in logs, heartbeats and the metadata log: without line breaks,
 * other control characters, unpaired surrogates and {@linkplain Secrets secrets}. Stateless.
 */
public final class ApplicationText {
    /** Longer text is cut; characters. */
    public static final int MAX_CHARS = 300;

    /** The limit in the broker's own log. */
    private static final int LOGGED_CHARS = 8_000;

    /** Secrets are searched before the text is cut, because half a URL is not recognized. */
    private static final int SEARCHED_CHARS = 10_000;

    private ApplicationText() {}

    /** For the controller: one line of at most {@link #MAX_CHARS}, which refers to the {@link #logged} text if it is cut. Empty for null. */
    public static String line(@Nullable String text) {
        return OneLine.abbreviateEnd(logged(text), MAX_CHARS, OneLine.MORE_IN_LOG);
    }

    /** For the broker's log, which has room for a long line. Empty for null. */
    public static String logged(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return "";
        }
        String redacted = Secrets.redact(text.substring(0, Math.min(text.length(), SEARCHED_CHARS)));
        return OneLine.abbreviateEnd(plainLine(redacted), LOGGED_CHARS, "…");
    }

    private static String plainLine(String text) {
        StringBuilder line = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            i += Character.charCount(c);
            boolean plain = !Character.isISOControl(c)
                    && Character.getType(c) != Character.SURROGATE
                    && Character.getType(c) != Character.LINE_SEPARATOR
                    && Character.getType(c) != Character.PARAGRAPH_SEPARATOR
                    && Character.getType(c) != Character.FORMAT;
            line.appendCodePoint(plain ? c : ' ');
        }
        return line.toString();
    }
}
