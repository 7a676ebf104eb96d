package io.muster.agent.core.session;

import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.AgentOutputs;
import io.muster.client.locate.ControllerFinder;
import io.muster.client.locate.Reachability;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.NodeRemovedException;
import io.muster.metadata.record.PeerVersion;
import io.muster.rpc.v1.AddressState;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.Registered;
import io.muster.rpc.v1.SessionRefused;
import io.muster.text.OneLine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/**
 * Finds the controller, registers this broker with it, and finds the next one when the session ends or is refused.
 * Each registration lists the endpoints that did not respond, so a follower can relay the session as part of the same search.
 * Thread-safe, for {@code AgentCore.keepAlive}.
 */
public final class ControllerLink {
    private static final SafeLogger LOG = SafeLogger.of(ControllerLink.class);

    private static final long MAX_PAUSE_JOINING_NS = Nanos.ofMillis(1000);
    /** Shorter once the broker has registered: it may own work, and its lease is running. */
    private static final long MAX_PAUSE_REGISTERED_NS = Nanos.ofMillis(250);

    private static final long REFUSED_PAUSE_NS = Nanos.ofMillis(500);

    /** After a voter has said that there is no controller yet. The first one announces itself, which ends this pause. */
    private static final long FIRST_ELECTION_PAUSE_NS = Nanos.ofMillis(2_000);

    private static final String UPGRADE_STEPS = " To upgrade from " + PeerVersion.PREVIOUS + ", " + PeerVersion.FINALIZE
            + ". From an earlier release, " + PeerVersion.FULL_STOP + ".";

    private final AgentSettings settings;
    private final int me;
    private final ControllerFinder finder;
    private final Session session;
    private final DirectProbe probe;
    private final AgentOutputs outputs;
    private final ForeignServers foreign = new ForeignServers();
    /** The endpoints at which the last attempt got no response, since the last direct session. */
    private final Set<String> unreachable = new TreeSet<>();

    private long brokerEpoch = -1;
    /** Of the controller of the last session, or of a later one that has announced itself. */
    private long controllerEpoch;
    /** Of the open session; -1 if that is not known. */
    private volatile int controllerId = -1;
    /** The epoch of the last announcement. */
    private long announcedEpoch = -1;

    /** The next attempt follows an announcement. */
    private boolean followsAnnouncement;
    /**
     * No attempt without a hint starts before this time. A new controller announces itself, and hundreds of brokers that poll the voters
     * would delay its election. So the search proceeds as if each stream had timed out, even if it failed sooner.
     */
    private long searchFromNs = Long.MIN_VALUE;
    /** The last heartbeat, without its reports. */
    private Heartbeat lastHeartbeat = Heartbeat.getDefaultInstance();

    /** Since when the controller refuses this broker for a reason that may pass. */
    private long refusedSinceNs = Nanos.NEVER;

    /** The endpoint that has last told this process to register later; empty if none has. */
    private String postponedBy = "";

    /** According to the last image, an earlier process of this broker may own partitions. */
    private boolean hasPredecessor;

    private String lastProblem = "";
    private String addressProblem = "";
    private boolean wasAddressVerified;
    /** The last refusal for another cluster, log or version; empty after a registration. */
    private String lastMismatch = "";
    /** The last controller's lease, so that a difference from this node's setting is logged once. */
    private long controllersLeaseMs;

    /** @param random for the jitter of reconnects */
    public ControllerLink(AgentSettings settings, AgentOutputs outputs, RandomGenerator random) {
        this.settings = settings;
        this.me = settings.nodeId();
        this.outputs = outputs;
        this.finder = new ControllerFinder(settings.voters()::endpoints, me, random);
        this.session = new Session(settings, outputs, random);
        this.probe = new DirectProbe(outputs, session::newStream, random);
    }

    // ---- the stream

    /** From now on a controller is looked for. */
    public synchronized void start(long nowNs) {
        finder.holdOff(nowNs, 0);
    }

    /** False for a stream that was given up: whatever it still says is ignored. */
    public synchronized boolean isCurrent(long stream) {
        return session.isCurrent(stream);
    }

