package io.muster.spring;

import io.muster.Health;
import io.muster.Muster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The readiness that a rollout waits for. It is down until the member is first ready. A lost quorum would then take every node out of the load
 * balancer, so afterwards it is down only for a broken version, and when the member has left. Thread-safe.
 */
final class RolloutReadiness implements Supplier<MemberHealth> {
    private final MemberLifecycle lifecycle;
    private final boolean isGated;
    private volatile boolean wasReady;

    /** @param isGated it is also down while the {@linkplain Muster#rolloutProblem rollout gate} is closed */
    RolloutReadiness(MemberLifecycle lifecycle, boolean isGated) {
        this.lifecycle = lifecycle;
        this.isGated = isGated;
    }

    @Override
    public MemberHealth get() {
        return lifecycle.member().map(this::judge).orElse(MemberHealth.ABSENT);
    }

    private MemberHealth judge(Muster member) {
        Health health = readiness(member);
        List<String> problems = new ArrayList<>(health.problems());
        if (isGated) {
            member.rolloutProblem().ifPresent(why -> problems.add("gate: " + why));
        }
        return MemberHealth.of(new Health(problems.isEmpty(), problems, health.warnings()));
    }

    private Health readiness(Muster member) {
        if (wasReady) {
            List<String> problems = member.serviceProblem().stream().toList();
            return new Health(problems.isEmpty(), problems, List.of());
        }
        Health health = member.health();
        if (health.isReady()) {
            wasReady = true;
        }
        return health;
    }
}
