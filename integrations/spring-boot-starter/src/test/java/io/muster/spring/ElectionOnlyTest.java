package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.MusterAdmin;
import io.muster.routes.RouteSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Applications whose only work is an election. */
@Timeout(120)
@Tag("gate")
class ElectionOnlyTest {
    private final ApplicationContextRunner applications = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(MusterAutoConfiguration.class))
            .withBean(Elector.class);
    private final Role role = new Role();

    record Elector(ObjectProvider<Muster> provider, Optional<Muster> optional) {}

    static final class Role implements Workload {
        final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

        @Override
        public void lead(Ownership ownership) {
            calls.add("leads " + ownership.partition());
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            calls.add("releases");
        }
    }

    private void assertLeads(ApplicationContextRunner runner) {
        runner.withPropertyValues("muster.dev=true").run(application -> {
            ObjectProvider<Muster> provider = application.getBean(Elector.class).provider();
            provider.getObject().enter("role", role);
            assertThat(role.calls.take()).isEqualTo("leads role/0");
            assertThat(provider.getIfAvailable()).isSameAs(provider.getObject());
        });
        assertThat(role.calls).containsExactly("releases");
    }

    @Test
    void theFirstGetObjectOfAProviderJoins() {
        assertLeads(applications);
    }

    @Test
    void theCallbacksMayBeTheOnlyWorkloadBean() {
        assertLeads(applications.withBean(Role.class, () -> role));
    }

    @Test
    void springIntegrationIsNotNeeded() {
        assertLeads(applications.withClassLoader(new FilteredClassLoader("org.springframework.integration")));
    }

    /** It has no config, so a join would fail. */
    @Test
    void aProfileThatNeverAsksIsNoMemberAndHealthy() {
        applications.run(application -> {
            Elector elector = application.getBean(Elector.class);
            assertThat(elector.optional()).isEmpty();
            assertThat(elector.provider().getIfAvailable()).isNull();
            assertThat(elector.provider().getIfUnique()).isNull();
            assertThat(elector.provider().stream()).isEmpty();
            assertThat(application).doesNotHaveBean(RouteSource.class).doesNotHaveBean(MusterAdmin.class);
            assertThat(application
                            .getBean("musterHealthIndicator", HealthIndicator.class)
                            .health()
                            .getStatus())
                    .isEqualTo(Status.UP);
        });
    }

    @Test
    void aRoleWithoutSpringIntegrationIsRefused() {
        applications
                .withClassLoader(new FilteredClassLoader("org.springframework.integration"))
                .withPropertyValues("muster.dev=true", "muster.leader-roles=poller")
                .run(application -> assertThat(application)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("spring-boot-starter-integration"));
    }
}
