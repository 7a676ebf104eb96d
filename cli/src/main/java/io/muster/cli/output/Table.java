package io.muster.cli.output;

import io.muster.text.OneLine;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * A plain-text table: a heading, then one line for each row, with two spaces between columns and no borders,
 * so that it is easy to read and to process with {@code cut} or {@code awk}. Not thread-safe.
 *
 * @param <T> what a row shows
 */
public final class Table<T> {
    private final List<Column<T>> columns = new ArrayList<>();
    private boolean begun;
    private final List<Column<T>> wide = new ArrayList<>();
    private Function<T, Object> name = row -> columns.get(0).value.apply(row);

    private static final class Column<T> {
        final String heading;
        final boolean right;
        final Function<T, Object> value;
        int width;

        Column(String heading, boolean right, Function<T, Object> value) {
            this.heading = heading;
            this.right = right;
            this.value = value;
        }
    }

    /** A text column, aligned left. */
    public Table<T> text(String heading, Function<T, Object> value) {
        columns.add(new Column<>(heading, false, value));
        return this;
    }

    /** A text column that only {@code -o wide} shows. */
    public Table<T> wide(String heading, Function<T, Object> value) {
        text(heading, value);
        wide.add(columns.getLast());
        return this;
    }

    /** What {@code -o name} prints for a row, if that is not its first column. */
    public Table<T> named(Function<T, Object> value) {
        name = value;
        return this;
    }

    /** A number column, aligned right. */
    public Table<T> number(String heading, Function<T, Object> value) {
        columns.add(new Column<>(heading, true, value));
        return this;
    }

    /**
     * Prints rows, the first time below the heading. Call it again for further rows of a table that arrives in pieces: a
     * column keeps its width, and widens where a longer value comes.
     */
    public void print(PrintWriter out, Collection<T> rows) {
        Screen screen = Screen.of(out);
        if (screen.style() == OutputFormat.name) {
            rows.forEach(row -> screen.name(OneLine.of(name.apply(row).toString())));
            return;
        }
        if (screen.style() != OutputFormat.wide) {
            columns.removeAll(wide);
        }
        List<String[]> lines = new ArrayList<>(rows.size() + 1);
        if (!begun) {
            lines.add(columns.stream().map(column -> column.heading).toArray(String[]::new));
            begun = true;
        }
        for (T row : rows) {
            lines.add(cells(row));
        }
        for (String[] line : lines) {
            for (int i = 0; i < line.length; i++) {
                columns.get(i).width = Math.max(columns.get(i).width, line[i].length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (String[] line : lines) {
            append(line, screen, text);
        }
        out.print(text);
    }

    private String[] cells(T row) {
        String[] cells = new String[columns.size()];
        for (int i = 0; i < cells.length; i++) {
            String text = OneLine.of(columns.get(i).value.apply(row).toString());
            cells[i] = text.isEmpty() ? "-" : text;
        }
        return cells;
    }

    private void append(String[] line, Screen screen, StringBuilder text) {
        int padding = 0;
        for (int i = 0; i < line.length; i++) {
            Column<T> column = columns.get(i);
            int room = column.width - line[i].length();
            text.append(" ".repeat(padding + (column.right ? room : 0))).append(screen.paint(line[i]));
            padding = 2 + (column.right ? 0 : room); // none after the last cell
        }
        text.append(System.lineSeparator());
    }
}
