package io.muster.voter;

import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.DurableFiles;
import io.muster.text.SavedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A file with a node id and two numbers on each line. It keeps reports of other nodes across a restart. They report again, so a file that
 * cannot be read or written causes only a warning. Thread-safe; blocks.
 */
final class TripleFile {
    private static final SafeLogger LOG = SafeLogger.of(TripleFile.class);
    private static final Pattern LINE = Pattern.compile("(?m)^(\\d{1,10}) (\\d{1,19}) (\\d{1,19})$");

    record Line(int node, long first, long second) {}

    private final Path file;
    private String saved = "";
    private boolean hasFailed;

    TripleFile(Path file) {
        this.file = file;
    }

    /** @param remedy says in the warning what replaces a damaged file */
    synchronized void read(Consumer<Line> onLine, String remedy) {
        try {
            saved = Files.exists(file) ? SavedText.decode(SavedText.bytes(file)) : "";
            LINE.matcher(saved)
                    .results()
                    .forEach(line -> onLine.accept(new Line(
                            Integer.parseInt(line.group(1)),
                            Long.parseLong(line.group(2)),
                            Long.parseLong(line.group(3)))));
        } catch (IOException | NumberFormatException e) {
            LOG.warn("Could not read {}; {}: {}", file, remedy, e.toString());
        }
    }

    /** Writes the file if it is out of date. Of consecutive failures, only the first is logged. */
    synchronized void save(Stream<Line> lines) {
        String text = lines.map(line -> line.node() + " " + line.first() + " " + line.second() + "\n")
                .collect(Collectors.joining());
        if (text.equals(saved)) {
            return;
        }
        try {
            DurableFiles.write(file, text.getBytes(StandardCharsets.UTF_8));
            saved = text;
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.warn("Could not write {}, will retry: {}", file, e.toString());
            }
            hasFailed = true;
        }
    }
}
