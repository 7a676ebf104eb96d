package io.muster.text;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Redacts passwords and similar values. It recognizes them by their key or their place in a URL, never by the value. Stateless. */
public final class Secrets {
    /** Stands in place of a value that is not shown. */
    public static final String REDACTED = "REDACTED";

    private static final String WORD =
            "(?:passw(?:or)?d?|passphrase|pwd|secret|token|credential|authorization|(?:api|access|private|secret).?key)";
    private static final Pattern KEY = Pattern.compile("(?i)" + WORD);

    /** Before a colon the key must end with the word, or "BadCredentialsException: the user is locked" would match. */
    private static final Pattern VALUE = Pattern.compile("(?i)(" + WORD
            + "(?:[\\w.-]{0,40} ?= ?|s?(?:\\\\?[\"'] ?)?: ?)|\\bbearer |--(?:password|secret|token) )"
            + "(?:bearer |basic )?(?:" + REDACTED
            + "|\"(?:[^\"\\\\]++|\\\\.)*+\"?|\\\\\"[^\"]*\"?|'[^']*'?|\\{[^}]*}?|[^\\s&;]+)");

    /** The end of a JSON string stays. */
    private static final Pattern REST_OF_LINE = Pattern.compile("(?im)(\\bbearer |--(?:password|secret|token) |" + WORD
            + "[\\w.-]{0,40} ?(?:=|\\\\u003d|: )).*?(?=\",?$|$)");

    /** A password may contain a slash, unless it reads like a port and a path. */
    private static final Pattern USER_OF_URL =
            Pattern.compile("(://)(?:[^\\s/\":]{0,256}+:(?!\\d+/)[^\\s\"]{1,256}|[^\\s/\"]+)(?=@)");

    private static final Pattern USER_OF_ORACLE_URL = Pattern.compile("(jdbc:oracle:\\w+:)[^\\s@]{1,256}+(?=@)");

    private Secrets() {}

    /** Replaces each secret, and keeps the text around it. An unquoted value ends at a space, an ampersand or a semicolon. */
    public static String redact(String text) {
        return replace(VALUE, withoutUsers(text));
    }

    /** Replaces the whole value of each secret key, and the secrets inside the other values. The result is sorted by key. */
    public static Map<String, String> redact(Map<String, String> properties) {
        Map<String, String> redacted = new TreeMap<>();
        properties.forEach((key, value) -> redacted.put(key, KEY.matcher(key).find() ? REDACTED : ofValue(value)));
        return redacted;
    }

    /** The end of a secret that may be wrapped, aligned or nested is unknown, so such a value loses everything after the first key. */
    private static String ofValue(String value) {
        String redacted = redact(value);
        Matcher key = KEY.matcher(redacted);
        return !OneLine.is(value) && key.find() ? redacted.substring(0, key.end()) + " " + REDACTED : redacted;
    }

    /** Replaces everything from a secret to the end of its line, however it is quoted. For files that are given to others. */
    public static String redactLines(String text) {
        return replace(REST_OF_LINE, withoutUsers(text));
    }

    private static String withoutUsers(String text) {
        return replace(USER_OF_ORACLE_URL, replace(USER_OF_URL, text));
    }

    private static String replace(Pattern pattern, String text) {
        return pattern.matcher(text).replaceAll("$1" + REDACTED);
    }
}
