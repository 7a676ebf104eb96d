package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.build.PublicApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The distribution holds what its pages, messages and comments point to, and names the license of each library. */
@Tag("packaging-1")
class ShippedFilesIT {
    private static final Path SOURCES = Path.of("..");
    private static final List<Class<?>> API = PublicApi.types();
    private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:|#)([^)#\\s]+)");
    private static final Pattern PAGE = Pattern.compile("docs/[\\w/-]+\\.md");
    private static final Pattern LIBRARY = Pattern.compile("(?m)^[\\w.-]+:([\\w.-]+):([\\w.-]+)$");

    @Test
    void everyLinkOfAPageLeadsToAFile() throws IOException {
        Set<String> broken = new TreeSet<>();
        for (Path page : files(Distribution.home(), ".*\\.md")) {
            for (String target : found(LINK, page)) {
                if (!Files.exists(page.resolveSibling(target))) {
                    broken.add(Distribution.home().relativize(page) + ": " + target);
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void everyPageThatAMessageOrACommentNamesIsThere() throws IOException {
        Set<String> named = new TreeSet<>();
        for (String part : List.of(
                "libraries/base",
                "metadata-log",
                "libraries/config",
                "client",
                "quorum",
                "controller",
                "broker-agent",
                "voter",
                "cli",
                "packaging/distribution")) {
            for (Path file :
                    files(SOURCES.resolve(part).resolve("src"), ".*/src/(main|dist)/.*\\.(java|properties|yml)")) {
                named.addAll(found(PAGE, file));
            }
        }
        assertThat(named)
                .contains("docs/configuration.md", "docs/voter-refused.md")
                .allSatisfy(
                        page -> assertThat(Distribution.home().resolve(page)).exists());
    }

    @Test
    void everyLibraryIsListedWithItsLicense() throws IOException {
        Path list = Distribution.home().resolve("THIRD-PARTY.txt");
        Set<String> listed = LIBRARY.matcher(Files.readString(list))
                .results()
                .map(library -> library.group(1) + "-" + library.group(2) + ".jar")
                .collect(Collectors.toCollection(TreeSet::new));

        Set<String> shipped = new TreeSet<>();
        for (Path jar : files(Distribution.home().resolve("lib"), ".*\\.jar")) {
            shipped.add(jar.getFileName().toString());
        }
        shipped.removeIf(jar -> jar.startsWith("muster-"));
        assertThat(listed).containsAll(shipped);
        listed.removeAll(shipped);
        assertThat(listed)
                .as("the libraries inside Muster's jars")
                .anyMatch(jar -> jar.startsWith("netty-codec-http2-"))
                .allMatch(jar -> jar.matches("(smallrye|microprofile|jboss-logging|(micrometer-registry-)?prometheus"
                        + "|(grpc-)?netty|jctools|ratis(?!-thirdparty))-.*"));
    }

    @Test
    void theSiteHasJavadocForExactlyThePublicApiAndItsMessages() throws IOException {
        Path api = Distribution.home().resolve("site/api");
        List<String> pages = Stream.concat(API.stream(), PublicApi.messages().stream())
                .map(ShippedFilesIT::javadocPage)
                .filter(page -> !page.matches("io/muster/(spring|camel)/.*")) // only in their own jars
                .toList();

        assertThat(files(api, ".*(?<!class-use)/[A-Z][\\w.]*\\.html"))
                .map(page -> api.relativize(page).toString())
                .filteredOn(page -> !page.endsWith("OrBuilder.html")) // comes with a nested message
                .as("testing/testkit/pom.xml lists the messages that have pages")
                .containsExactlyInAnyOrderElementsOf(pages);
    }

    @ParameterizedTest
    @CsvSource({
        "libraries/base, io/muster/error/.*",
        "client, io/muster/(error|client|routes)/.*",
        "broker-agent, io/muster/(?!(testkit|spring|camel)/).*",
        "voter, io/muster/(?!(testkit|spring|camel)/).*",
        "integrations/spring-boot-starter, io/muster/spring/.*",
        "integrations/camel, io/muster/camel/.*",
        "testing/testkit, io/muster/(?!(spring|camel)/).*"
    })
    void aJavadocJarHasTheApiOfItsArtifactAndItsDependencies(String module, String pages) throws IOException {
        String name = "muster-" + Path.of(module).getFileName();
        String artifact = Distribution.home().getFileName().toString().replace("muster", name);

        try (ZipFile jar = new ZipFile(
                SOURCES.resolve(module + "/target/" + artifact + "-javadoc.jar").toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName)).containsAll(javadocPages(pages));
        }
    }

    private static List<String> javadocPages(String regex) {
        return API.stream()
                .map(ShippedFilesIT::javadocPage)
                .filter(page -> page.matches(regex))
                .toList();
    }

    private static String javadocPage(Class<?> type) {
        return type.getName().replace('.', '/').replace('$', '.') + ".html";
    }

    @Test
    void theLicenseIsThere() {
        assertThat(Distribution.home().resolve("LICENSE")).hasSameTextualContentAs(SOURCES.resolve("LICENSE"));
        assertThat(Distribution.home().resolve("NOTICE")).hasSameTextualContentAs(SOURCES.resolve("NOTICE"));
    }

    private static List<Path> files(Path under, String name) throws IOException {
        try (Stream<Path> files = Files.walk(under)) {
            return files.filter(file -> file.toString().matches(name)).toList();
        }
    }

    private static List<String> found(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(Files.readString(file))
                .results()
                .map(match -> match.group(match.groupCount()))
                .toList();
    }
}