    /** A stream is open: asks to be registered. A direct stream replaces a relayed session. */
    public synchronized void connected(long stream, MetadataImage image, long nowNs) {
        if (probe.claim(stream)) {
            String controller = probe.endpoint();
            finder.hint(session.endpoint()); // the fallback
            close();
            session.adopt(stream, controller, nowNs);
        }
        if (session.isCurrent(stream) && session.phase() == SessionPhase.CONNECTING) {
            unreachable.remove(session.endpoint());
            session.connected(image, unreachable, brokerEpoch >= 0, nowNs);
        }
    }

    /** The stream could not be opened, has ended, or has timed out. */
    public synchronized void disconnected(String reason, long nowNs) {
        if (!isOpen()) {
            unreachable.add(session.endpoint());
        }
        lost(reason, "", nowNs);
    }

    /** A voter says that it is the controller. If that is news, it is tried at once, whatever this broker is waiting for. */
    public synchronized void announced(String endpoint, long epoch, long nowNs) {
        announcedEpoch = epoch;

        if (epoch <= controllerEpoch) {
            return;
        }
        controllerEpoch = epoch;
        searchFromNs = Long.MIN_VALUE;
        finder.succeeded();
        finder.hint(endpoint); // also repeats an attempt in progress there, which may have arrived too early
        if (isOpen() || !endpoint.equals(session.endpoint())) {
            followsAnnouncement = true;
            lost("the controller of epoch " + epoch + " is at " + endpoint, endpoint, nowNs);
        }
    }

    /** Repeats a postponed registration as soon as the image shows that the previous process can be replaced. */
    public synchronized void follow(MetadataImage image, long nowNs) {
        boolean hadPredecessor = hasPredecessor;
        hasPredecessor = brokerEpoch < 0 && image.mayOwn(me);
        if (hadPredecessor && !hasPredecessor && brokerEpoch < 0 && !postponedBy.isEmpty()) {
            finder.retryAt(postponedBy, nowNs);
        }
    }

    /** Gives up a session that does not answer, and opens the next one when it is time. */
    public synchronized void tick(long nowNs) {
        if (session.isOverdue(nowNs)) {
            disconnected(session.overdue(), nowNs);
        }
        if (session.phase() == SessionPhase.CLOSED && nowNs >= nextAttemptNs()) {
            session.open(finder.take(), followsAnnouncement, nowNs);
            followsAnnouncement = false;
            searchFromNs = Math.max(searchFromNs, session.deadlineNs());
        }
        probe.tick(nowNs);
    }

    /** When {@link #tick} or a heartbeat is due; {@link Nanos#NEVER} for never. */
    public synchronized long nextNs(boolean urgent) {
        return session.phase() == SessionPhase.CLOSED
                ? nextAttemptNs()
                : Math.min(probe.nextNs(), Math.min(session.deadlineNs(), session.nextHeartbeatNs(urgent)));
    }

    /** @param nextController the controller according to a voter; empty if unknown */
    private void lost(String reason, String nextController, long nowNs) {
        if (isOpen()) {
            LOG.info("Broker {} epoch {}: session with {} ended: {}", me, brokerEpoch, session.endpoint(), reason);
        } else {
            LOG.debug("Broker {}: no session with {}: {}", me, session.endpoint(), reason);
        }
        lastProblem = reason;
        if (!nextController.isEmpty()) {
            searchFromNs = Long.MIN_VALUE;
        }
        if (!finder.hasHint()) {
            // Only the connection may have failed, and then no announcement follows.
            boolean retries = nextController.isEmpty() && isOpen() && getsAnnouncements();
            finder.hint(retries ? session.endpoint() : nextController);
        }
        close();
        finder.failed(nowNs, brokerEpoch >= 0 ? MAX_PAUSE_REGISTERED_NS : MAX_PAUSE_JOINING_NS);
    }

    private void close() {
        controllerId = -1;
        session.close();
        probe.stop();
    }

    private boolean getsAnnouncements() {
        return announcedEpoch == controllerEpoch;
    }

    private boolean isRelayed() {
        return !probe.endpoint().isEmpty();
    }

    private long nextAttemptNs() {
        return getsAnnouncements() && !finder.hasHint()
                ? Math.max(finder.notBeforeNs(), searchFromNs)
                : finder.notBeforeNs();
    }

