package io.muster.cli.output;

import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.Writer;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The standard output of a command: whether it is a terminal, and how tables are to look. Not thread-safe. */
public final class Screen extends PrintWriter {
    /** The system property in which the launcher says how high the terminal is; not set without one. */
    public static final String ROWS = "muster.terminal.rows";

    /** The system property that the launcher sets to true if the standard input is a terminal too. */
    public static final String KEYBOARD = "muster.terminal.keyboard";

    /** The system property that the launcher sets to the terminal's width. */
    public static final String COLUMNS = "muster.terminal.columns";

    private static final String ESCAPE = "\033[";
    private static final Map<String, String> COLOURS = Map.of(
            "UNFENCED",
            "32",
            "UP",
            "32",
            "HEALTHY",
            "32",
            "WARNING",
            "33",
            "STOPPING",
            "33",
            "NOT-READY",
            "33",
            "FENCED",
            "31",
            "FENCING",
            "31",
            "DOWN",
            "31",
            "CRITICAL",
            "31");

    private final PrintWriter names;
    private final boolean isTerminal;
    private final boolean hasColour;
    private final OutputFormat format;
    private @Nullable BufferedReader keyboard;

    private Screen(Writer to, boolean isTerminal, boolean hasColour, OutputFormat format) {
        // A script that reads names must get no sentences between them.
        super(format == OutputFormat.name ? Writer.nullWriter() : to, false);
        this.names = new PrintWriter(to, false);
        this.isTerminal = isTerminal;
        this.hasColour = hasColour;
        this.format = format;
    }

    /** A terminal has colour unless the environment says no (no-color.org). */
    public static Screen of(Writer to, boolean isTerminal, Map<String, String> environment) {
        boolean isCapable = isTerminal && !"dumb".equals(environment.get("TERM"));
        return new Screen(
                to,
                isCapable,
                isCapable && environment.getOrDefault("NO_COLOR", "").isEmpty(),
                OutputFormat.table);
    }

    /** {@code out} itself if it is a screen; otherwise a plain one. */
    public static Screen of(PrintWriter out) {
        return out instanceof Screen screen ? screen : of(out, false, Map.of());
    }

    /** One with the same abilities that writes to {@code to}. */
    public Screen onto(Writer to, OutputFormat wanted) {
        return new Screen(to, isTerminal, hasColour, wanted);
    }

    /** Lets commands ask the person who types into {@code input}. */
    public Screen withKeyboard(Reader input) {
        keyboard = new BufferedReader(input);
        return this;
    }

    /** Where answers are typed; empty if the input or the output is redirected. */
    public Optional<BufferedReader> keyboard() {
        return Optional.ofNullable(keyboard);
    }

    public boolean isTerminal() {
        return isTerminal;
    }

    public boolean hasColour() {
        return hasColour;
    }

    void name(String name) {
        names.println(name);
    }

    OutputFormat style() {
        return format;
    }

    /** The name of a state in its colour; any other text as it is. */
    public String paint(String text) {
        String colour = hasColour ? COLOURS.get(text) : null;
        return colour == null ? text : ESCAPE + colour + "m" + text + ESCAPE + "0m";
    }

    /** Shows one view of many: on a terminal in the place of the last, cut to its size; otherwise after the last. */
    public void frame(String text) {
        if (!isTerminal) {
            println(text);
            return;
        }
        // Overwrites line by line, which does not flicker, and without wrapping.
        print(ESCAPE + "H" + ESCAPE + "?7l");
        text.lines().limit(Math.max(1, Integer.getInteger(ROWS, 24) - 1)).forEach(line -> println(line + ESCAPE + "K"));
        print(ESCAPE + "J" + ESCAPE + "?7h");
    }

    /** Turns line wrapping back on, in case a frame was interrupted. */
    public void restoreWrapping() {
        if (isTerminal) {
            print(ESCAPE + "?7h");
            flush();
        }
    }
}
