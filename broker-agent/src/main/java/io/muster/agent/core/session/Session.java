package io.muster.agent.core.session;

import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.AgentOutputs;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.CheckpointSaves;
import io.muster.rpc.v1.Farewell;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.SessionUp;
import io.muster.task.PauseDetector;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

/**
 * The stream to the controller: at most one at a time, with its deadlines and the send time of each heartbeat. Events of earlier
 * streams are ignored. Not thread-safe.
 */
final class Session {
    /** Shortest pause between two heartbeats. Reports that come up meanwhile go into the next one. */
    private static final long GAP_NS = 5_000_000L;
    /** Most unanswered heartbeats that are remembered. An answer to an older one would come too late anyway. */
    private static final int MAX_UNANSWERED = 1024;

    /** The limit of each timeout, in multiples of {@code broker.rpc.timeout.ms}. */
    private static final int MAX_TIMEOUT_FACTOR = 8;
    /** No lease depends on this stream, and reconnecting would only add load to a slow controller. */
    private static final int RESPONSE_TIMEOUT_FACTOR = 3;

    private record Sent(long sequence, long atNs) {}

    private final AgentSettings settings;
    private final AgentOutputs outputs;
    private final PauseDetector pauses = new PauseDetector(PauseDetector.DEFAULT_THRESHOLD_NS);
    private final Deque<Sent> unanswered = new ArrayDeque<>();

    /** Where clients reach the application now. */
    private Map<String, String> endpoints;

    private SessionPhase phase = SessionPhase.CLOSED;
    private long stream;
    private long lastStream;
    private String endpoint = "";
    private long deadlineNs = Nanos.NEVER;
    private volatile long intervalNs;
    private long sequence;
    private IdleHeartbeats idle = new IdleHeartbeats();
    private boolean saidFarewell;

    private long lastHeartbeatNs;
    private long nextHeartbeatNs = Nanos.NEVER;
    /** The newest generation of the quorum that this broker knows of. */
    private volatile long generation;

    private final long maxTimeoutNs;
    private final AdaptiveTimeout connectTimeout;
    private final AdaptiveTimeout responseTimeout;
    /** When the current stream began to connect. */
    private long openedNs;

    Session(AgentSettings settings, AgentOutputs outputs, RandomGenerator random) {
        this.settings = settings;
        this.outputs = outputs;
        this.endpoints = settings.endpoints();
        this.generation = settings.generation();
        this.intervalNs = Nanos.ofMillis(settings.heartbeatIntervalMs());
        long timeoutNs = Nanos.ofMillis(settings.rpcTimeoutMs());
        this.maxTimeoutNs = MAX_TIMEOUT_FACTOR * timeoutNs;
        this.connectTimeout = new AdaptiveTimeout(timeoutNs, maxTimeoutNs, random);
        this.responseTimeout = new AdaptiveTimeout(timeoutNs, maxTimeoutNs, random);
    }

    Map<String, String> endpoints() {
        return endpoints;
    }

    void announce(Map<String, String> now) {
        endpoints = Map.copyOf(now);
    }

    long generation() {
        return generation;
    }

    void follow(long newerGeneration) {
        generation = newerGeneration;
    }

    SessionPhase phase() {
        return phase;
    }

    String endpoint() {
        return endpoint;
    }

    boolean isCurrent(long otherStream) {
        return phase != SessionPhase.CLOSED && otherStream == stream;
    }

    /** Returns an unused stream number. */
    long newStream() {
        return ++lastStream;
    }

    /** @param isReachable the endpoint was just heard, so a slow connection means load, and another attempt would add to it */
    void open(String newEndpoint, boolean isReachable, long nowNs) {
        adopt(newStream(), newEndpoint, nowNs);
        if (isReachable) {
            deadlineNs = nowNs + maxTimeoutNs;
        }
        outputs.connect(stream, endpoint);
    }

    /** Like {@link #open}, for a stream that the caller has opened. */
    void adopt(long newStream, String newEndpoint, long nowNs) {
        phase = SessionPhase.CONNECTING;
        endpoint = newEndpoint;
        stream = newStream;
        openedNs = nowNs;
        deadlineNs = nowNs + connectTimeout.nextNs();
    }

