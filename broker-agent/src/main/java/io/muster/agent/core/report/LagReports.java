package io.muster.agent.core.report;

import io.muster.agent.core.readyset.ReadySetHandle;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicatedReplicas;
import io.muster.rpc.v1.FollowerLag;
import io.muster.rpc.v1.StatusUpdate;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;

/** Reports the lag of followers outside the ready set, which only their leader's tracker knows. Not thread-safe. */
final class LagReports {
    private static final int MAX_PER_HEARTBEAT = 1_000;

    /** Followers that are down or catching up must not hide those that need replacing. */
    private static final Comparator<FollowerLag> WORST_FIRST = Comparator.comparing(FollowerLag::getKeepsLagging)
            .thenComparingLong(FollowerLag::getStalledSeconds)
            .reversed();

    /** The leaders that have such a follower. */
    private final Set<LocalReplica> leaders = new LinkedHashSet<>();

    void update(LocalReplica replica) {
        if (replica.replication() == null) {
            return;
        }
        ReadySetHandle readySet = ReplicatedReplicas.readySetOf(replica);
        if (readySet != null && !readySet.hasAllReplicas()) {
            leaders.add(replica);
        } else {
            leaders.remove(replica);
        }
    }

    void fill(StatusUpdate.Builder update) {
        leaders.stream()
                .map(ReplicatedReplicas::readySetOf)
                .filter(Objects::nonNull)
                .flatMap(readySet -> readySet.lags().stream())
                .sorted(WORST_FIRST)
                .limit(MAX_PER_HEARTBEAT)
                .forEach(update::addLags);
    }
}
