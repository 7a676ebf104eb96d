package io.muster.it.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The links of the source tree's pages, including those of the examples. {@code ManualIT} checks the built site. */
class ManualLinksTest {
    private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");

    @Test
    void everyLinkLeadsToAFileAndAHeading() throws IOException {
        assertThat(brokenLinks(Path.of(".."))).isEmpty();
    }

    @Test
    void findsAMissingPageAndAMovedSection(@TempDir Path root) throws IOException {
        Files.writeString(root.resolve("b.md"), "# The `lead` call\n```sh\n# moved\n```\n");
        Files.writeString(
                root.resolve("a.md"),
                "# Here\n[1](b.md#the-lead-call) [2](#here) [3](b.md#moved) [4](#gone) [5](c.md)\n");

        assertThat(brokenLinks(root)).containsExactly("a.md: b.md#moved", "a.md: #gone", "a.md: c.md");
    }

    private static List<String> brokenLinks(Path root) throws IOException {
        ManualPages manual = new ManualPages(root);
        List<String> broken = new ArrayList<>();
        for (Path file : manual.files(".*\\.md")) {
            Path page = root.relativize(file);
            LINK.matcher(ManualPages.prose(file))
                    .results()
                    .map(link -> link.group(1))
                    .filter(link -> !manual.exists(
                            link.startsWith("#")
                                    ? page + link
                                    : page.resolveSibling(link).toString()))
                    .forEach(link -> broken.add(page + ": " + link));
        }
        return broken;
    }
}
