package io.muster.spring;

import io.muster.Health;
import java.util.List;
import java.util.function.Supplier;

/**
 * The readiness that a rollout waits for. It is down until the member is first ready. A lost quorum would then take every node out of the load
 * balancer, so afterwards it is down only for a broken version, and when the member has left. Thread-safe.
 */
final class RolloutReadiness implements Supplier<MemberHealth> {
    /** The check of {@code /readyz} that fails for a broken version. */
    private static final String BROKEN = "serving: ";

    private final MemberLifecycle lifecycle;
    private volatile boolean wasReady;

    RolloutReadiness(MemberLifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    @Override
    public MemberHealth get() {
        return lifecycle.member().map(member -> judge(member.health())).orElse(MemberHealth.ABSENT);
    }

    MemberHealth judge(Health health) {
        if (health.isReady()) {
            wasReady = true;
        }
        List<String> problems = health.problems().stream()
                .filter(problem -> !wasReady || problem.startsWith(BROKEN))
                .toList();
        return MemberHealth.of(new Health(problems.isEmpty(), problems, List.of()));
    }
}
