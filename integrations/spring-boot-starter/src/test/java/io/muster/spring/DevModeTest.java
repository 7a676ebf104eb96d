package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ListBrokersRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

@Timeout(120)
@Tag("gate")
class DevModeTest {
    /** Nothing here is ever bound, dialed or read. */
    private static final String PRODUCTION = """
            muster:
              cluster-id: 6f1c6c0e-53b5-4a57-9d0e-2f9a7a2d8f10
              node.id: ${POD_INDEX}
              controller.quorum.voters: 1@a.invalid:7011,2@b.invalid:7011,3@c.invalid:7011
              advertised.listener: a.invalid:7001
              http.listener: a.invalid:8001
              security.mode: required
              security.key.file: missing.key
              broker.leave.on.shutdown: true
              broker.version: 1.10
              broker.rack: 01
            """;

    @Test
    void twoContextsWithTheProductionConfigServeAtOnce(@TempDir Path dir) throws IOException {
        ApplicationContextRunner applications = applications()
                .withPropertyValues("muster.dev=true", "muster.log.dir=" + dir)
                .withBean(DataDirectory.class, () -> DataDirectory.forced(dir));

        applications.run(first -> applications.run(second -> {
            assertThat(first.getBean(Work.class).led()).succeedsWithin(Duration.ofSeconds(30));
            assertThat(second.getBean(Work.class).led()).succeedsWithin(Duration.ofSeconds(30));
            BrokerInfo broker = Answers.await(
                            second.getBean(Muster.class).admin().listBrokers(ListBrokersRequest.getDefaultInstance()))
                    .getBrokers(0);
            assertThat(broker.getApplicationVersion()).isEqualTo("1.10");
            assertThat(broker.getRack()).as("as in 0.2.0").isEqualTo("1");
        }));

        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void aFailureInATestNamesTheDevelopmentMode() throws IOException {
        applications()
                .run(application -> assertThat(application)
                        .getFailure()
                        .hasStackTraceContaining("muster.dev=true gives each application context"));
    }

    private static ApplicationContextRunner applications() throws IOException {
        PropertySource<?> yaml = new YamlPropertySourceLoader()
                .load("yaml", new ByteArrayResource(PRODUCTION.getBytes(StandardCharsets.UTF_8)))
                .get(0);
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(MusterAutoConfiguration.class))
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addLast(yaml))
                .withBean(Work.class, () -> new Work(new CompletableFuture<>()))
                .withBean(
                        MusterCustomizer.class,
                        () -> member ->
                                member.resource("orders", ResourceSpec.of(1, 3).minReady(2)));
    }

    private record Work(CompletableFuture<Long> led) implements Workload {
        @Override
        public void lead(Ownership ownership) {
            led.complete(ownership.epoch());
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }
}