    /**
     * The stream is open: asks to be registered.
     *
     * @param unreachable a follower relays the session if the controller is one of these
     */
    void connected(MetadataImage image, Collection<String> unreachable, boolean wasRegistered, long nowNs) {
        phase = SessionPhase.REGISTERING;
        connectTimeout.onResponse(nowNs - openedNs);
        deadlineNs = nowNs + responseTimeoutNs();
        Register.Builder register = Register.newBuilder()
                .addAllUnreachable(unreachable)
                .setClusterId(settings.clusterId())
                .setClusterName(settings.clusterName())
                .setGeneration(generation)
                .setWasRegistered(wasRegistered)
                .setShutdownTimeoutMs(settings.shutdownTimeoutMs())
                .setBroker(Registrations.of(settings, endpoints))
                .addAllDiedLeading(diedLeading());
        if (image.nextOffset() > 0) {
            register.setLogId(image.logId());
        }
        settings.requiredLogId().ifPresent(register::setLogId);
        outputs.send(stream, SessionUp.newBuilder().setRegister(register).build());
    }

    private List<LeadReport> diedLeading() {
        return settings.diedLeading().stream()
                .map(lead -> LeadReport.newBuilder()
                        .setResourceId(lead.resourceId())
                        .setPartition(lead.partition())
                        .setLeaderEpoch(lead.leaderEpoch())
                        .build())
                .toList();
    }

    void registered(long heartbeatIntervalMs, long nowNs) {
        phase = SessionPhase.OPEN;
        if (heartbeatIntervalMs > 0) {
            intervalNs = Nanos.ofMillis(heartbeatIntervalMs);
        }
        sequence = 0;
        idle = new IdleHeartbeats();
        saidFarewell = false;
        unanswered.clear();
        lastHeartbeatNs = nowNs - GAP_NS;
        nextHeartbeatNs = nowNs;
        deadlineNs = Nanos.NEVER;
    }

    /** The controller says how often to send heartbeats from now on; 0 or less for no change. */
    void pace(long heartbeatIntervalMs) {
        long newIntervalNs = Nanos.ofMillis(heartbeatIntervalMs);
        if (newIntervalNs > 0 && newIntervalNs != intervalNs) {
            intervalNs = newIntervalNs;
            nextHeartbeatNs = lastHeartbeatNs + intervalNs;
        }
    }

    /** When the next heartbeat is due. @param urgent whether there is something to report at once */
    long nextHeartbeatNs(boolean urgent) {
        if (phase != SessionPhase.OPEN) {
            return Nanos.NEVER;
        }
        return urgent ? Math.min(nextHeartbeatNs, lastHeartbeatNs + GAP_NS) : nextHeartbeatNs;
    }

    /**
     * Skips a regular heartbeat if the controller allows it, and its voter has made a promise since the previous one.
     *
     * @return false if it must be sent
     */
    boolean skip(Heartbeat.Builder heartbeat, LongPredicate hasPromisedSince, long nowNs) {
        if (!hasPromisedSince.test(lastHeartbeatNs)) {
            if (idle.hasSkipped()) {
                deadlineNs = lastHeartbeatNs + responseTimeoutNs(); // as if the skipped one were unanswered
            }
            return false;
        }
        if (!idle.skip(heartbeat)) {
            return false;
        }
        lastHeartbeatNs = nowNs;
        nextHeartbeatNs = nowNs + intervalNs;
        return true;
    }

    /** Whether the answer repeats that to the last heartbeat, as it does if something changes while heartbeats may be skipped. */
    boolean isAnsweredAgain(long answeredSequence) {
        return answeredSequence == sequence && sequence > 0 && unanswered.isEmpty();
    }

    /** Has no effect unless the last heartbeat was answered. */
    void maySkip(int heartbeats) {
        idle.allow(unanswered.isEmpty() ? heartbeats : 0);
    }

