package io.muster.controller.liveness;

import io.muster.controller.lease.LeaseQuorum;
import io.muster.controller.lease.ReceivedReport;
import io.muster.controller.lease.VoterProgress;
import io.muster.controller.lease.VoterReports;
import io.muster.logging.SafeLogger;
import io.muster.rpc.v1.PromiseReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Collects the voters' reports during one term, and passes them to {@link MajorityLeases}. Used by the liveness thread.
 *
 * <p>The reports say how long each broker has been silent, so brokers that are lost together with a controller fail over as fast as any other.
 * The session timeouts restart if a majority's reports are half a session timeout overdue. A voter also counts silence anew if no controller has
 * polled it for a session timeout. In both cases, the voters themselves may have been paused or isolated.
 *
 * <p>The controller transfers the leadership to a voter that hears at least two brokers, and more than twice as many as it does, for one lease.
 * It resigns after about three session timeouts without reports from a majority.
 */
final class ReportPoller {
    private static final SafeLogger LOG = SafeLogger.of(ReportPoller.class);

    /** Polls per heartbeat interval while a failover waits for reports. */
    private static final int URGENT_POLLS = 8;

    /** Session timeouts between two attempts to transfer the leadership. */
    private static final int TRANSFER_TIMEOUTS = 3;

    private final LeaseQuorum quorum;
    private final Runnable wake;
    private final long startNs;
    private final Map<String, ReceivedReport> others = new ConcurrentHashMap<>();
    private final VoterProgress progress = new VoterProgress();
    private final AtomicBoolean hasNews = new AtomicBoolean();
    private final AtomicBoolean isPollRequested = new AtomicBoolean();
    private volatile @Nullable VoterReports reports;
    private OptionalLong polledNs = OptionalLong.empty();
    private boolean isUrgent = true;
    private volatile boolean isHurried;

    /** When a majority had last reported, or the term began. */
    private long informedNs;

    private long nextTransferNs;
    private OptionalLong resignNs = OptionalLong.empty();

    /** @param wake wakes the liveness thread */
    ReportPoller(LeaseQuorum quorum, Runnable wake, long nowNs) {
        this.quorum = quorum;
        this.wake = wake;
        this.startNs = nowNs;
        this.informedNs = nowNs;
        this.nextTransferNs = nowNs;
    }

    /** The newest reports; empty before the first poll. Any thread. */
    Optional<VoterReports> reports() {
        return Optional.ofNullable(reports);
    }

    /** The Raft ids of the voters without a report for {@code timeoutNs}. Any thread. */
    List<String> missing(long timeoutNs, long nowNs) {
        VoterReports current = reports;
        return current == null || nowNs - startNs < timeoutNs ? List.of() : current.missing(timeoutNs);
    }

    /** The node ids of the reporting voters that have applied nothing for {@code timeoutNs} although they are behind. Any thread. */
    List<Integer> stalled(long timeoutNs, long nowNs) {
        return progress.stalled(timeoutNs, nowNs);
    }

    /** Asks for new reports soon. Any thread. */
    void hurry() {
        isHurried = true;
        wake.run();
    }

    /** Any thread. */
    void pollNow() {
        isPollRequested.set(true);
        wake.run();
    }

    long nextNs(LivenessSettings settings, long nowNs) {
        return polledNs.isEmpty()
                ? nowNs
                : polledNs.getAsLong() + settings.heartbeatIntervalNs() / (isUrgent || isHurried ? URGENT_POLLS : 1);
    }

