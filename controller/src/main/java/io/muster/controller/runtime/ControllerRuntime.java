package io.muster.controller.runtime;

import io.muster.controller.confirm.Appends;
import io.muster.controller.confirm.StrictReads;
import io.muster.controller.confirm.TermConfirmations;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.MetadataQuota;
import io.muster.controller.decide.PieceLimits;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.cluster.RaiseLevel;
import io.muster.controller.decide.handover.ElectLeader;
import io.muster.controller.decide.operation.Forgetting;
import io.muster.controller.duties.Duties;
import io.muster.controller.duties.RaiseCheck;
import io.muster.controller.lease.LeaseQuorum;
import io.muster.controller.lease.Promises;
import io.muster.controller.lease.ReportSource;
import io.muster.controller.liveness.DeathSigns;
import io.muster.controller.liveness.Liveness;
import io.muster.controller.loop.DecisionLoop;
import io.muster.controller.observed.DepartedBrokers;
import io.muster.controller.observed.Observation;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.observed.UnservedTime;
import io.muster.controller.session.BrokerSession;
import io.muster.controller.session.CheckpointQueue;
import io.muster.controller.session.ControllerStatus;
import io.muster.controller.session.ControllerWatchers;
import io.muster.controller.session.ReportBudget;
import io.muster.controller.session.ReportedCopies;
import io.muster.controller.session.ReportedPositions;
import io.muster.controller.session.SessionContext;
import io.muster.controller.session.SessionPeer;
import io.muster.controller.session.SessionRelays;
import io.muster.controller.submit.Submitter;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.MetadataLog;
import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.ControllerNotice;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.EpochStart;
import io.muster.rpc.v1.PromiseReport;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The controller without its threads: the decision loop, liveness and sessions, wired to one another and to the log. A
 * shell ({@link ControllerThreads}) or a simulation gives it time and calls {@link #poll} and {@link #tick}.
 *
 * <p>{@link #poll} belongs to the loop's thread, {@link #tick} to the liveness thread; the rest is thread-safe. What the log
 * reports reaches liveness at once, on the log's thread, and the decision loop through its queue.
 */
public final class ControllerRuntime implements LogListener, Submitter, ControllerStatus {
    /** Heartbeat intervals for which a round of reports counts as recent. */
    private static final int RECENT_HEARTBEATS = 3;

    private final SettingsInForce settings;
    private final MetadataLog log;
    private final Environment environment;
    private final BiConsumer<String, Throwable> onFailure;
    private final Appends appends;
    private final Promises promises;
    private final Liveness liveness;
    private final StrictReads strictReads;
    private final DepartedBrokers departed;
    private final TermConfirmations confirmations = new TermConfirmations();
    private final DecisionLoop loop;
    private final SessionContext sessions;
    private final ControllerWatchers watchers;
    private final UnservedTime unservedTime = new UnservedTime();
    private final ReportedPositions positions = new ReportedPositions();
    private final ReportedCopies copies = new ReportedCopies(positions);
    private volatile Leadership leadership = Leadership.NONE;
    private volatile IntFunction<Optional<String>> endpointOf =
            id -> image().broker(id).map(Broker::endpoint);
    private volatile Supplier<ControllerNotice.Builder> voters = ControllerNotice::newBuilder;
    private volatile ReportSource otherVoters = ReportSource.NONE;
    private volatile RaiseCheck raiseCheck = () -> CompletableFuture.completedStage(Optional.empty());
    private volatile MetadataQuota quota = MetadataQuota.UNLIMITED;
    private volatile long epoch;
    private volatile EpochStart epochStart = EpochStart.getDefaultInstance();
    private volatile boolean isSuperseded;
    private volatile ObservedStatus observed;

    /**
     * @param onFailure hears that the log cannot go on; the process must end
     */
    public ControllerRuntime(
            ControllerSettings settings,
            String clusterId,
            MetadataLog log,
            DeathSigns signs,
            Environment environment,
            ControllerEvents events,
            BiConsumer<String, Throwable> onFailure) {
        SettingsInForce inForce = new SettingsInForce(settings, log::image);
        this.settings = inForce;
        this.log = log;
        this.environment = environment;
        this.onFailure = onFailure;
        this.appends = new Appends(log);
        this.promises = new Promises(
                () -> isSuperseded ? Optional.empty() : log.voterView(),
                () -> log.leadership().epoch(),
                environment.nanoClock());
        this.liveness = new Liveness(
                () -> inForce.now().liveness(),
                () -> inForce.now().lossLimits(),
                appends,
                signs,
                new LeaseQuorum(promises, this::askVoters, log::transferTo, log::resign, environment.nanoClock()),
                environment.wakeLiveness(),
                environment.wakeLoop());
        this.departed = new DepartedBrokers((image, broker) ->
                Forgetting.appliesTo(image, broker, inForce.now().duties().forgetAfterMs()));
        this.observed = ObservedStatus.none(liveness::view, departed);
        this.strictReads = new StrictReads(appends, environment.wakeLiveness());
        this.loop = new DecisionLoop(
                settings.loop(),
                appends,
                (queue, image, nowNs) -> new Duties(
                        () -> inForce.now().duties(),
                        clusterId,
                        settings.formatLevel(),
                        () -> raiseCheck.objection().whenCompleteAsync((objection, error) -> {}, environment.loop()),
                        liveness.failures(),
                        observed(),
                        queue,
                        events,
                        image,
                        nowNs),
                environment.loop(),
                environment.nanoClock(),
                this::decisionContext,
                environment.maker(),
                events);
        this.sessions = new SessionContext(
                () -> inForce.now().sessions(),
                clusterId,
                liveness.sessions(),
                this,
                this,
                new ReportBudget(),
                new CheckpointQueue(this, environment.wakeLoop()),
                this::observed,
                positions,
                copies,
                promises.dataStamps()::of,
                new SessionRelays(this));
        this.watchers = new ControllerWatchers(
                () -> voters.get()
                        .setControllerEpoch(epoch)
                        .setGeneration(generation())
                        .build(),
                liveness.fins());
    }

    private long generation() {
        long offset = image().nextOffset();
        return offset == 0 ? 0 : Generation.of(offset);
    }

    private void askVoters(Consumer<PromiseReport> onReport) {
        long askedNs = environment.nanoClock().getAsLong();
        confirmSessions(); // a quorum of one gets no report
        otherVoters.askAll(report -> {
            confirmations.add(report, askedNs);
            confirmSessions();
            onReport.accept(report);
        });
    }

    /** The clock is read first and the age is rounded up, so the confirmed time is never too late. */
    private void confirmSessions() {
        long nowNs = environment.nanoClock().getAsLong();
        confirmationAgeMs().ifPresent(ageMs -> liveness.onTermConfirmed(nowNs - TimeUnit.MILLISECONDS.toNanos(ageMs)));
    }

    private DecisionContext decisionContext(MetadataImage image, long clockMs, int pieceBytes) {
        long nowNs = environment.nanoClock().getAsLong();
        observed.recentFailures().absorb(image, nowNs);
        Observation observation = observe(image);
        boolean isNew = observed.termAgeNs(nowNs) < settings.now().registrationWaitNs();
        return context(clockMs, pieceBytes).withReports(observation, copies.view(image, observation, isNew, nowNs));
    }

    /** What a decision would see now, for explanations and forecasts. Any thread. */
    public DecisionContext context(Observation observation) {
        return context(loop.clockMs(observation.image()), PieceLimits.BYTES)
                .withReports(observation, CopyReports.ASSUMED);
    }

    /** The cluster's clock, which is no earlier than in {@code image}. Any thread may call this. */
    public long clockMs(MetadataImage image) {
        return loop.clockMs(image);
    }

    private DecisionContext context(long clockMs, int pieceBytes) {
        return new DecisionContext(clockMs, pieceBytes)
                .withQuota(quota)
                .withLimits(settings.now().duties().limits())
                .withHold(liveness.failures().hold());
    }

    // ---- commands

    @Override
    public <R> CompletionStage<R> submit(Command<R> command) {
        if (epoch == 0) {
            return CompletableFuture.failedStage(DecisionLoop.notController());
        }
        return RaiseLevel.isNeeded(image())
                ? CompletableFuture.failedStage(new MusterException(ErrorCode.OVERLOADED, RaiseLevel.PENDING))
                : loop.submit(command);
    }

    /** Commands that wait: on their way to the loop, or in it. An estimate when read from another thread. */
    public int queueSize() {
        return loop.queueSize();
    }

    @Override
    public boolean isActive() {
        return epoch != 0;
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public EpochStart epochStart() {
        return epochStart;
    }

    @Override
    public int controllerId() {
        return leadership.leaderId();
    }

    @Override
    public boolean isVoter(int node) {
        return log.replication().voters().stream().anyMatch(voter -> voter.nodeId() == node);
    }

    @Override
    public boolean isVoterDirectory(int node, String directoryId) {
        return log.replication().voters().stream()
                .anyMatch(voter -> voter.nodeId() == node && voter.directoryId().equals(directoryId));
    }

    public Leadership leadership() {
        return leadership;
    }

    /** Says how a voter's gRPC listener is found by its node id; by default it is that of the broker in its process. */
    public void findEndpointsBy(IntFunction<Optional<String>> finder) {
        endpointOf = finder;
    }

    @Override
    public String controllerEndpoint() {
        Leadership known = leadership;
        return known.leaderId() < 0 ? "" : endpointOf.apply(known.leaderId()).orElse("");
    }

    @Override
    public MetadataImage image() {
        return log.image();
    }

    /**
     * Completes when {@link #image} holds every change that any controller acknowledged before this call; fails with
     * NOT_CONTROLLER if this voter cannot prove that it still leads. Completes on the liveness thread: do not block in it.
     */
    public CompletionStage<@Nullable Void> confirm() {
        return strictReads.confirm(environment.nanoClock().getAsLong());
    }

    /** {@link #image} holds every change that was acknowledged this long ago. Empty unless a majority has recently confirmed this controller. */
    public OptionalLong confirmationAgeMs() {
        long nowNs = environment.nanoClock().getAsLong();
        Leadership current = log.leadership();
        long ageNs = log.voterView()
                .filter(view -> current.isLocal())
                .map(view -> confirmations.ageNs(view, current.epoch(), nowNs))
                .orElse(Long.MAX_VALUE);
        return ageNs <= RECENT_HEARTBEATS * settings.now().liveness().heartbeatIntervalNs()
                ? OptionalLong.of(TimeUnit.NANOSECONDS.toMillis(ageNs) + 1)
                : OptionalLong.empty();
    }

    /** What is in force now: what this node is configured with, and the cluster's settings over it. */
    public ControllerSettings settings() {
        return settings.now();
    }

    public MetadataQuota quota() {
        return quota;
    }

    /** Applies from the next decision on. */
    public void setQuota(MetadataQuota current) {
        quota = current;
    }

    public MetadataLog log() {
        return log;
    }

    public DecisionLoop loop() {
        return loop;
    }

    public Liveness liveness() {
        return liveness;
    }

    /** This voter's part in renewing leases. */
    public Promises promises() {
        return promises;
    }

    /** Says how the controller reaches the other voters for their reports. */
    public void collectReportsFrom(ReportSource source) {
        otherVoters = source;
    }

    /** Says how the controller finds the voters that could not read a raised log. */
    public void checkRaiseBy(RaiseCheck check) {
        raiseCheck = check;
    }

    /** See {@link Appends#commitWaitNs}. */
    public long commitWaitNs(long nowNs) {
        return appends.commitWaitNs(nowNs);
    }

    /** The node ids of the voters that answer, but apply no batch or take no entry although they are behind. */
    public List<Integer> stalledVoters(long nowNs) {
        return Stream.concat(liveness.stalledVoters(nowNs).stream(), log.votersTakingNoEntries().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** The node ids of the voters that have responded over Raft long after their last lease report, in order. */
    public List<Integer> runningVotersWithoutReport(long nowNs) {
        List<String> raftIds = liveness.votersWithoutReport(nowNs);
        if (raftIds.isEmpty()) {
            return List.of();
        }
        long recentMs = settings().liveness().sessionTimeoutNs() / 1_000_000 / 2;
        Set<Integer> running = Voters.of(log.replication().voters(), recentMs).running();
        return log.seats().stream()
                .filter(seat -> raftIds.contains(seat.raftId()))
                .map(VoterSeat::nodeId)
                .filter(running::contains)
                .sorted()
                .toList();
    }

    /** A stream was opened; the session speaks through {@code peer}. */
    public BrokerSession newSession(SessionPeer peer) {
        return new BrokerSession(sessions, peer);
    }

    /** The sessions that this voter forwards while it is a follower. */
    public SessionRelays relays() {
        return sessions.relays();
    }

    /** The brokers that watch this voter for a change of controller. */
    public ControllerWatchers watchers() {
        return watchers;
    }

    /** Says which voter this is and where the voters listen, for the notices to watchers. */
    public void describeVotersBy(Supplier<ControllerNotice.Builder> notices) {
        voters = notices;
    }

    /** The id of this cluster. */
    public String clusterId() {
        return sessions.clusterId();
    }

    /** The brokers' reports in the current term. */
    public ObservedStatus observed() {
        return observed;
    }

    /** A committed image together with what the brokers report now. */
    public Observation observe(MetadataImage image) {
        return observed.observe(
                image,
                environment.nanoClock().getAsLong(),
                environment.wallClock().getAsLong());
    }

    public UnservedTime unservedTime() {
        return unservedTime;
    }

    /** The positions that the replicas of a replicated partition have reported, the best first. */
    public List<ReplicaPosition> positions(MetadataImage image, PartitionState partition) {
        return positions.of(image, partition, environment.nanoClock().getAsLong());
    }

    /** The election that an operator asks for, with the positions that are known now. */
    public ElectLeader election(ElectLeaderRequest request) {
        MetadataImage image = image();
        long nowNs = environment.nanoClock().getAsLong();
        return new ElectLeader(
                request,
                image.resource(request.getResource())
                        .map(resource -> positions.of(image, resource, nowNs))
                        .orElse(List.of()));
    }

    // ---- for those who have threads and clocks

    /** Does what the decision loop has to do now. On the loop's thread. */
    public void poll() {
        sessions.checkpoints().submitDue(environment.nanoClock().getAsLong());
        loop.poll(environment.nanoClock().getAsLong(), environment.wallClock().getAsLong());
        observed.sample(
                this::image,
                unservedTime,
                environment.nanoClock(),
                environment.wallClock().getAsLong());
    }

    /** When {@link #poll} is due at the latest; {@link Long#MAX_VALUE} when nothing is. */
    public long nextPollNs() {
        long nowNs = environment.nanoClock().getAsLong();
        return Math.min(
                Math.min(loop.nextDeadlineNs(nowNs), observed.nextSampleNs()),
                sessions.checkpoints().nextNs(nowNs));
    }

    /** Does what liveness has to do now. On the liveness thread. */
    public void tick() {
        long nowNs = environment.nanoClock().getAsLong();
        liveness.tick(nowNs);
        strictReads.tick(nowNs);
    }

    /** When {@link #tick} is due at the latest. */
    public long nextTickNs() {
        return liveness.nextTickNs(environment.nanoClock().getAsLong());
    }

    // ---- what the log says

    @Override
    public void onApplied(Applied applied, long term) {
        liveness.onApplied(applied, term, environment.nanoClock().getAsLong());
        if (applied.before().leases() != applied.after().leases()) {
            promises.onLeasesChanged();
        }
        observed.onApplied(applied);
        strictReads.onApplied();
        if (isActive()) { // a follower's loop needs no batch: a leadership begins with a whole image
            environment
                    .loop()
                    .execute(() -> loop.onApplied(
                            applied, term, environment.nanoClock().getAsLong()));
        }
    }

    @Override
    public void onBarrier(long term, long barrierId) {
        liveness.onBarrier(term, barrierId);
        strictReads.onApplied();
        environment.loop().execute(() -> loop.onBarrier(term, barrierId));
    }

    @Override
    public void onImageReplaced(MetadataImage image) {
        environment
                .loop()
                .execute(() ->
                        loop.onImageReplaced(image, environment.nanoClock().getAsLong()));
    }

    /** Deactivates the controller permanently, even if Raft elects this voter again before it is closed. */
    public void supersede() {
        isSuperseded = true;
        onNotLeading("the quorum has a newer generation");
    }

    @Override
    public void onLeading(long newEpoch, MetadataImage image) {
        if (!isSuperseded) {
            activate(newEpoch, image);
        }
        if (isSuperseded) { // another thread may have set it during the activation
            supersede();
        }
    }

    private void activate(long newEpoch, MetadataImage image) {
        long nowNs = environment.nanoClock().getAsLong();
        liveness.deactivate("This node was re-elected in epoch " + newEpoch + ".");
        liveness.activate(newEpoch, image, nowNs);
        observed = ObservedStatus.begin(
                liveness::view,
                () -> settings.now().liveness().leaseNs(),
                environment.wakeLoop(),
                departed,
                image,
                nowNs);
        strictReads.start(newEpoch, nowNs);
        epochStart = EpochStart.newBuilder()
                .setEpoch(newEpoch)
                .setOffset(image.nextOffset())
                .setPreviousEpoch(image.controllerEpoch())
                .build();
        epoch = newEpoch;
        environment.loop().execute(() -> loop.onLeading(newEpoch, image, nowNs));
        watchers.announce();
    }

    @Override
    public void onNotLeading(String why) {
        epoch = 0;
        liveness.deactivate("This node does not lead the quorum: " + why);
        observed = ObservedStatus.none(liveness::view, departed);
        strictReads.stop();
        environment.loop().execute(() -> loop.onNotLeading(why));
    }

    @Override
    public void onLeaderKnown(Leadership newLeadership) {
        leadership = newLeadership;
        environment.loop().execute(relays()::onLeaderChanged);
        environment.loop().execute(watchers::announce); // a broker may not watch that voter yet
    }

    @Override
    public void onFailure(String reason, Throwable cause) {
        onFailure.accept(reason, cause);
    }
}