    void send(Heartbeat.Builder heartbeat, long nowNs) {
        idle.sent(heartbeat);
        sequence++;
        if (unanswered.size() == MAX_UNANSWERED) {
            unanswered.removeFirst();
        }
        unanswered.addLast(new Sent(sequence, nowNs));
        lastHeartbeatNs = nowNs;
        nextHeartbeatNs = nowNs + intervalNs;
        if (deadlineNs == Nanos.NEVER) {
            deadlineNs = nowNs + responseTimeoutNs();
        }
        outputs.send(
                stream,
                SessionUp.newBuilder()
                        .setHeartbeat(heartbeat.setSequence(sequence))
                        .build());
    }

    void send(List<CheckpointSave> saves) {
        outputs.send(
                stream,
                SessionUp.newBuilder()
                        .setCheckpointSaves(CheckpointSaves.newBuilder().addAllSaves(saves))
                        .build());
    }

    boolean owesFarewell() {
        return phase == SessionPhase.OPEN && !saidFarewell;
    }

    /** Tells the controller that this process owns nothing and never will again. */
    void farewell(long brokerEpoch) {
        if (owesFarewell()) {
            saidFarewell = true;
            outputs.send(
                    stream,
                    SessionUp.newBuilder()
                            .setFarewell(Farewell.newBuilder().setBrokerEpoch(brokerEpoch))
                            .build());
        }
    }

    /**
     * The controller has confirmed a heartbeat.
     *
     * @return false if that heartbeat is unknown, or was confirmed before
     */
    boolean confirmed(long confirmedSequence, long nowNs) {
        long sentAtNs = Nanos.NEVER;
        while (!unanswered.isEmpty() && unanswered.getFirst().sequence() <= confirmedSequence) {
            Sent sent = unanswered.removeFirst();
            sentAtNs = sent.sequence() == confirmedSequence ? sent.atNs() : Nanos.NEVER;
        }
        if (sentAtNs != Nanos.NEVER) {
            responseTimeout.onResponse(nowNs - sentAtNs);
            connectTimeout.onResponse(nowNs - sentAtNs); // connections are too rare to keep that estimate current
            Sent oldest = unanswered.peekFirst();
            deadlineNs = oldest == null ? Nanos.NEVER : oldest.atNs() + responseTimeoutNs();
        }
        return sentAtNs != Nanos.NEVER;
    }

    /** How long a registration or a heartbeat may stay unanswered. It includes one heartbeat interval, for a barrier. */
    long responseTimeoutNs() {
        return intervalNs + Math.min(maxTimeoutNs, RESPONSE_TIMEOUT_FACTOR * responseTimeout.nextNs());
    }

    /** True if the deadline has passed. A pause of this process extends it, because the response may be waiting in the socket. */
    boolean isOverdue(long nowNs) {
        if (pauses.excuses(Math.min(deadlineNs, nowNs), nowNs)) {
            deadlineNs = nowNs + PauseDetector.DEFAULT_THRESHOLD_NS;
        }
        return nowNs >= deadlineNs;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    long intervalNs() {
        return intervalNs;
    }

    /** The deadline has passed. Returns what was late, for the log. */
    String overdue() {
        (phase == SessionPhase.CONNECTING ? connectTimeout : responseTimeout).onTimeout();
        return switch (phase) {
            case CLOSED -> "closed";
            case CONNECTING ->
                "no connection to " + endpoint + " within " + (deadlineNs - openedNs) / 1_000_000L + " ms";
            case REGISTERING -> endpoint + " did not respond to the registration";
            case OPEN ->
                "the controller at " + endpoint + " did not respond to heartbeats for "
                        + (deadlineNs
                                        - unanswered.stream()
                                                .mapToLong(Sent::atNs)
                                                .findFirst()
                                                .orElse(lastHeartbeatNs))
                                / 1_000_000L
                        + " ms";
        };
    }

    /** Gives up the stream. */
    void close() {
        if (phase == SessionPhase.CLOSED) {
            return;
        }
        phase = SessionPhase.CLOSED;
        endpoint = "";
        deadlineNs = Nanos.NEVER;
        nextHeartbeatNs = Nanos.NEVER;
        unanswered.clear();
        outputs.disconnect(stream);
    }
}
