package io.muster.agent.core.report;

import io.muster.agent.Partition;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.core.replica.DeclarationCheck;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.rollout.FailingJobs;
import io.muster.agent.core.rollout.FailureRecords;
import io.muster.agent.core.rollout.RolloutGate;
import io.muster.client.status.RenewalGap;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.ControllerFailures;
import io.muster.rpc.v1.RolloutEvidence;
import io.muster.rpc.v1.StatusUpdate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports this broker's lapses, overlaps, give-ups, failing jobs, resources that it has never served, its rollout gate and its data directory when they change. Not thread-safe, except for
 * {@link #dataChecked} and {@link #configChecked}.
 */
public final class VitalsReport {
    private static final long LAPSE_WINDOW_NS = Duration.ofMinutes(5).toNanos();
    private static final long OVERLAP_WINDOW_NS = Duration.ofHours(24).toNanos();
    private static final long GIVE_UP_WINDOW_NS = Duration.ofMinutes(1).toNanos();
    private static final int EVENTS_MAX = 1_000;

    private final Deque<Long> lapsesNs = new ArrayDeque<>();
    private final RenewalGaps gaps = new RenewalGaps();
    private final Deque<Long> overlapsNs = new ArrayDeque<>();
    private final Deque<Long> giveUpsNs = new ArrayDeque<>();
    private final FailingJobs jobs;
    private final DeclarationCheck declarations;
    private final FailureRecords failures;
    private final RolloutGate rollout;
    private RolloutEvidence sentEvidence = RolloutEvidence.getDefaultInstance();
    private ControllerFailures ofController = ControllerFailures.getDefaultInstance();
    private String lastGiveUp = "";
    private String feedProblem = "";
    private volatile String configProblem = "";
    private volatile BrokerVitals space = BrokerVitals.getDefaultInstance();
    private @Nullable BrokerVitals sent;

    /** @param replicas the live table */
    public VitalsReport(
            AgentSettings settings,
            Map<Partition, LocalReplica> replicas,
            ElectionEntries entries,
            FailingJobs jobs,
            DeclarationCheck declarations) {
        this.jobs = jobs;
        this.declarations = declarations;
        this.failures = new FailureRecords(settings);
        this.rollout = new RolloutGate(settings, replicas, entries, jobs, failures, declarations);
    }

    public RolloutGate rollout() {
        return rollout;
    }

    public FailureRecords failures() {
        return failures;
    }

    public void lapsed(long nowNs) {
        add(lapsesNs, nowNs);
    }

    /** The grace period of the last lapse has ended, and its partitions are released. It counts from now. */
    public void lapseExpired(long nowNs) {
        lapsesNs.pollLast();
        lapsed(nowNs);
    }

    /** A lease is in use again after a lapse. */
    public RenewalGap gapEnded(long lengthMs, long nowNs) {
        gaps.add(lengthMs, nowNs);
        return new RenewalGap(lengthMs, gaps.recurringMs(nowNs));
    }

    public void overlapped(long nowNs) {
        add(overlapsNs, nowNs);
    }

    /** The replica fails only until the partition has moved, so a loop from broker to broker shows only in this count. */
    public void gaveUp(Partition partition, String reason, long nowNs) {
        if (giveUpsNs.isEmpty() || nowNs - giveUpsNs.getLast() >= Nanos.ofMillis(1_000)) {
            add(giveUpsNs, nowNs);
            lastGiveUp = ApplicationText.line(partition + ": " + reason);
        }
    }

    public void feedChecked(String problem) {
        feedProblem = problem;
    }

    public void configChecked(String problem) {
        configProblem = problem;
    }

    public String dataProblem() {
        return space.getDataProblem();
    }

    public void dataChecked(long freeBytes, long totalBytes, String problem) {
        space = BrokerVitals.newBuilder()
                .setDataProblem(problem)
                .setDataFreeBytes(freeBytes)
                .setDataTotalBytes(totalBytes)
                .build();
    }

    /** Keeps them for the first update of the next session. */
    public void carry(ControllerFailures carried) {
        ofController = carried;
    }

    void repeatAll() {
        sent = null;
        sentEvidence = RolloutEvidence.getDefaultInstance();
    }

    public void fill(StatusUpdate.Builder update, long nowNs) {
        BrokerVitals vitals = jobs.addTo(space.toBuilder())
                .setRecentLapses(countSince(lapsesNs, nowNs - LAPSE_WINDOW_NS))
                .setLongestRenewalGapMs(gaps.longestMsSince(nowNs - LAPSE_WINDOW_NS))
                .setRecurringRenewalGapMs(gaps.recurringMs(nowNs))
                .setRecentOverlaps(countSince(overlapsNs, nowNs - OVERLAP_WINDOW_NS))
                .setRecentGiveUps(countSince(giveUpsNs, nowNs - GIVE_UP_WINDOW_NS))
                .addAllNeverServed(failures.report(nowNs))
                .setRefusedResource(conflict(false))
                .setUnprotectedResource(conflict(true))
                .setFeedProblem(feedProblem)
                .setOutdatedConfig(configProblem)
                .setRollout(rollout.status())
                .setLastGiveUp(giveUpsNs.isEmpty() ? "" : lastGiveUp)
                .build();
        if (sent == null && ofController.getFailuresCount() + ofController.getPendingCount() > 0) {
            update.setControllerFailures(ofController);
        }
        if (!vitals.equals(sent)) {
            sent = vitals;
            update.setVitals(vitals);
        }
        if (!rollout.evidence().equals(sentEvidence)) {
            sentEvidence = rollout.evidence();
            update.setRollout(sentEvidence);
        }
    }

    private String conflict(boolean isServed) {
        return declarations
                .firstConflict(isServed)
                .map(DeclarationCheck.Conflict::problem)
                .orElse("");
    }

    private static void add(Deque<Long> events, long nowNs) {
        events.addLast(nowNs);
        if (events.size() > EVENTS_MAX) {
            events.removeFirst();
        }
    }

    private static int countSince(Deque<Long> events, long startNs) {
        while (!events.isEmpty() && events.getFirst() - startNs < 0) {
            events.removeFirst();
        }
        return events.size();
    }
}
