package io.muster.spring;

import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.Status;

/** The {@link MemberHealth}, for the actuator of Spring Boot 3. */
final class MusterHealthIndicator extends AbstractHealthIndicator {
    private final MemberLifecycle lifecycle;

    MusterHealthIndicator(MemberLifecycle lifecycle) {
        super("Could not check the member's health");
        this.lifecycle = lifecycle;
    }

    @Override
    protected void doHealthCheck(Health.Builder answer) {
        MemberHealth health = MemberHealth.of(lifecycle);
        answer.status(health.isUp() ? Status.UP : Status.DOWN).withDetails(health.details());
    }
}
