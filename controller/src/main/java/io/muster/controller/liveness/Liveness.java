package io.muster.controller.liveness;

import io.muster.controller.confirm.Appends;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.FencingLimits;
import io.muster.controller.lease.BrokenLink;
import io.muster.controller.lease.LeaseQuorum;
import io.muster.controller.lease.ReceivedReport;
import io.muster.controller.lease.VoterReports;
import io.muster.controller.lease.VoterReports.Expiry;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.AddressState;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.RefusalCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Who is alive, and how long each may own. Soft state of one controller, never logged.
 *
 * <p>Four kinds of threads come here, and none waits for another: RPC threads store heartbeats at once ({@link #sessions}); the log's
 * thread reports what was applied; the liveness thread ({@link #tick}) polls the voters, asks for barriers and probes; the decision
 * loop asks who must be fenced ({@link #failures}). Because the clocks are written on arrival and leases are renewed without the
 * loop, a loop that stalls fences nobody and lets no lease lapse.
 *
 * <p>All time is the caller's monotonic clock. Thread-safe.
 */
public final class Liveness {
    private static final SafeLogger LOG = SafeLogger.of(Liveness.class);

    private final Supplier<LivenessSettings> settings;
    private final Supplier<FencingLimits> lossLimits;
    private final Appends appends;
    private final Runnable wake;
    private final CurrentTerm term;
    private final SessionRegistry sessions;
    private final FailureDetector failures;
    private final ReceivedFins fins;
    private final DeathProver prover;
    private final AddressChecks addresses;
    private final LeaseQuorum quorum;
    private final Runnable wakeLoop;

    /**
     * @param settings as of now: operators change them while this runs
     * @param lossLimits the thresholds of the fencing hold, as of now
     * @param wake called when {@link #tick} has work before {@link #nextTickNs}; from any thread
     * @param wakeLoop called when {@link FailureDetector#brokersToFence} has work before its time; from any thread
     */
    public Liveness(
            Supplier<LivenessSettings> settings,
            Supplier<FencingLimits> lossLimits,
            Appends appends,
            DeathSigns signs,
            LeaseQuorum quorum,
            Runnable wake,
            Runnable wakeLoop) {
        this.settings = settings;
        this.lossLimits = lossLimits;
        this.appends = appends;
        this.wake = wake;
        this.term = new CurrentTerm(BrokerTracks.none(settings, appends, new ReportPoller(quorum, wake, 0)));
        this.fins = new ReceivedFins(() -> settings.get().sessionTimeoutNs(), wake);
        this.prover = new DeathProver(settings, signs, fins, wake, wakeLoop);
        this.addresses = new AddressChecks(signs.dialer(), wake);
        this.quorum = quorum;
        this.wakeLoop = wakeLoop;
        this.failures = new FailureDetector(term, settings, lossLimits);
        this.sessions =
                new SessionRegistry(term, settings, quorum.own(), signs.voters(), appends, addresses, wake, wakeLoop);
    }

    /** For RPC threads. */
    public SessionRegistry sessions() {
        return sessions;
    }

    /** For RPC threads, also while this voter does not lead. */
    public ReceivedFins fins() {
        return fins;
    }

    /** For the decision loop. */
    public FailureDetector failures() {
        return failures;
    }

    // ---- the log's thread

    /** This voter leads: every live broker gets a deadline (invariant 7). */
    public void activate(long epoch, MetadataImage image, long nowNs) {
        appends.start(epoch, nowNs);
        BrokerTracks tracks =
                new BrokerTracks(epoch, image, nowNs, settings, appends, new ReportPoller(quorum, wake, nowNs));
        tracks.hold = FencingHold.of(image, lossLimits.get(), image.clockMs());
        term.begin(tracks);
        wake.run();
    }

    /** This voter leads no longer: every session ends. */
    public void deactivate(String why) {
        BrokerTracks ended = term.end();
        appends.stop();
        ended.byId.values().forEach(track -> SessionRegistry.end(track, RefusalCode.NOT_CONTROLLER, why));
    }

    /** A batch was applied. */
    public void onApplied(Applied applied, long term, long nowNs) {
        BrokerTracks tracks = this.term.tracks();
        if (!tracks.isLeading()) {
            return;
        }
        tracks.image = applied.after();
        for (ImageDelta.BrokerChange change : applied.delta().brokers()) {
            BrokerTrack replaced = tracks.follow(change, applied.offset(), nowNs);
            if (replaced != null) {
                SessionRegistry.end(
                        replaced, RefusalCode.STALE_EPOCH, "Broker " + replaced.id + " was re-registered or removed.");
            }
        }
        appends.applied(applied.offset(), term);
        if (applied.before().leases() != applied.after().leases()) {
            tracks.poller.hurry();
        }
        boolean isTimedAnew = applied.before().settings() != applied.after().settings();
        if (isTimedAnew
                || applied.before().fencingLiftedUntilMs() != applied.after().fencingLiftedUntilMs()) {
            // What was due by the old timings may be due sooner.
            tracks.attention.set(true);
        }
        if (isTimedAnew || !tracks.waiting.isEmpty()) {
            wake.run();
        }
    }

    /** A barrier was applied. */
    public void onBarrier(long term, long barrierId) {
        if (appends.barrierApplied(barrierId, term)) {
            wake.run();
        }
    }

    // ---- the liveness thread

    /** Answers heartbeats, asks for a barrier, probes silent brokers, and notices when this process was paused. */
    public void tick(long nowNs) {
        BrokerTracks tracks = term.tracks();
        if (!tracks.isLeading()) {
            return;
        }
        if (tracks.pauses.isOverdue(nowNs)) {
            LOG.warn(
                    "This controller was paused for over half a session timeout. Resetting all session timeouts, because unread heartbeats may be queued.");
            tracks.restartClocks(nowNs);
        }
        tracks.pauses = BrokerTracks.pauseDetector(settings.get(), nowNs);
        HeartbeatAnswers.sendConfirmed(tracks);
        if (nowNs - nextRefreshNs(tracks) >= 0) {
            tracks.refreshedNs = nowNs;
            HeartbeatAnswers.refresh(tracks, quorum.own());
        }
        tracks.waiting.barrierIfNeeded(nowNs);
        prover.probe(tracks, nowNs);
        addresses.check(tracks, nowNs);
        if (tracks.poller.tick(tracks, settings.get(), nowNs)) {
            tracks.attention.set(true);
            wakeLoop.run();
        }
    }

    /** Somewhat less than an interval, so that it shares the wake-up of a poll. */
    private long nextRefreshNs(BrokerTracks tracks) {
        return tracks.refreshedNs + settings.get().heartbeatIntervalNs() * 3 / 4;
    }

    /** When {@link #tick} is due at the latest, if it is not woken. */
    public long nextTickNs(long nowNs) {
        BrokerTracks tracks = term.tracks();
        long pauseCheckNs = nowNs + settings.get().sessionTimeoutNs() / 8;
        if (!tracks.isLeading()) {
            return pauseCheckNs;
        }
        long next = Math.min(pauseCheckNs, tracks.waiting.nextNs(nowNs));
        next = Math.min(next, tracks.refreshedNs + settings.get().heartbeatIntervalNs());
        next = Math.min(next, Math.min(addresses.nextNs(tracks, nowNs), tracks.poller.nextNs(settings.get(), nowNs)));
        return Math.max(nowNs, Math.min(next, prover.nextNs(tracks, pauseCheckNs, nowNs)));
    }

    // ---- people and meters, any thread

    /** What is known of a broker's life. */
    public BrokerLiveness view(int broker, long nowNs) {
        BrokerTracks tracks = term.tracks();
        BrokerTrack track = tracks.byId.get(broker);
        if (track == null) {
            return BrokerLiveness.UNKNOWN;
        }
        synchronized (track) {
            track.followRest(quorum.own());
            long contact = track.heard ? Math.max(0, (nowNs - track.lastContactNs) / 1_000_000) : -1;
            long lease = track.isLive() ? Math.max(0, (tracks.majority.endNs(track) - nowNs) / 1_000_000) : 0;
            AddressState address = track.sink == null ? AddressState.ADDRESS_STATE_UNSPECIFIED : track.address.told;
            String version = track.sink == null ? "" : track.sink.version();
            boolean isConfirmed = tracks.poller
                    .reports()
                    .filter(reports -> reports.isRenewedSince(
                            broker, track.epoch, nowNs - settings.get().leaseNs()))
                    .isPresent();
            return new BrokerLiveness(
                    contact,
                    lease,
                    isConfirmed,
                    track.sink != null,
                    address,
                    track.address.wasVerified,
                    version,
                    track.skippedNs);
        }
    }

    /** The links over which no lease request has arrived for a session timeout, in order of broker and voter. */
    public List<BrokenLink> brokenLinks(long nowNs) {
        BrokerTracks tracks = term.tracks();
        VoterReports reports = tracks.poller.reports().orElse(null);
        if (reports == null) {
            return List.of();
        }
        long recentNs = settings.get().lateRenewalNs();
        long timeoutNs = settings.get().sessionTimeoutNs();
        return tracks.byId.values().stream()
                .filter(track -> (track.heard && nowNs - track.lastContactNs < recentNs)
                        || reports.isHeardByAny(track.id, track.epoch, recentNs))
                .flatMap(
                        track -> reports.votersNotHearing(track.id, track.epoch, track.knownSinceNs, timeoutNs).stream()
                                .map(voter -> new BrokenLink(voter, track.id)))
                .sorted(Comparator.comparingInt(BrokenLink::broker).thenComparingInt(BrokenLink::voter))
                .toList();
    }

    /** The voters' reports show that this controller still led at {@code atNs}, so a new session need not wait for slow disks. */
    public void onTermConfirmed(long atNs) {
        term.tracks().waiting.confirm(atNs);
    }

    /** Asks the voters for their reports without waiting for the next poll. */
    public void refreshReports() {
        term.tracks().poller.pollNow();
    }

    /** The voters' reports that have arrived since {@code sinceNs}. */
    public List<ReceivedReport> reportsSince(long sinceNs) {
        return term.tracks()
                .poller
                .reports()
                .map(reports -> reports.since(sinceNs))
                .orElse(List.of());
    }

    /** The Raft ids of the voters from which this controller has had no report for a session timeout. */
    public List<String> votersWithoutReport(long nowNs) {
        return term.tracks().poller.missing(settings.get().sessionTimeoutNs(), nowNs);
    }

    /** The node ids of the voters that are behind, and have applied nothing for a session timeout. */
    public List<Integer> stalledVoters(long nowNs) {
        return term.tracks().poller.stalled(settings.get().sessionTimeoutNs(), nowNs);
    }

    /** Reports the id of each broker with a session, and the path of the connections in both directions. */
    public void forEachPath(BiConsumer<Integer, ConnectionPath> action) {
        for (BrokerTrack track : term.tracks().byId.values()) {
            synchronized (track) {
                if (track.sink != null) {
                    ConnectionPath session = track.sink.path();
                    boolean isOneWay = session == ConnectionPath.CONNECTION_DIRECT && track.address.isIndirect();
                    action.accept(track.id, isOneWay ? ConnectionPath.CONNECTION_INDIRECT : session);
                }
            }
        }
    }

    /** Brokers with a session that are not reachable at their advertised address; a broker that has just come is not counted. */
    public int unreachableAddresses() {
        int count = 0;
        for (BrokerTrack track : term.tracks().byId.values()) {
            synchronized (track) {
                count += track.sink != null && track.isUnreachable() ? 1 : 0;
            }
        }
        return count;
    }

    /** The end of a withdrawn lease according to the voters' reports (invariant 24); for tests. */
    public Optional<Expiry> expiry(Broker broker) {
        BrokerTracks tracks = term.tracks();
        BrokerTrack track = tracks.track(broker.id(), broker.epoch());
        if (track == null) {
            return Optional.empty();
        }
        synchronized (track) {
            return Optional.ofNullable(tracks.majority.expiry(track));
        }
    }

    /** Live brokers without a deadline: always none (invariant 7); for tests. */
    public List<Integer> liveWithoutDeadline(MetadataImage image) {
        BrokerTracks tracks = term.tracks();
        List<Integer> missing = new ArrayList<>();
        if (tracks.isLeading()) {
            for (Broker broker : image.brokers()) {
                BrokerTrack track = tracks.track(broker.id(), broker.epoch());
                if (broker.isLive() && (track == null || !track.isLive())) {
                    missing.add(broker.id());
                }
            }
        }
        return missing;
    }

    /** Heartbeats that arrived since the start of the process. */
    public long heartbeats() {
        return sessions.heartbeats();
    }

    /** Leases that this voter has promised since the start of the process. */
    public long leaseRenewals() {
        return quorum.own().granted();
    }

    /** Barriers handed to the log since the start of the process. */
    public long barriers() {
        return appends.barriers();
    }
}
