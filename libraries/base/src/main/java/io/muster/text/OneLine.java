package io.muster.text;

import java.util.Locale;
import java.util.OptionalInt;

/**
 * Makes text safe for a single line of output: without line breaks, terminal escapes and characters that change the
 * writing direction. Text from other sources is refused or escaped here before it is logged or printed, so that nobody
 * can forge a log line. Stateless.
 */
public final class OneLine {
    /** Ends an application's error that was cut. The broker must have logged the whole error. */
    public static final String MORE_IN_LOG = "… (more in the broker's log)";

    private OneLine() {}

    /** The first character of {@code text} that is not allowed in a line; empty if there is none. */
    public static OptionalInt firstControl(String text) {
        return text.codePoints().filter(OneLine::isControl).findFirst();
    }

    /** True if {@code text} can be printed on one line unchanged. */
    public static boolean is(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~') { // rare, and not for this loop to judge
                return firstControl(text).isEmpty();
            }
        }
        return true;
    }

    /** {@code text} with each such character escaped: a line break becomes {@code \n}, ESC becomes {@code \u001b}. */
    public static String of(String text) {
        if (is(text)) {
            return text;
        }
        StringBuilder line = new StringBuilder(text.length() + 16);
        text.codePoints().forEach(c -> {
            if (isControl(c)) {
                line.append(escape(c));
            } else {
                line.appendCodePoint(c);
            }
        });
        return line.toString();
    }

    /** Like {@link #of}, but cut to {@code maxChars}. */
    public static String of(String text, int maxChars) {
        String line = of(text.length() > maxChars ? text.substring(0, maxChars) : text);
        return line.length() > maxChars ? line.substring(0, maxChars) : line;
    }

    /**
     * The escape of a character, for messages that must not contain the character itself: {@code \n}, {@code \u001b}.
     */
    public static String escape(int c) {
        return switch (c) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> String.format(Locale.ROOT, "\\u%04x", c);
        };
    }

    private static boolean isControl(int c) {
        int type = Character.getType(c);
        return type == Character.CONTROL
                || type == Character.LINE_SEPARATOR
                || type == Character.PARAGRAPH_SEPARATOR
                || (c >= 0x202A && c <= 0x202E)
                || (c >= 0x2066 && c <= 0x2069);
    }

    /** {@code text} with its middle replaced by "..." if it is longer than {@code maxChars}. The end of an error says what to do. */
    public static String abbreviate(String text, int maxChars) {
        if (text.length() <= maxChars) {
            return text;
        }
        int head = (maxChars - 3) / 2;
        int tail = text.length() - head;
        return start(text, head) + "..."
                + text.substring(Character.isLowSurrogate(text.charAt(tail)) ? tail + 1 : tail);
    }

    /** {@code text} with its end replaced by {@code mark} if it is longer than {@code maxChars}. */
    public static String abbreviateEnd(String text, int maxChars, String mark) {
        return text.length() <= maxChars ? text : start(text, maxChars - mark.length()) + mark;
    }

    /** Splits no surrogate pair. */
    private static String start(String text, int maxChars) {
        return text.substring(0, Character.isLowSurrogate(text.charAt(maxChars)) ? maxChars - 1 : maxChars);
    }
}
