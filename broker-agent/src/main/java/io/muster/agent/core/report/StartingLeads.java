package io.muster.agent.core.report;

import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaPhase;
import io.muster.agent.core.replica.ReplicaStatus;
import io.muster.rpc.v1.BrokerPace;
import io.muster.rpc.v1.StatusUpdate;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the partitions that this broker was granted and does not serve yet, so that the controller can pace hand-overs. Not thread-safe.
 *
 * <p>The broker has room for {@code broker.lead.concurrency} starts and a short queue, or for as many as it has completed recently. Stuck and
 * failing partitions do not count.
 */
public final class StartingLeads {
    /** The most calls that planned hand-overs may queue. They keep the threads busy while the next grants are on their way. */
    private static final int QUEUED_MAX = 16;
    /** A fast application gets as many partitions at once as it has started in this time. */
    private static final long RATE_NS = 250_000_000L;

    private final int smallestWindow;
    private final long prepareTimeoutMs;
    private final Predicate<Callback> isQueued;
    /** With the time of the grant, oldest first. */
    private final Map<LocalReplica, Long> starting = new LinkedHashMap<>();

    private final Set<LocalReplica> stuck = new HashSet<>();
    private long periodEndNs = Long.MIN_VALUE;
    private int startedInPeriod;
    private int startedInLastPeriod;
    private int settledLeaders;
    private boolean hasNewRoom;
    private @Nullable BrokerPace sent;

    public StartingLeads(AgentSettings settings, Predicate<Callback> isQueued) {
        int concurrency = settings.leadConcurrency();
        this.prepareTimeoutMs = settings.prepareTimeoutMs();
        this.smallestWindow = concurrency + Math.min(concurrency, QUEUED_MAX);
        this.isQueued = isQueued;
    }

    /** The replica has taken a step. */
    void update(LocalReplica replica, long nowNs) {
        boolean isServed = replica.phase() == ReplicaPhase.LEADING;
        if (replica.target().leads() && !isServed && replica.attempts().failures() == 0) {
            if (stuck.isEmpty() || !stuck.contains(replica)) {
                starting.putIfAbsent(replica, nowNs);
            }
        } else if (!starting.isEmpty() && starting.remove(replica) != null) {
            rollPeriod(nowNs);
            startedInPeriod += isServed ? 1 : 0;
            hasNewRoom |= starting.size() < smallestWindow;
        } else if (!stuck.isEmpty()) {
            stuck.remove(replica);
        }
    }

    private void rollPeriod(long nowNs) {
        if (nowNs >= periodEndNs) {
            startedInLastPeriod = nowNs < periodEndNs + RATE_NS ? startedInPeriod : 0;
            startedInPeriod = 0;
            periodEndNs = nowNs + RATE_NS;
        }
    }

    /** True if the controller may be waiting for the next report. */
    boolean hasNewRoom() {
        return hasNewRoom;
    }

    /** The replicas have followed an image in which this broker leads so many partitions. */
    public void count(int leaders, long nowNs) {
        for (Iterator<Map.Entry<LocalReplica, Long>> oldest =
                        starting.entrySet().iterator();
                oldest.hasNext(); ) {
            Map.Entry<LocalReplica, Long> entry = oldest.next();
            Callback call = entry.getKey().call();
            if (nowNs - entry.getValue() < ReplicaStatus.STUCK_AFTER_NS || (call != null && isQueued.test(call))) {
                break;
            }
            stuck.add(entry.getKey());
            oldest.remove();
        }
        settledLeaders = leaders - starting.size();
    }

    void repeatAll() {
        sent = null;
    }

    /** Adds the pace if it has changed. */
    public void fill(StatusUpdate.Builder update, boolean pacesStop, long nowNs) {
        rollPeriod(nowNs);
        hasNewRoom = false;
        BrokerPace pace = BrokerPace.newBuilder()
                .setSettledLeaders(settledLeaders)
                .setLeadWindow(Math.max(smallestWindow, Math.max(startedInPeriod, startedInLastPeriod)))
                .setPrepareTimeoutMs(prepareTimeoutMs)
                .setPacesStop(pacesStop)
                .build();
        if (!pace.equals(sent)) {
            sent = pace;
            update.setPace(pace);
        }
    }
}
