package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The SBOM lists the libraries inside the shaded jars, so that a scanner finds their advisories. */
@Tag("gate")
class SbomIT {
    /** The first two parts of the original package of a relocated class. */
    private static final Pattern RELOCATED =
            Pattern.compile(".*/(?:shaded|thirdparty|repackaged|vendor)/((?:com|io|net|org)/\\w+)/.*\\.class");

    /** The Maven groups that do not begin with the name of their package. */
    private static final Map<String, String> GROUPS = Map.of("com.codahale", "io.dropwizard.metrics");

    private JsonObject bom = new JsonObject();

    @BeforeEach
    void read() throws IOException {
        bom = JsonParser.parseString(Files.readString(Distribution.home().resolve("sbom.cdx.json")))
                .getAsJsonObject();
    }

    @Test
    void eachRelocatedPackageBelongsToAListedLibrary() throws IOException {
        assertThat(unlistedPackages()).isEmpty();
    }

    @Test
    void findsALibraryThatIsNotListed() throws IOException {
        for (JsonObject node : objects("dependencies")) {
            node.getAsJsonArray("dependsOn")
                    .asList()
                    .removeIf(ref -> ref.getAsString().startsWith("pkg:maven/io.netty/"));
        }

        assertThat(unlistedPackages())
                .containsExactlyInAnyOrder("grpc-netty-shaded: io.netty", "ratis-thirdparty-misc: io.netty");
    }

    @Test
    void theVersionsAreThoseThatTheClassesReport() throws Exception {
        Object netty = ((Map<?, ?>) Class.forName("org.apache.ratis.thirdparty.io.netty.util.Version")
                        .getMethod("identify")
                        .invoke(null))
                .values()
                .iterator()
                .next();
        Object nettyVersion = netty.getClass().getMethod("artifactVersion").invoke(netty);
        Object grpcVersion = Class.forName("org.apache.ratis.thirdparty.io.grpc.internal.GrpcUtil")
                .getField("IMPLEMENTATION_VERSION")
                .get(null);

        assertThat(dependenciesOf("ratis-thirdparty-misc"))
                .contains(
                        "pkg:maven/io.netty/netty-codec-http2@" + nettyVersion + "?type=jar",
                        "pkg:maven/io.grpc/grpc-netty@" + grpcVersion + "?type=jar")
                .anyMatch(ref -> ref.startsWith("pkg:maven/com.google.protobuf/protobuf-java@"));
        assertThat(dependenciesOf("grpc-netty-shaded"))
                .anyMatch(ref -> ref.startsWith("pkg:maven/io.netty/netty-codec-http2@4."))
                .anyMatch(ref -> ref.startsWith("pkg:maven/io.netty/netty-tcnative-boringssl-static@2."));
    }

    @Test
    void referencesAreUniqueAndOnlyJcToolsLacksAVersion() {
        List<String> refs = objects("components").stream()
                .map(component -> component.get("bom-ref").getAsString())
                .toList();

        assertThat(refs)
                .doesNotHaveDuplicates()
                .containsAll(dependenciesOf("grpc-netty-shaded"))
                .containsAll(dependenciesOf("ratis-thirdparty-misc"));
        assertThat(refs)
                .filteredOn(ref -> !ref.contains("@"))
                .isSubsetOf("pkg:maven/org.jctools/jctools-core?type=jar");
    }

    /** Maven resolves the libraries that Muster's own jars shade, so those are in the SBOM in any case. */
    private Set<String> unlistedPackages() throws IOException {
        Set<String> unlisted = new TreeSet<>();
        for (Path jar : Distribution.libraryFiles(".jar")) {
            String name = jar.getFileName().toString().replaceFirst("-\\d.*", "");
            List<String> listed = name.startsWith("muster-") ? dependenciesOf("[^@]*") : dependenciesOf(name);
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                zip.stream()
                        .map(ZipEntry::getName)
                        .map(RELOCATED::matcher)
                        .filter(Matcher::matches)
                        .map(match -> match.group(1).replace('/', '.'))
                        .distinct()
                        .filter(root -> listed.stream()
                                .noneMatch(ref -> ref.startsWith("pkg:maven/" + GROUPS.getOrDefault(root, root))))
                        .forEach(root -> unlisted.add(name + ": " + root));
            }
        }
        return unlisted;
    }

    private List<String> dependenciesOf(String artifactRegex) {
        List<String> refs = new ArrayList<>();
        for (JsonObject node : objects("dependencies")) {
            if (node.get("ref").getAsString().matches(".*/" + artifactRegex + "@.*")) {
                node.getAsJsonArray("dependsOn").forEach(ref -> refs.add(ref.getAsString()));
            }
        }
        return refs;
    }

    private List<JsonObject> objects(String array) {
        return bom.getAsJsonArray(array).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }
}
