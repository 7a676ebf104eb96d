package io.muster.agent.core.base;

import io.muster.text.Secrets;
import org.jspecify.annotations.Nullable;

/**
 * Turns text of the application into one short line that is safe in logs, heartbeats and the metadata log: without line breaks,
 * other control characters, unpaired surrogates and {@linkplain Secrets secrets}. Stateless.
 */
public final class ApplicationText {
    /** Longer text is cut; characters. */
    public static final int MAX_CHARS = 300;

    /** Secrets are searched before the text is cut, because half a URL is not recognized. */
    private static final int SEARCHED_CHARS = 10_000;

    private ApplicationText() {}

    /** {@code text} as one line of at most {@link #MAX_CHARS}; empty for null. */
    public static String line(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return "";
        }
        return plainLine(Secrets.redact(text.substring(0, Math.min(text.length(), SEARCHED_CHARS))));
    }

    private static String plainLine(String text) {
        StringBuilder line = new StringBuilder(Math.min(text.length(), MAX_CHARS));
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            i += Character.charCount(c);
            int length = line.length() + Character.charCount(c);
            if (length > MAX_CHARS || (length == MAX_CHARS && i < text.length())) {
                return line.append('…').toString();
            }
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
