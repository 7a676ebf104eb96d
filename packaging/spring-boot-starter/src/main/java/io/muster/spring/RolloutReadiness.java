package io.muster.spring;

import io.muster.Health;
import io.muster.Muster;
import java.util.List;
import java.util.function.Supplier;

/**
 * The readiness that a rollout waits for. It is down until the member is first ready. A lost quorum would then take every node out of the load
 * balancer, so afterwards it is down only for a broken version, and when the member has left. Thread-safe.
 */
final class RolloutReadiness implements Supplier<MemberHealth> {
    private final MemberLifecycle lifecycle;
    private volatile boolean wasReady;

    RolloutReadiness(MemberLifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    @Override
    public MemberHealth get() {
        return lifecycle.member().map(this::judge).orElse(MemberHealth.ABSENT);
    }

    private MemberHealth judge(Muster member) {
        if (wasReady) {
            List<String> problems = member.serviceProblem().stream().toList();
            return MemberHealth.of(new Health(problems.isEmpty(), problems, List.of()));
        }
        Health health = member.health();
        if (health.isReady()) {
            wasReady = true;
        }
        return MemberHealth.of(health);
    }
}
