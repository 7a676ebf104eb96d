package io.muster.config;

import io.muster.text.OneLine;
import java.io.File;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * Free text of the config. A {@code .properties} file, unlike a shell or YAML, takes every character for a part of the value:
 * what was surely meant otherwise is refused with what was read. Stateless.
 */
final class PlainValue {
    private static final Pattern COMMENT = Pattern.compile("\\s#");
    private static final Pattern SECOND_PATH = Pattern.compile(",\\s*[/~.]");
    private static final Pattern DRIVE = Pattern.compile("[A-Za-z]:.*");
    private static final Pattern SCHEME = Pattern.compile("[a-z]{2,}:.*");
    private static final Pattern VARIABLE = Pattern.compile(".*(\\$[A-Za-z_]|%[A-Za-z_]+%).*");

    private PlainValue() {}

    static String text(String text) {
        OptionalInt control = OneLine.firstControl(text);
        if (control.isPresent()) {
            throw refuse(
                    text,
                    "it contains the control character " + OneLine.escape(control.getAsInt()),
                    "a backslash starts an escape sequence; write / or \\\\ for a backslash");
        }
        if (isQuoted(text)) {
            throw refuse(text, "the quotes are part of the value", "remove the quotes; spaces need no quoting");
        }
        if (COMMENT.matcher(text).find()) {
            throw refuse(text, "a trailing comment is part of the value", "put the comment on its own line");
        }
        return text;
    }

    private static boolean isQuoted(String text) {
        return text.startsWith("\"") || text.endsWith("\"") || text.startsWith("'") || text.endsWith("'");
    }

    static Path path(String text) {
        text(text);
        if (text.startsWith("~")) {
            throw refuse(text, "~ is not expanded", "write the full path, or ${HOME}/...");
        }
        if (VARIABLE.matcher(text).matches()) {
            throw refuse(text, "this variable syntax is not expanded", "write ${NAME}");
        }
        if (SECOND_PATH.matcher(text).find()) {
            throw refuse(text, "it is one path, not a list", "write one path");
        }
        if (SCHEME.matcher(text).matches()
                || (File.separatorChar == '/' && DRIVE.matcher(text).matches())) {
            throw refuse(text, "it is not a valid path on this system", "write a path, as in /var/lib/muster");
        }
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a valid path: " + e.getReason() + locale(text), e);
        }
    }

    /** A path that is right in a locale that cannot write it. */
    private static String locale(String text) {
        String encoding = System.getProperty("sun.jnu.encoding", "");
        boolean ascii = StandardCharsets.US_ASCII.newEncoder().canEncode(text);
        return ascii || isUtf8(encoding)
                ? ""
                : ". File names are encoded in " + encoding
                        + ", because the locale of this process (LC_ALL, LANG) is not UTF-8; set LC_ALL=C.UTF-8";
    }

    private static boolean isUtf8(String encoding) {
        try {
            return Charset.forName(encoding).equals(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static IllegalArgumentException refuse(String text, String what, String instead) {
        return new IllegalArgumentException("'" + OneLine.of(text) + "' is invalid: " + what + "; " + instead);
    }
}
