package io.muster.node.config;

import io.muster.text.SavedText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** A {@code .properties} file that remembers on which line each key stands, and tells every flaw it has. */
final class PropertiesFile {
    /** A config file is a few kilobytes; something this long is another file. */
    static final int BYTES_MAX = SavedText.BYTES_MAX;
    /** What may stand behind a backslash; behind the last one on a line, the next line. */
    private static final String ESCAPED = "tnrfu\\ :=#!\n";

    /**
     * @param value the text, unescaped and stripped
     * @param line the line it begins on, from 1
     */
    record Line(String value, int line) {}

    private final String name;
    private final ConfigProblems problems;
    private final Map<String, Line> lines = new LinkedHashMap<>();

    private PropertiesFile(String name, ConfigProblems problems) {
        this.name = name;
        this.problems = problems;
    }

    /** Reads {@code file}; what cannot be read is added to {@code problems}. */
    static Map<String, Line> read(Path file, ConfigProblems problems) {
        PropertiesFile properties = new PropertiesFile(String.valueOf(file.getFileName()), problems);
        properties.load(file);
        return properties.lines;
    }

    private void load(Path file) {
        if (Files.isDirectory(file)) {
            problems.add(name, "it is a directory; specify the config file inside it");
            return;
        }
        try {
            if (Files.size(file) > BYTES_MAX) {
                problems.add(name, "it is longer than " + BYTES_MAX + " bytes; this is not a config file");
                return;
            }
            parse(SavedText.decode(Files.readAllBytes(file)).lines().toList());
        } catch (NoSuchFileException e) {
            problems.add(name, "no such file; check the path, or copy one of the examples in conf/");
        } catch (AccessDeniedException e) {
            problems.add(
                    name,
                    "permission denied for user " + System.getProperty("user.name")
                            + "; change the file's permissions or the user");
        } catch (IOException e) {
            problems.add(name, "it cannot be read: " + e.getMessage());
        }
    }

    /** Splits into logical lines, because {@link Properties} knows no line numbers, and lets it read each. */
    private void parse(List<String> natural) {
        for (int i = 0; i < natural.size(); i++) {
            int first = i;
            StringBuilder logical = new StringBuilder(natural.get(i));
            String start = natural.get(i).stripLeading();
            if (start.isEmpty() || start.startsWith("#") || start.startsWith("!")) {
                continue;
            }
            while (isContinued(natural.get(i)) && i + 1 < natural.size()) {
                logical.append('\n').append(natural.get(++i));
            }
            parseLine(logical.toString(), first + 1);
        }
    }

    private static boolean isContinued(String line) {
        int backslashes = 0;
        for (int i = line.length() - 1; i >= 0 && line.charAt(i) == '\\'; i--) {
            backslashes++;
        }
        return backslashes % 2 == 1;
    }

    /** Where a backslash stands that escapes nothing; -1 if there is none. */
    private static int lostBackslash(String logical) {
        for (int i = 0; i + 1 < logical.length(); i++) {
            if (logical.charAt(i) == '\\') {
                if (ESCAPED.indexOf(logical.charAt(i + 1)) < 0) {
                    return i;
                }
                i++;
            }
        }
        return -1;
    }

    private void parseLine(String logical, int line) {
        String where = name + ":" + line;
        if (logical.indexOf('\0') >= 0) {
            problems.add(where, "it contains a NUL character; this is not a text file");
            return;
        }
        if (logical.indexOf(SavedText.INVALID) >= 0) {
            problems.add(where, "invalid UTF-8; save the file as UTF-8");
            return;
        }
        int lost = lostBackslash(logical);
        if (lost >= 0) {
            problems.add(
                    where,
                    "the backslash before '" + logical.charAt(lost + 1) + "' would be lost, as everywhere in a"
                            + " .properties file; write / or \\\\ for a backslash");
            return;
        }
        Properties one = new Properties();
        try {
            one.load(new StringReader(logical));
        } catch (IllegalArgumentException | IOException e) {
            problems.add(
                    where, "bad escape: after \\u there must be four hexadecimal digits; write \\\\ for a backslash");
            return;
        }
        one.forEach((key, value) -> {
            Line before = lines.putIfAbsent((String) key, new Line(((String) value).strip(), line));
            if (before != null) {
                problems.add(where, key + " is set again; it is also set on line " + before.line() + ": keep one");
            }
        });
    }
}
