package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisVersionTest {
    private static final String RESOURCE = "ratis-version.properties";
    private static final ClassLoader OWN = RatisVersionTest.class.getClassLoader();

    @TempDir
    Path dir;

    private Optional<String> problemWith(String properties) throws IOException {
        Files.writeString(dir.resolve(RESOURCE), properties);
        try (URLClassLoader loader = new URLClassLoader(new URL[] {dir.toUri().toURL()}, OWN)) {
            return RatisVersion.problem(loader);
        }
    }

    @Test
    void theVersionOfTheBuildIsSupported() {
        assertThat(OWN.getResource(RESOURCE)).isNotNull();
        assertThat(RatisVersion.problem(OWN)).isEmpty();
    }

    @Test
    void oneJarOfAnotherVersionIsNamedWithBothRemedies() throws IOException {
        assertThat(problemWith("name=Apache Ratis Common\nversion=3.2.2\n").orElseThrow())
                .contains(
                        "contains Apache Ratis Common 3.2.2, but", "Use " + RatisVersion.SUPPORTED, "muster-embedded");
    }

    @Test
    void anUnknownVersionIsNoProblem() throws IOException {
        assertThat(problemWith("name=Apache Ratis Common\n")).isEmpty();
        assertThat(problemWith("version=\\uZZ")).isEmpty();
        assertThat(RatisVersion.problem(ClassLoader.getPlatformClassLoader())).isEmpty();
    }
}
