package io.muster.it.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The BOM has no parent, so that it brings nothing but what it says; what it says is what this build was tested with. Neither have the
 * examples.
 */
class PublishedPomsTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void theBomNamesTheVersionsThatThisBuildRunsWith() throws IOException {
        String parent = Files.readString(ROOT.resolve("pom.xml"));
        String bom = Files.readString(ROOT.resolve("packaging/bom/pom.xml"));

        for (String property : List.of("grpc.version", "protobuf.version", "guava.version", "gson.version")) {
            assertThat(property(bom, property)).as(property).isEqualTo(property(parent, property));
        }
        assertThat(first(bom, "<version>(.*?)</version>")).isEqualTo(first(parent, "<version>(.*?)</version>"));
    }

    @Test
    void theBomSaysWhoseItIsAsTheParentDoes() throws IOException {
        String parent = Files.readString(ROOT.resolve("pom.xml"));
        String bom = Files.readString(ROOT.resolve("packaging/bom/pom.xml"));

        for (String element : List.of("url", "inceptionYear", "organization", "licenses", "developers", "connection")) {
            String regex = "(?s)<" + element + ">(.*?)</" + element + ">";
            assertThat(first(bom, regex)).as(element).isEqualTo(first(parent, regex));
        }
    }

    @Test
    void theExamplesDependOnThisVersion() throws IOException {
        String version = first(Files.readString(ROOT.resolve("pom.xml")), "<version>(.*?)</version>");
        try (Stream<Path> examples = Files.walk(ROOT.resolve("examples"), 2)) {
            List<Path> poms = examples.filter(file -> file.endsWith("pom.xml")).toList();
            assertThat(poms).isNotEmpty();
            for (Path pom : poms) {
                assertThat(property(Files.readString(pom), "muster.version"))
                        .as(pom.toString())
                        .isEqualTo(version);
            }
        }
    }

    private static String property(String pom, String name) {
        return first(pom, "<" + Pattern.quote(name) + ">(.*?)</" + Pattern.quote(name) + ">");
    }

    private static String first(String pom, String regex) {
        Matcher matcher = Pattern.compile(regex).matcher(pom);
        assertThat(matcher.find()).as(regex).isTrue();
        return matcher.group(1);
    }
}