    /** Returns true if the failure scan is due. */
    boolean tick(BrokerTracks tracks, LivenessSettings settings, long nowNs) {
        boolean isDue = isPollRequested.getAndSet(false) || nowNs - nextNs(settings, nowNs) >= 0;
        if (isDue) {
            polledNs = OptionalLong.of(nowNs);
            isHurried = false;
            long committedOffset = tracks.image.nextOffset();
            quorum.others().askAll(report -> receive(report, committedOffset));
        }
        boolean isUninformed = nowNs - informedNs > settings.heartbeatIntervalNs() + settings.sessionTimeoutNs() / 2;
        if (isUninformed) {
            tracks.restartClocks(nowNs); // the voters may have been paused, with unread requests
        }
        boolean needsScan = (hasNews.getAndSet(false) || isDue) && evaluate(tracks, settings, nowNs);
        resignIfUninformed(isUninformed, settings, nowNs);
        return needsScan;
    }

    /** Without reports, this controller can neither fence a silent broker nor resume a lease. Another may reach the voters. */
    private void resignIfUninformed(boolean isUninformed, LivenessSettings settings, long nowNs) {
        if (!isUninformed) {
            resignNs = OptionalLong.empty();
        } else if (resignNs.isEmpty()) {
            resignNs = OptionalLong.of(nowNs + TRANSFER_TIMEOUTS * settings.sessionTimeoutNs());
        } else if (nowNs - resignNs.getAsLong() >= 0) {
            LOG.warn(
                    "This controller has had no lease reports from a majority of the voters for {} ms; transferring the leadership."
                            + " Check that the voters can reach each other's gRPC listeners.",
                    (nowNs - informedNs) / 1_000_000);
            resignNs = OptionalLong.empty();
            quorum.resign().run();
        }
    }

    private void receive(PromiseReport report, long committedOffset) {
        ReceivedReport received = stamp(report);
        others.put(report.getRaftId(), received);
        progress.add(received, committedOffset);
        hasNews.set(true);
        wake.run();
    }

    /** The clock must be read after the report was made. */
    private ReceivedReport stamp(PromiseReport report) {
        return ReceivedReport.of(report, quorum.nanoClock().getAsLong());
    }

    private boolean evaluate(BrokerTracks tracks, LivenessSettings settings, long nowNs) {
        VoterReports current = new VoterReports(stamp(quorum.own().report()), others);
        reports = current;
        if (!current.hasMajority()) {
            return false;
        }
        informedNs = BrokerTracks.later(informedNs, current.asOfNs());
        boolean needsScan = false;
        isUrgent = false;
        for (BrokerTrack track : tracks.byId.values()) {
            synchronized (track) {
                needsScan |= tracks.majority.update(track, current, settings, startNs);
                isUrgent |= awaitsReports(tracks, track, settings);
            }
        }
        Optional<Integer> better = current.betterConnectedVoter(settings.leaseNs());
        if (better.isEmpty()) {
            // The difference must last: after a short pause, this voter has unread requests.
            nextTransferNs = BrokerTracks.later(nextTransferNs, nowNs + settings.leaseNs());
        } else if (nowNs - nextTransferNs >= 0 && nowNs - tracks.clockFloorNs >= settings.sessionTimeoutNs()) {
            transfer(better.get(), settings, nowNs);
        }
        return needsScan;
    }

    private static boolean awaitsReports(BrokerTracks tracks, BrokerTrack track, LivenessSettings settings) {
        if (tracks.majority.isWithdrawn(track)) {
            // A live broker may still return in time.
            return (track.isLive() && !tracks.hold.isActive())
                    || (tracks.majority.overNs(track).isEmpty() && !tracks.image.hasNothing(track.id));
        }
        long suspectNs = track.successorWaits ? 0 : settings.sessionTimeoutNs() - 2 * settings.heartbeatIntervalNs();
        return tracks.majority.isUnheard(track, Math.max(suspectNs, settings.lateRenewalNs()));
    }

    private void transfer(int voter, LivenessSettings settings, long nowNs) {
        LOG.warn(
                "Voter {} hears more than twice as many brokers as this controller; transferring the leadership to it.",
                voter);
        nextTransferNs = nowNs + TRANSFER_TIMEOUTS * settings.sessionTimeoutNs();
        quorum.transferTo().accept(voter);
    }
}
