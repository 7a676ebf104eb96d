package io.muster.spring;

import java.util.function.Supplier;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.Status;

/** The {@link MemberHealth}, for the actuator of Spring Boot 3. */
final class MusterHealthIndicator extends AbstractHealthIndicator {
    private final Supplier<MemberHealth> source;

    MusterHealthIndicator(Supplier<MemberHealth> source) {
        super("Could not check the member's health");
        this.source = source;
    }

    @Override
    protected void doHealthCheck(Health.Builder answer) {
        MemberHealth health = source.get();
        answer.status(health.isUp() ? Status.UP : Status.DOWN).withDetails(health.details());
    }
}
