package io.muster.agent.core.call;

import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.replica.LocalReplica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which calls of {@code lead} may run at the same time. A suspected partition, one that may have killed its owner, starts
 * after all others and alone: if this process dies too, it is known which partition did it, and no other start is lost. Nobody
 * waits for longer than a second, so that a {@code lead} that hangs does not stop the rest. Not thread-safe.
 */
public final class LeadAdmission {
    /** The least suspected first. */
    public static final Comparator<LocalReplica> LEAST_SUSPECTED_FIRST = Comparator.comparingInt(LocalReplica::strikes);

    private static final long MAX_WAIT_NS = 1_000_000_000L;

    private final Set<LocalReplica> starting = new HashSet<>();
    /** Those of them that were suspected when they began, and when that was. */
    private final Map<LocalReplica, Long> suspected = new LinkedHashMap<>();

    private final Set<LocalReplica> waiting = new LinkedHashSet<>();
    private long newestStartNs;

    /** Whether {@code lead} may be called now. If not, the replica waits and is among the next {@link #takeWaiting}. */
    public boolean admits(LocalReplica replica, long nowNs) {
        boolean mustWait = false;
        if (replica.strikes() > 0) {
            mustWait = !starting.isEmpty() && nowNs - newestStartNs < MAX_WAIT_NS;
        } else {
            for (long startedNs : suspected.values()) {
                mustWait |= nowNs - startedNs < MAX_WAIT_NS;
            }
        }
        if (mustWait) {
            waiting.add(replica);
        } else {
            waiting.remove(replica);
        }
        return !mustWait;
    }

    public void started(LocalReplica replica, long nowNs) {
        starting.add(replica);
        newestStartNs = nowNs;
        if (replica.strikes() > 0) {
            suspected.put(replica, nowNs);
        }
    }

    /**
     * {@code lead} has returned.
     *
     * @return true if replicas that waited for it should ask again
     */
    public boolean ended(LocalReplica replica) {
        suspected.remove(replica);
        return starting.remove(replica) && !waiting.isEmpty() && (starting.isEmpty() || suspected.isEmpty());
    }

    /** Removes and returns those that wait, the least suspected first. Each must ask again. */
    public List<LocalReplica> takeWaiting() {
        List<LocalReplica> all = new ArrayList<>(waiting);
        waiting.clear();
        all.sort(LEAST_SUSPECTED_FIRST);
        return all;
    }

    /** When those that wait should ask again at the latest; {@link Nanos#NEVER} if nobody waits. */
    public long nextNs() {
        if (waiting.isEmpty() || starting.isEmpty()) {
            return Nanos.NEVER;
        }
        return newestStartNs + MAX_WAIT_NS;
    }

    public void forget(LocalReplica replica) {
        waiting.remove(replica);
    }
}
