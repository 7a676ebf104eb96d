package demo;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The lines that {@link SumJob} has committed, in the order of their numbers. */
record Output(List<String> lines) {
    /** Files in progress have other names. */
    static Output read(Path directory) throws IOException {
        List<String> lines = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "part-*")) {
            for (Path file : files) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        lines.sort(Comparator.comparingLong(line -> Long.parseLong(line.split(" ", 2)[0])));
        return new Output(lines);
    }

    /** The first gap, repetition or wrong sum. */
    Optional<String> problem() {
        if (lines.isEmpty()) {
            return Optional.of("The output is empty.");
        }
        for (int n = 0; n < lines.size(); n++) {
            String expected = n + " " + (long) n * (n + 1) / 2;
            if (!lines.get(n).equals(expected)) {
                return Optional.of("The output has '" + lines.get(n) + "' in place of '" + expected + "'.");
            }
        }
        return Optional.empty();
    }
}