    // ---- the registration

    /** True while the controller's answer to the registration is missing. */
    public synchronized boolean isRegistering() {
        return session.phase() == SessionPhase.REGISTERING;
    }

    /** The controller has registered this broker. */
    public synchronized void registered(Registered answer, long nowNs) {
        if (brokerEpoch >= 0 && answer.getBrokerEpoch() != brokerEpoch) {
            LOG.warn(
                    "Broker {}: registered again, broker epoch {} -> {}; all ownerships of the old epoch are revoked",
                    me,
                    brokerEpoch,
                    answer.getBrokerEpoch());
        }
        brokerEpoch = answer.getBrokerEpoch();
        controllerEpoch = answer.getControllerEpoch();
        controllerId = answer.hasControllerId() ? answer.getControllerId() : -1;
        session.registered(answer.getHeartbeatIntervalMs(), nowNs);
        if (answer.getRelayedTo().isEmpty()) {
            unreachable.clear();
        } else {
            LOG.warn(
                    "Broker {} cannot reach the controller at {}, so the voter at {} relays its session. Check that network link.",
                    me,
                    answer.getRelayedTo(),
                    session.endpoint());
            probe.start(answer.getRelayedTo(), nowNs);
            outputs.switchFeed(session.endpoint());
        }
        LOG.info(
                "Broker {} epoch {}: session with the controller at {}, controller epoch {}",
                me,
                brokerEpoch,
                controller(),
                answer.getControllerEpoch());
        compareLease(answer.getLeaseMs());
        lastMismatch = "";
        refusedSinceNs = Nanos.NEVER;
    }

    /** The controller's lease applies. A difference is no mistake if an operator has set it for the cluster. */
    private void compareLease(long leaseMs) {
        if (leaseMs != settings.leaseMs() && leaseMs != controllersLeaseMs) {
            LOG.info(
                    "Broker {}: broker.lease.ms is {} in the config of this node, but the controller at {} grants leases of {}"
                            + " ms, which apply. 'muster settings list' shows where its value comes from.",
                    me,
                    settings.leaseMs(),
                    session.endpoint(),
                    leaseMs);
        }
        controllersLeaseMs = leaseMs;
    }

    /**
     * The controller refuses the session. This broker tries again after a pause, or finds the next controller.
     *
     * @return the error to end with, if trying again cannot help
     */
    public synchronized Optional<MusterException> refused(SessionRefused refusal, long nowNs) {
        String message = refusal.getMessage().isEmpty()
                ? session.endpoint() + " refused the session: " + refusal.getCode()
                : OneLine.of(refusal.getMessage());
        if (refusal.getRemoved() && brokerEpoch >= 0) {
            pause("the broker was removed", nowNs);
            return Optional.of(NodeRemovedException.of(
                    ErrorCode.ALREADY_EXISTS, "Broker " + me + " was permanently removed from this cluster."));
        }
        boolean firstJoin = isRegistering() && brokerEpoch < 0;
        if (firstJoin) {
            foreign.refused(session.endpoint(), refusal);
        }
        boolean allAreForeign = firstJoin
                && !settings.voters().awaitsRecall()
                && foreign.containsAll(settings.voters().seeds());
        return switch (refusal.getCode()) {
            case NOT_CONTROLLER -> {
                boolean knowsNone = refusal.getController().isEmpty()
                        || refusal.getController().equals(session.endpoint());
                lost(message, refusal.getController(), nowNs);
                if (firstJoin && knowsNone && announcedEpoch < 0) {
                    finder.holdOff(nowNs, FIRST_ELECTION_PAUSE_NS);
                }
                yield mismatchIf(allAreForeign);
            }
            case STALE_EPOCH -> {
                lost(message, session.endpoint(), nowNs);
                yield Optional.empty();
            }
            case WRONG_CLUSTER -> {
                noteMismatch(message, nowNs);
                yield mismatchIf(allAreForeign);
            }
            case UNSUPPORTED_VERSION -> {
                // This node waits for an older controller, because a finalize needs its voter's answer.
                boolean isOlder = refusal.getProtocol() < PeerVersion.PROTOCOL;
                noteMismatch(isOlder ? message + UPGRADE_STEPS : message, nowNs);
                yield mismatchIf(firstJoin && !isOlder);
            }
            case OLD_GENERATION -> {
                leave(message, nowNs);
                yield Optional.empty();
            }
            case DUPLICATE_NODE -> refusedForNow(ErrorCode.ALREADY_EXISTS, message, nowNs);
            case BAD_REQUEST -> refusedForNow(ErrorCode.FAILED_PRECONDITION, message, nowNs);
            case OVERLOADED, REFUSAL_CODE_UNSPECIFIED, UNRECOGNIZED -> {
                if (firstJoin) {
                    postponedBy = session.endpoint();
                    searchFromNs = Long.MIN_VALUE; // the controller is there, so no announcement follows
                }
                pause(message, nowNs);
                yield Optional.empty();
            }
        };
    }

