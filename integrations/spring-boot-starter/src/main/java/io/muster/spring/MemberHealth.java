package io.muster.spring;

import io.muster.Health;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Whether the member can do its work now, as {@link io.muster.Muster#health} says it, for the actuator of any version.
 *
 * @param isUp whether it can
 * @param details why not, and what should be looked at
 */
record MemberHealth(boolean isUp, Map<String, Object> details) {
    static final MemberHealth ABSENT =
            new MemberHealth(false, Map.of("problems", List.of("the application has not joined yet, or has left")));

    static MemberHealth of(MemberLifecycle lifecycle) {
        if (lifecycle.awaitsDemand()) {
            return new MemberHealth(true, Map.of("state", "the application has not asked for a member"));
        }
        return lifecycle.member().map(member -> of(member.health())).orElse(ABSENT);
    }

    static MemberHealth of(Health health) {
        Map<String, Object> details = new LinkedHashMap<>();
        if (!health.isReady()) {
            details.put("problems", health.problems());
        }
        if (!health.warnings().isEmpty()) {
            details.put("warnings", health.warnings());
        }
        return new MemberHealth(health.isReady(), details);
    }
}
