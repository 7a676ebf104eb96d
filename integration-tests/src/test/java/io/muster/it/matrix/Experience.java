package io.muster.it.matrix;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The result of one run of an {@link Experiment}. A row that did not run has no readings. */
public record Experience(List<Reading> readings) {
    /** The row for the event as a whole. */
    public static final String ALL = "all";

    /** @param example one line about the first harm; may be empty */
    public record Reading(String row, Measure measure, long value, String example) {}

    public Optional<Reading> find(String row, Measure measure) {
        return readings.stream()
                .filter(reading -> reading.row().equals(row) && reading.measure() == measure)
                .findAny();
    }

    public void write(Path file) throws IOException {
        List<String> lines = readings.stream()
                .map(each -> each.row() + "\t" + each.measure() + "\t" + each.value() + "\t" + each.example())
                .toList();
        Files.write(file, lines);
    }

    public static Experience read(Path file) throws IOException {
        return new Experience(Files.readAllLines(file).stream()
                .map(line -> line.split("\t", 4))
                .map(fields -> new Reading(fields[0], Measure.valueOf(fields[1]), Long.parseLong(fields[2]), fields[3]))
                .toList());
    }
}
