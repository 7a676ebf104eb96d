package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

class MemberPropertiesTest {
    private final ConfigurableEnvironment environment = new AbstractEnvironment() {};

    /** Each call adds a stronger source. */
    private void yaml(String text) throws IOException {
        new YamlPropertySourceLoader()
                .load(text, new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)))
                .forEach(environment.getPropertySources()::addFirst);
    }

    private void variables(Map<String, Object> variables) {
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            controller.quorum.voters | 1@a:1           | [1@b:1, 2@c:1] | 1@b:1,2@c:1
            controller.quorum.voters | [1@b:1, 2@c:1]  | 1@a:1          | 1@a:1
            controller.quorum.voters | [1@b:1, 2@c:1]  | [3@d:1]        | 3@d:1
            controller.quorum.voters | 1@a:1           | []             | ''
            broker.tags              | a=1, b=2        | {b: 3, c: 4}   | a=1,b=3,c=4
            broker.tags              | [a=1, b=2]      | {b: 3}         | a=1,b=3
            broker.tags              | {a: 1, b: 2}    | {b: 3}         | b=3,a=1
            broker.tags              | {a: 1}          | b=2            | b=2
            broker.endpoints         | http=a:80       | [http=b:80]    | http=b:80
            broker.lease.ms          | 5s              | '""'           | ''
            """)
    void theStrongerSourceWinsInEveryForm(String key, String base, String profile, String expected) throws IOException {
        yaml("muster." + key + ": " + base);
        yaml("muster." + key + ": " + profile);
        assertThat(MemberProperties.values(environment)).isEqualTo(Map.of(key, expected));
    }

    @Test
    void variablesOverrideAFile() throws IOException {
        yaml("muster: {process.roles: broker, broker.tags: 'a=1', shutdown.timeout.ms: 1000}");
        variables(Map.of(
                "MUSTER_PROCESS_ROLES_0", "controller",
                "MUSTER_BROKER_TAGS_B", "2",
                "MUSTER_SHUTDOWN_TIMEOUT_MS", "2m"));
        assertThat(MemberProperties.values(environment))
                .isEqualTo(Map.of(
                        "process.roles", "controller", "broker.tags", "a=1,b=2", "shutdown.timeout.ms", "120000"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shutdown.timeout.ms      | 30s          | 30000
            shutdown.timeout.ms      | PT1M         | 60000
            shutdown.timeout.ms      | '2500 '      | 2500
            shutdown.timeout.ms      | 1500us       | 1500us
            shutdown.timeout.ms      | soon         | soon
            shutdown.timeout.ms      | ${other.key} | ${other.key}
            history.retention.bytes  | 64MB         | 67108864
            broker.leave.on.shutdown | On           | true
            broker.leave.on.shutdown | 0            | false
            broker.leave.on.shutdown | maybe        | maybe
            security.mode            | REQUIRED     | required
            process.roles            | BROKER       | broker
            broker.rack              | Off          | Off
            broker.capacity          | 30s          | 30s
            """)
    void springsSpellingsAreConverted(String key, String typed, String expected) {
        environment.getPropertySources().addFirst(new MapPropertySource("file", Map.of("muster." + key, typed)));
        assertThat(MemberProperties.values(environment)).isEqualTo(Map.of(key, expected));
    }

    @Test
    void nearNamesAmongVariablesAndSystemPropertiesAreReported() {
        variables(Map.of("MUSTER_ENABLE", "false", "MUSTER_CLUSTER_ID", "id", "MUSTER_PORT", "tcp://other"));
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME,
                        Map.of("muster.node-id", "1", "muster.log.dir", "data", "muster.other", "x")));
        assertThat(MemberProperties.mistyped(environment))
                .containsExactly(
                        "muster.enable in systemEnvironment is not a property; did you mean muster.enabled?",
                        "muster.node-id in systemProperties is not a property; did you mean muster.node.id?");
    }

    static final class Idle implements Workload {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    private static ApplicationContextRunner application(Map<String, Object> properties) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(MusterAutoConfiguration.class))
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource("file", properties)))
                .withBean(Idle.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "no", "0", "false "})
    void eachSpellingOfFalseTurnsMusterOff(String value) {
        application(Map.of("muster.enabled", value))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(MemberLifecycle.class));
    }

    @Test
    void aSwitchThatIsNoBooleanFailsTheStart() {
        application(Map.of("muster.enabled", "flase"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("muster.enabled"));
    }

    @Test
    @Tag("gate")
    void theIndicatorsHaveSuchASwitchToo() {
        application(Map.of("muster.dev", "on", "management.health.muster.enabled", "off"))
                .run(context -> assertThat(context)
                        .hasSingleBean(MemberLifecycle.class)
                        .doesNotHaveBean("musterHealthIndicator"));
    }
}
