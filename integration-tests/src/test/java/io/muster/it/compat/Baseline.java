package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A committed file with one line for each thing that users rely on. Regeneration only adds lines.
 *
 * <p>A line "X requires Y" is an obligation of the user, such as a mandatory flag, and has the opposite rule: it
 * may lapse, but a released X gets no new one.
 */
record Baseline(Path file, boolean rewrite) {
    static final Path HOME = Path.of("compatibility");
    static final String REQUIRES = " requires ";

    static Baseline named(String name) {
        return new Baseline(HOME.resolve("baseline/" + name + ".txt"), Boolean.getBoolean("rewrite"));
    }

    /** Fails on an incompatible change, and on an addition unless this run records it. */
    void check(Set<String> current) throws IOException {
        assertThat(file)
                .as("A baseline is never regenerated; restore it from version control")
                .exists();
        Set<String> lines = read(file);
        failOn(
                breaks(lines, current),
                "Incompatible with " + file
                        + ". Restore the released form, or remove its line and give the upgrade step in the changelog");
        if (rewrite && lines.addAll(current)) {
            Files.write(file, lines);
        }
        failOn(
                current.stream().filter(line -> !lines.contains(line)).toList(),
                "Not yet in " + file + ". Run this test with -Drewrite=true and commit the file");
    }

    static Set<String> read(Path file) throws IOException {
        return new TreeSet<>(Files.readAllLines(file));
    }

    static List<String> breaks(Set<String> released, Set<String> current) {
        Stream<String> lost = released.stream()
                .filter(line -> !line.contains(REQUIRES) && !current.contains(line))
                .map(line -> "lost: " + line);
        Stream<String> imposed = current.stream()
                .filter(line -> line.contains(REQUIRES) && !released.contains(line))
                .filter(line -> released.contains(line.substring(0, line.indexOf(REQUIRES))))
                .map(line -> "new obligation: " + line);
        return Stream.concat(lost, imposed).toList();
    }

    static void failOn(List<String> findings, String advice) {
        if (!findings.isEmpty()) {
            throw new AssertionError(advice + " (docs/compatibility-guards.md):\n  " + String.join("\n  ", findings));
        }
    }
}
