package io.muster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Each fenced block of the introductory pages has a test. The opening fence gives the block a unique name after its language, and a test
 * claims the block by looking that fence up in the page.
 */
class DocBlocksTest {
    private static final Path ROOT = Path.of("..");
    private static final List<String> TEST_MODULES =
            List.of("voter", "integrations/spring-boot-starter", "integration-tests");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^[ >]*((`{3,}|~{3,})[^\n]*)\n.*?(^[ >]*\\2|\\z)");

    /** The text of the pages whose blocks need a test. */
    static String pages() throws IOException {
        StringBuilder pages = new StringBuilder(
                Files.readString(ROOT.resolve("README.md")) + Files.readString(ROOT.resolve("docs/embedding.md")));
        try (Stream<Path> guides = Files.list(ROOT.resolve("docs/guides"))) {
            for (Path guide : guides.toList()) {
                pages.append(Files.readString(guide));
            }
        }
        return pages.toString();
    }

    @Test
    void aTestClaimsEachBlock() throws IOException {
        StringBuilder tests = new StringBuilder();
        for (String module : TEST_MODULES) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (!file.endsWith("DocBlocksTest.java")) {
                        tests.append(Files.readString(file));
                    }
                }
            }
        }
        assertThat(unclaimed(pages(), tests.toString()))
                .as(
                        "Blocks of README.md, docs/embedding.md or a guide without a test. Give each a unique name after its language,"
                                + " and run it as ReadmeExampleTest does")
                .isEmpty();
    }

    @Test
    void findsUnnamedUnknownAndRepeatedBlocks() {
        String tests = "block(\"```sh known\\n\"); block(\"```sh\\n\");";
        String known = "```sh known\nls\n```\n";
        assertThat(unclaimed(known, tests)).isEmpty();
        assertThat(unclaimed(known + "```sh\nls\n```\n  ~~~\n  ls\n  ~~~\n```sh know\nls\n```\n" + known, tests))
                .containsExactly("```sh", "~~~", "```sh know", "```sh known");
    }

    private static List<String> unclaimed(String markdown, String tests) {
        List<String> unclaimed = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        Matcher block = BLOCK.matcher(markdown);
        while (block.find()) {
            String fence = block.group(1);
            if (!fence.matches("```\\w+ [\\w-]+") || !seen.add(fence) || !tests.contains(fence + "\\n")) {
                unclaimed.add(fence);
            }
        }
        return unclaimed;
    }
}