    private void noteMismatch(String message, long nowNs) {
        if (!message.equals(lastMismatch)) {
            LOG.error("Broker {}: refused by {}: {}", me, session.endpoint(), message);
        }
        pause(message, nowNs);
        lastMismatch = message;
    }

    private Optional<MusterException> mismatchIf(boolean isFinal) {
        return isFinal
                ? Optional.of(new MusterException(ErrorCode.FAILED_PRECONDITION, lastMismatch))
                : Optional.empty();
    }

    /** The reason may pass: the process that has this node id may be dying. After a while it is final. */
    private Optional<MusterException> refusedForNow(ErrorCode code, String message, long nowNs) {
        pause(message, nowNs);
        if (refusedSinceNs == Nanos.NEVER) {
            refusedSinceNs = nowNs;
            LOG.warn("Broker {}: {} Retrying for {} ms.", me, message, settings.refusalGraceMs());
        }
        return nowNs - refusedSinceNs >= Nanos.ofMillis(settings.refusalGraceMs())
                ? Optional.of(new MusterException(code, message))
                : Optional.empty();
    }

    private void pause(String reason, long nowNs) {
        lost(reason, "", nowNs);
        finder.holdOff(nowNs, REFUSED_PAUSE_NS);
    }

    /** This controller cannot be obeyed; another voter may know the one that can. Told once. */
    private void leave(String message, long nowNs) {
        if (!message.equals(lastProblem)) {
            LOG.warn("Broker {}: {}", me, message);
        }
        lost(message, "", nowNs);
    }

    /**
     * Whether a controller with this committed offset counts: one of an older generation of the quorum does not, and its session ends.
     *
     * @param onNewer called before a newer one counts; if it throws, the session ends and the next one tries again
     */
    public synchronized boolean obeys(long committedOffset, LongConsumer onNewer, long nowNs) {
        long theirs = Generation.of(committedOffset);
        long known = session.generation();
        if (theirs < known) {
            leave(
                    "The controller at " + session.endpoint() + " belongs to generation " + theirs
                            + " of the quorum, and this broker knows generation " + known
                            + ". Stop the voters of the old one.",
                    nowNs);
        } else if (theirs > known) {
            try {
                onNewer.accept(theirs);
            } catch (MusterException e) {
                leave("Could not record the quorum recovery: " + e.getMessage(), nowNs);
                return false;
            }
            session.follow(theirs);
            LOG.warn("Broker {}: the quorum was recovered: generation {} -> {}", me, known, theirs);
        }
        return theirs >= known;
    }

    /** The node id of the controller of the open session; -1 if that is not known. */
    public int controllerId() {
        return controllerId;
    }

    // ---- heartbeats

    /** Where clients reach the application, as it says. */
    public synchronized Map<String, String> endpoints() {
        return session.endpoints();
    }

    public synchronized void announce(Map<String, String> endpoints) {
        session.announce(endpoints);
    }

    public synchronized boolean isHeartbeatDue(boolean urgent, long nowNs) {
        return nowNs >= session.nextHeartbeatNs(urgent);
    }

