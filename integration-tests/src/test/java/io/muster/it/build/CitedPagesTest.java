package io.muster.it.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each page or section that a message, a Javadoc comment or a shipped file cites exists. */
class CitedPagesTest {
    private static final String SHIPPED = "(?!benchmarks/)(.*/src/(main|dist|deb)/.*|examples/.*/kubernetes/.*)"
            + "(\\.(java|js|json|properties|proto|service|xml|ya?ml)|/muster)";

    /** A path with an optional anchor, or a quoted heading in a page. */
    private static final Pattern CITATION =
            Pattern.compile("(?:['\"]([A-Z][\\w ]+)['\"] in (?:Muster's )?)?(docs/[\\w/-]+\\.md(?:#[\\w-]+)?)");

    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");

    @Test
    void everyCitedPageAndSectionExists() throws IOException {
        check(Path.of(".."));
    }

    @Test
    void findsARenamedSectionAndAMissingPage(@TempDir Path root) throws IOException {
        Path page = Files.writeString(
                Files.createDirectory(root.resolve("docs")).resolve("a.md"), "# Token row\n## Timeouts\n");
        Path source = Files.createDirectories(root.resolve("x/src/main")).resolve("A.java");
        Files.writeString(source, "\"see 'Token row' in \" + \"docs/a.md, and docs/a.md#timeouts.\"");
        check(root);

        Files.writeString(page, "# Tokens\n## Timeouts\n");
        assertThatThrownBy(() -> check(root)).hasMessageContaining("docs/a.md#token-row");

        Files.writeString(source, "see docs/b.md");
        assertThatThrownBy(() -> check(root)).hasMessageContaining("docs/b.md");
    }

    private static void check(Path root) throws IOException {
        ManualPages manual = new ManualPages(root);
        Set<String> cited = new TreeSet<>();
        for (Path file : manual.files(SHIPPED)) {
            String text = Files.readString(file);
            if (text.contains(".md")) {
                CITATION.matcher(CONCATENATION.matcher(text).replaceAll(""))
                        .results()
                        .map(match -> match.group(1) == null
                                ? match.group(2)
                                : match.group(2) + "#" + ManualPages.anchor(match.group(1)))
                        .forEach(cited::add);
            }
        }
        assertThat(cited.stream().filter(target -> !manual.exists(target)))
                .as("Pages and sections that the sources cite, and that do not exist")
                .isEmpty();
    }
}
