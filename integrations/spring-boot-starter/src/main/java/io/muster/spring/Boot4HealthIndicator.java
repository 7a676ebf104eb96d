package io.muster.spring;

import java.util.function.Supplier;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** The {@link MemberHealth}, for the actuator of Spring Boot 4. */
final class Boot4HealthIndicator extends AbstractHealthIndicator {
    private final Supplier<MemberHealth> source;

    Boot4HealthIndicator(Supplier<MemberHealth> source) {
        super("Could not check the member's health");
        this.source = source;
    }

    @Override
    protected void doHealthCheck(Health.Builder answer) {
        MemberHealth health = source.get();
        answer.status(health.isUp() ? Status.UP : Status.DOWN).withDetails(health.details());
    }
}
