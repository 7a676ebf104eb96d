package io.muster.spring;

import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** The {@link MemberHealth}, for the actuator of Spring Boot 4. */
final class Boot4HealthIndicator extends AbstractHealthIndicator {
    private final MemberLifecycle lifecycle;

    Boot4HealthIndicator(MemberLifecycle lifecycle) {
        super("Could not check the member's health");
        this.lifecycle = lifecycle;
    }

    @Override
    protected void doHealthCheck(Health.Builder answer) {
        MemberHealth health = MemberHealth.of(lifecycle);
        answer.status(health.isUp() ? Status.UP : Status.DOWN).withDetails(health.details());
    }
}
