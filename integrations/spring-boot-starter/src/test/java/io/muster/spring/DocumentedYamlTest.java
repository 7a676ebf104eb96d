package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.config.ports.PortBlock;
import io.muster.node.config.NodeConfigReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** The {@code application.yaml} of docs/embedding.md. Its addresses are validated, but never bound or dialed. */
@Timeout(120)
class DocumentedYamlTest {
    @Test
    void isValidAsWritten() throws IOException {
        Map<String, String> keys = new HashMap<>(new Binder(ConfigurationPropertySources.from(load(documented())))
                .bind("muster", Bindable.mapOf(String.class, String.class))
                .get());

        assertThat(NodeConfigReader.read(keys).isController()).isTrue();
        assertThat(NodeConfigReader.read(keys).plaintextForOthers()).isEmpty();

        keys.remove("security.mode");
        assertThatThrownBy(() -> NodeConfigReader.read(keys)).hasMessageContaining("security.mode");
    }

    @Test
    @Tag("gate")
    void startsANewClusterAndCreatesADeclaredResource(@TempDir Path dir) throws IOException {
        try (PortBlock ports = PortBlock.claim(new Random())) {
            PropertySource<?> yaml =
                    load(documented().replaceAll("voters: .*", "voters: 1@127.0.0.1:" + ports.port(11)));
            Work work = new Work(new CompletableFuture<>());
            PropertySource<?> readiness = load(documented("```yaml readiness\n"));
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(MusterAutoConfiguration.class))
                    .withInitializer(context -> {
                        context.getEnvironment().getPropertySources().addLast(yaml);
                        context.getEnvironment().getPropertySources().addLast(readiness);
                    })
                    .withPropertyValues("muster.log.dir=" + dir, "muster.security.mode=off")
                    .withBean(Workload.class, () -> work)
                    .withBean(MusterCustomizer.class, () -> member -> member.resource("orders", ResourceSpec.of(1, 1)))
                    .run(application -> {
                        assertThat(work.leader())
                                .succeedsWithin(Duration.ofSeconds(30))
                                .isEqualTo(1);
                        assertThat(application).hasBean("musterRolloutHealthIndicator");
                    });
        }
    }

    private static String documented() throws IOException {
        return documented("```yaml spring\n");
    }

    private static String documented(String fence) throws IOException {
        Matcher block = Pattern.compile("(?s)" + fence + "(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/embedding.md")));
        assertThat(block.find()).as("docs/embedding.md has the block").isTrue();
        return block.group(1);
    }

    private static PropertySource<?> load(String yaml) throws IOException {
        return new YamlPropertySourceLoader()
                .load(yaml, new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
                .get(0);
    }

    private record Work(CompletableFuture<Integer> leader) implements Workload {
        @Override
        public void lead(Ownership ownership) {
            leader.complete(ownership.nodeId());
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }
}
