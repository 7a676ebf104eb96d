package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Artifact;
import io.muster.it.Script;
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
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Raising {@code netty.version} patches all the Netty that Muster ships. */
class OneNettyIT {
    private static final String MARKER = "/channel/ChannelPipeline.class";

    /** @param packages one for each copy */
    private record Netty(List<String> packages, Set<String> versions) {}

    @ParameterizedTest
    @EnumSource(names = {"DISTRIBUTION", "EMBEDDED"})
    @Tag("smoke")
    void hasOnlyThePinnedNetty(Artifact artifact) throws IOException {
        assertThat(nettyOf(artifact)).isEqualTo(new Netty(List.of("io/muster/shaded/io/netty"), Set.of(pinned())));
    }

    @Test
    @Tag("smoke")
    void findsTheOlderNettyInsideStockRatis() throws IOException {
        Netty found = nettyOf(Artifact.VOTER);

        assertThat(found.packages()).hasSize(2).contains("org/apache/ratis/thirdparty/io/netty");
        assertThat(found.versions()).hasSize(2).contains(pinned());
    }

    private static String pinned() throws IOException {
        return Script.found("<netty.version>(.*)</netty.version>", Files.readString(Path.of("../pom.xml")))
                .get(0);
    }

    private static Netty nettyOf(Artifact artifact) throws IOException {
        Netty found = new Netty(new ArrayList<>(), new TreeSet<>());
        for (Path file : artifact.jars()) {
            try (ZipFile jar = new ZipFile(file.toFile())) {
                for (ZipEntry entry : Collections.list(jar.entries())) {
                    if (entry.getName().endsWith(MARKER)) {
                        found.packages().add(entry.getName().replace(MARKER, ""));
                    } else if (entry.getName().endsWith("netty.versions.properties")) {
                        found.versions().addAll(versionsOfModules(jar, entry));
                    }
                }
            }
        }
        return found;
    }

    private static List<String> versionsOfModules(ZipFile jar, ZipEntry entry) throws IOException {
        Properties modules = new Properties();
        try (InputStream in = jar.getInputStream(entry)) {
            modules.load(in);
        }
        return modules.stringPropertyNames().stream()
                .filter(key -> key.endsWith(".version"))
                .map(modules::getProperty)
                .toList();
    }
}