    public synchronized void send(Heartbeat.Builder heartbeat, boolean isUrgent, LeaseRequests leases, long nowNs) {
        heartbeat.setIdle(!isUrgent && IdleHeartbeats.isIdle(heartbeat));
        if (session.skip(heartbeat, sinceNs -> leases.hasPromised(controllerId, sinceNs), nowNs)) {
            searchFromNs = nowNs + session.responseTimeoutNs();
            return;
        }
        lastHeartbeat = Heartbeat.newBuilder()
                .setBrokerEpoch(heartbeat.getBrokerEpoch())
                .setAppliedOffset(heartbeat.getAppliedOffset())
                .setWantsUnfenced(heartbeat.getWantsUnfenced())
                .setWantsToStop(heartbeat.getWantsToStop())
                .setUnhealthyReason(heartbeat.getUnhealthyReason())
                .build();
        session.send(heartbeat, nowNs);
    }

    public synchronized void send(List<CheckpointSave> saves) {
        session.send(saves);
    }

    public synchronized void repeatHeartbeatIfDue(long nowNs) {
        if (isHeartbeatDue(false, nowNs) && lastHeartbeat.getBrokerEpoch() == brokerEpoch) {
            session.send(lastHeartbeat.toBuilder(), nowNs);
        }
    }

    /**
     * The controller has confirmed a heartbeat.
     *
     * @return false if the confirmation is to be ignored
     */
    public synchronized boolean confirmed(LeaseRenewal renewal, long nowNs) {
        boolean isRepeated = session.isAnsweredAgain(renewal.getSequence());
        boolean isNew = isRepeated || session.confirmed(renewal.getSequence(), nowNs);
        if (isNew) {
            // A changed answer allows no further skips: the controller counts them from the heartbeat.
            session.maySkip(isRepeated ? 0 : renewal.getMaySkip());
            finder.succeeded();
            searchFromNs = nowNs + session.responseTimeoutNs();
            if (!isRelayed()) {
                probe.onDirectHeartbeat();
            }
            session.pace(renewal.getHeartbeatIntervalMs());
            checkAddress(renewal.getAddress());
        }
        return isNew;
    }

    private void checkAddress(AddressState found) {
        wasAddressVerified |= found == AddressState.ADDRESS_VERIFIED;
        String problem = Reachability.problem(me, settings.endpoint(), found, wasAddressVerified);
        if (!problem.isEmpty() && !problem.equals(addressProblem)) {
            LOG.warn("Broker {}: {}", me, problem);
        } else if (problem.isEmpty() && !addressProblem.isEmpty()) {
            LOG.info("Broker {}: the controller can reach it at {} again", me, settings.endpoint());
        }
        addressProblem = problem;
    }

    /** True if a session is open and has not carried a {@link #farewell}. */
    public synchronized boolean owesFarewell() {
        return session.owesFarewell();
    }

    /** Tells the controller that this process owns nothing and never will again; once in each session. */
    public synchronized void farewell() {
        session.farewell(brokerEpoch);
    }

    /** Closes the session after a {@link #farewell}. */
    public synchronized void leave() {
        farewell();
        close();
    }

    // ---- questions

    /** True while the broker is registered with a controller and sends heartbeats. */
    public synchronized boolean isOpen() {
        return session.phase() == SessionPhase.OPEN;
    }

    /** The newest generation of the quorum that this broker knows. Takes no lock, so I/O threads may call it. */
    public long generation() {
        return session.generation();
    }

    /** The newest broker epoch, or -1 before the first registration. */
    public synchronized long brokerEpoch() {
        return brokerEpoch;
    }

    /** "host:port" of the controller of the open session; empty if there is none. */
    public synchronized String controller() {
        if (isRelayed()) {
            return probe.endpoint();
        }
        return isOpen() ? session.endpoint() : "";
    }

    /** Why the last session ended or the last attempt failed; empty if none has. */
    public synchronized String lastProblem() {
        return lastProblem;
    }

    /** Why the controller refuses this broker as one of another cluster, log or version; empty if it does not. */
    public synchronized String mismatch() {
        return lastMismatch;
    }

    /** Why the controller cannot reach this broker at its advertised address; empty if it can. */
    public synchronized String addressProblem() {
        return addressProblem;
    }

    /** Takes no lock, like {@link #generation}. */
    public long heartbeatIntervalNs() {
        return session.intervalNs();
    }
}
