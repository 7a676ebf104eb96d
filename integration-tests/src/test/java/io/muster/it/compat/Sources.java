package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds names in the source tree where the product keeps no list of them. */
final class Sources {
    static final Path ROOT = Path.of("..");

    private Sources() {}

    /** The first group of each match in a file, or in all files below a directory. */
    static Set<String> find(String path, String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.walk(ROOT.resolve(path))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                pattern.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .results()
                        .forEach(match -> found.add(match.group(1)));
            }
        }
        assertThat(found)
                .as("matches of %s in %s; if the code moved, update the path", regex, path)
                .isNotEmpty();
        return found;
    }
}
