package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.muster.it.Distribution;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The SBOM lists exactly what is shipped, also inside other jars, so that a scanner finds the advisories that apply. */
@Tag("packaging-1")
class SbomIT {
    /** The first two parts of the original package of a relocated class. */
    private static final Pattern RELOCATED =
            Pattern.compile(".*/(?:shaded|thirdparty|repackaged|vendor)/((?:com|io|net|org)/\\w+)/.*\\.class");

    /** The relocated libraries that leave no pom in their jar. */
    private static final String WITHOUT_POM =
            "(smallrye|microprofile|jboss-logging|(micrometer-registry-)?prometheus)-.*|grpc-netty-\\d.*";

    private record Component(String group, String nameAndVersion) {}

    private final List<Component> listed = new ArrayList<>();

    /** "name-version" of each jar, and of each pom in one. */
    private final Set<String> shipped = new TreeSet<>();

    private final Set<String> relocatedPackages = new TreeSet<>();

    @BeforeEach
    void read() throws IOException {
        JsonParser.parseString(Files.readString(Distribution.home().resolve("sbom.cdx.json")))
                .getAsJsonObject()
                .getAsJsonArray("components")
                .forEach(component -> listed.add(new Component(
                        text(component, "group"), text(component, "name") + "-" + text(component, "version"))));
        for (Path file : Distribution.libraryFiles(".jar")) {
            shipped.add(file.getFileName().toString().replaceFirst("\\.jar$", ""));
            try (ZipFile jar = new ZipFile(file.toFile())) {
                for (ZipEntry entry : Collections.list(jar.entries())) {
                    Matcher relocated = RELOCATED.matcher(entry.getName());
                    if (relocated.matches()) {
                        relocatedPackages.add(relocated.group(1).replace('/', '.'));
                    } else if (entry.getName().endsWith("/pom.properties")) {
                        shipped.add(nameAndVersion(jar, entry));
                    }
                }
            }
        }
        // This jar has the poms of its parts.
        shipped.removeIf(name -> name.startsWith("muster-quorum-with-ratis-"));
    }

    @Test
    void allThatIsShippedIsListedInItsVersion() {
        assertThat(unlisted()).isEmpty();
    }

    @Test
    void allThatIsListedIsShipped() {
        assertThat(listed)
                .map(Component::nameAndVersion)
                .filteredOn(name -> !shipped.contains(name))
                .allMatch(name -> name.matches(WITHOUT_POM));
    }

    @Test
    void findsALibraryThatIsNotListed() {
        listed.removeIf(component -> component.group().matches("io\\.prometheus|org\\.jctools"));

        assertThat(unlisted()).contains("io.prometheus").anyMatch(name -> name.startsWith("jctools-core-"));
    }

    private Set<String> unlisted() {
        Set<String> unlisted = new TreeSet<>(shipped);
        unlisted.addAll(relocatedPackages);
        for (Component component : listed) {
            unlisted.remove(component.nameAndVersion());
            relocatedPackages.stream().filter(component.group()::startsWith).forEach(unlisted::remove);
        }
        return unlisted;
    }

    private static String nameAndVersion(ZipFile jar, ZipEntry entry) throws IOException {
        Properties pom = new Properties();
        try (InputStream in = jar.getInputStream(entry)) {
            pom.load(in);
        }
        return pom.getProperty("artifactId") + "-" + pom.getProperty("version");
    }

    private static String text(JsonElement object, String key) {
        return object.getAsJsonObject().get(key).getAsString();
    }
}
