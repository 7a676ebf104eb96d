package io.muster.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.ConfigKey;
import io.muster.config.ConfigKeys;
import io.muster.node.config.NodeConfig;
import io.muster.node.config.NodeConfigReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The programs of docs/guides compile, and their settings are those that the matrix runs. */
@Tag("gate")
class GuidesTest {
    /** Names, addresses and files, which differ between any two clusters. */
    private static final Set<String> SITE_KEYS = Set.of(
            "cluster.name",
            "controller.quorum.voters",
            "node.id",
            "log.dir",
            "http.listener",
            "broker.endpoints",
            "broker.rack",
            "security.mode",
            "security.key.file",
            "security.certificate.file",
            "security.ca.file");

    /** The matrix shortens it, so that a hot partition shows soon. */
    private static final String LOAD_INTERVAL = "broker.load.interval.ms";

    /** {@code DocBlocksTest} looks for these fences. */
    enum Guide {
        JOB_RUNNER("hourly-job", "Billing", "", "```java job-runner\n", "```properties job-runner-settings\n"),
        KEYED_WORKERS(
                "keyed-workers",
                "Syncer",
                "```java keyed-workers-stand-ins\n",
                "```java keyed-workers\n",
                "```properties keyed-workers-settings\n"),
        ROUTED_SERVICE(
                "routed-service",
                "OrderService",
                "```java routed-service-stand-ins\n",
                "```java routed-service\n",
                "```properties routed-service-settings\n"),
        CONSUMER(
                "checkpointed-consumer",
                "Indexer",
                "```java consumer-stand-ins\n",
                "```java consumer\n",
                "```properties consumer-settings\n"),
        REPLICATED_STORE(
                "replicated-log",
                "LogBroker",
                "```java replicated-store-stand-ins\n",
                "```java replicated-store\n",
                "```properties replicated-store-settings\n");

        final String row;
        final String mainClass;
        final String standInsFence;
        final String programFence;
        final String settingsFence;

        Guide(String row, String mainClass, String standInsFence, String programFence, String settingsFence) {
            this.row = row;
            this.mainClass = mainClass;
            this.standInsFence = standInsFence;
            this.programFence = programFence;
            this.settingsFence = settingsFence;
        }

        /** A page has the name of its program's block. */
        String block(String fence) throws IOException {
            String name = programFence.strip().split(" ", 2)[1];
            String page = Files.readString(Path.of("../docs/guides", name + ".md"));
            assertThat(page).containsOnlyOnce(fence);
            int start = page.indexOf(fence) + fence.length();
            return page.substring(start, page.indexOf("```", start));
        }
    }

    @TempDir
    Path dir;

    @ParameterizedTest
    @EnumSource
    void theProgramDeclaresTheResourceOfItsRow(Guide guide) throws Exception {
        Path source = Files.writeString(
                dir.resolve(guide.mainClass + ".java"),
                guide.block(guide.programFence)
                        + (guide.standInsFence.isEmpty() ? "" : guide.block(guide.standInsFence)));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int failed = ToolProvider.getSystemJavaCompiler()
                .run(null, null, errors, "-proc:none", "-cp", System.getProperty("java.class.path"), source.toString());
        assertThat(failed).as("%s", errors.toString(StandardCharsets.UTF_8)).isZero();

        try (URLClassLoader program =
                new URLClassLoader(new URL[] {dir.toUri().toURL()}, getClass().getClassLoader())) {
            Field spec = program.loadClass(guide.mainClass).getDeclaredField("SPEC");
            spec.setAccessible(true);
            assertThat(Applications.of(Event.CLOSE, dir).stream()
                            .filter(application -> application.name.equals(guide.row))
                            .<Object>map(application -> application.spec))
                    .containsExactly(spec.get(null));
        }
    }

    @ParameterizedTest
    @EnumSource
    void theConfigIsValidAndHasTheSettingsOfTheMatrix(Guide guide) throws IOException {
        assertThat(differencesFromTheMatrix(guide.block(guide.settingsFence))).containsExactly(LOAD_INTERVAL);
    }

    @Test
    void findsASettingThatTheMatrixDoesNotRun() throws IOException {
        String planted = Guide.CONSUMER.block(Guide.CONSUMER.settingsFence) + "broker.lease.grace.ms=30000\n";

        assertThat(differencesFromTheMatrix(planted)).containsExactlyInAnyOrder(LOAD_INTERVAL, "broker.lease.grace.ms");
    }

    private List<String> differencesFromTheMatrix(String file) throws IOException {
        Properties given = new Properties();
        given.load(new StringReader(file));
        Map<String, String> atThisSite = new HashMap<>(Cluster.SETTINGS);
        given.stringPropertyNames().stream()
                .filter(SITE_KEYS::contains)
                .forEach(key -> atThisSite.put(key, given.getProperty(key, "")));
        NodeConfig guide = NodeConfigReader.read(Files.writeString(dir.resolve("node.properties"), file));
        NodeConfig matrix = NodeConfigReader.read(atThisSite);
        return ConfigKeys.all().stream()
                .filter(key -> !guide.find(key).equals(matrix.find(key)))
                .map(ConfigKey::name)
                .toList();
    }
}
