package io.muster.agent.core;

import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.Farewell;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionUp;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * The stream to the controller: at most one at a time, with its deadlines and the send time of each heartbeat. Events of earlier
 * streams are ignored. Not thread-safe.
 */
final class Session {
    /** Shortest pause between two heartbeats. Reports that come up meanwhile go into the next one. */
    private static final long GAP_NS = 5_000_000L;
    /** Most unanswered heartbeats that are remembered. A renewal for an older one would come too late anyway. */
    private static final int MAX_UNANSWERED = 1024;

    /** A check that is this late shows that the process was paused. */
    private static final long PAUSED_NS = 200_000_000L;

    private record Sent(long sequence, long atNs) {}

    private final AgentSettings settings;
    private final AgentOutputs outputs;
    private final Deque<Sent> unanswered = new ArrayDeque<>();

    /** Where clients reach the application now. */
    private Map<String, String> endpoints;

    private SessionPhase phase = SessionPhase.CLOSED;
    private long stream;
    private String endpoint = "";
    private long deadlineNs = Nanos.NEVER;
    private long extendedToNs = Nanos.NEVER;
    private volatile long intervalNs;
    private long sequence;
    /** A heartbeat of this stream was confirmed. */
    private boolean isConfirmed;

    private long lastHeartbeatNs;
    private long nextHeartbeatNs = Nanos.NEVER;
    /** The newest generation of the quorum that this broker knows of. */
    private volatile long generation;

    private final Patience patience;
    /** When the current phase began. */
    private long phaseSinceNs;

    Session(AgentSettings settings, AgentOutputs outputs, IntSupplier crowd) {
        this.settings = settings;
        this.outputs = outputs;
        this.endpoints = settings.endpoints();
        this.generation = settings.generation();
        this.intervalNs = Nanos.ofMillis(settings.heartbeatIntervalMs());
        this.patience = new Patience(
                Nanos.ofMillis(settings.rpcTimeoutMs()),
                settings.bootstrapServers().size(),
                crowd);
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

    void open(String newEndpoint, long nowNs) {
        phase = SessionPhase.CONNECTING;
        endpoint = newEndpoint;
        stream++;
        phaseSinceNs = nowNs;
        deadlineNs = nowNs + patience.connectNs();
        outputs.connect(stream, endpoint);
    }

    /** The stream is open: asks to be registered. */
    void connected(MetadataImage image, long nowNs) {
        phase = SessionPhase.REGISTERING;
        patience.answered(nowNs - phaseSinceNs);
        phaseSinceNs = nowNs;
        // Registering waits for a commit, and a cluster that just elected a controller registers everybody at once.
        deadlineNs = nowNs + 4 * patience.answerNs();
        Register.Builder register = Register.newBuilder()
                .setClusterId(settings.clusterId())
                .setGeneration(generation)
                .setEnforcesReleaseTimeout(true)
                .setReportsStatus(true)
                .setBroker(record())
                .addAllDiedLeading(diedLeading());
        if (image.nextOffset() > 0) {
            register.setLogId(image.logId());
        }
        settings.data().logId().ifPresent(register::setLogId);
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

    private Registration record() {
        return Registration.newBuilder()
                .setBrokerId(settings.nodeId())
                .setIncarnation(settings.incarnation())
                .setDirectoryId(settings.directoryId())
                .setDataId(settings.data().id())
                .setStartNumber(settings.startNumber())
                .setHost(settings.host())
                .setPort(settings.port())
                .setRack(settings.rack())
                .putAllTags(settings.tags())
                .setCapacity(settings.capacity())
                .setReplicaLimit(settings.replicaLimit())
                .setMinFormatLevel(settings.minFormatLevel())
                .setMaxFormatLevel(settings.maxFormatLevel())
                .setVersion(settings.version())
                .putAllEndpoints(endpoints)
                .build();
    }

    void registered(long heartbeatIntervalMs, long nowNs) {
        phase = SessionPhase.OPEN;
        patience.answered(nowNs - phaseSinceNs);
        isConfirmed = false;
        if (heartbeatIntervalMs > 0) {
            intervalNs = Nanos.ofMillis(heartbeatIntervalMs);
        }
        sequence = 0;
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

    void send(Heartbeat.Builder heartbeat, long nowNs) {
        sequence++;
        if (unanswered.size() == MAX_UNANSWERED) {
            unanswered.removeFirst();
        }
        unanswered.addLast(new Sent(sequence, nowNs));
        lastHeartbeatNs = nowNs;
        nextHeartbeatNs = nowNs + intervalNs;
        if (deadlineNs == Nanos.NEVER) {
            deadlineNs = nowNs + silence();
        }
        outputs.send(
                stream,
                SessionUp.newBuilder()
                        .setHeartbeat(heartbeat.setSequence(sequence))
                        .build());
    }

    /** Tells the controller, as the last message, that this process owns nothing and never will again. */
    void farewell(long brokerEpoch) {
        if (phase == SessionPhase.OPEN) {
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
     * @return when the confirmed heartbeat was sent, or {@link Nanos#NEVER} if that is unknown or it was confirmed before
     */
    long confirmed(long confirmedSequence, long nowNs) {
        long sentAtNs = Nanos.NEVER;
        while (!unanswered.isEmpty() && unanswered.getFirst().sequence() <= confirmedSequence) {
            Sent sent = unanswered.removeFirst();
            sentAtNs = sent.sequence() == confirmedSequence ? sent.atNs() : Nanos.NEVER;
        }
        if (sentAtNs != Nanos.NEVER) {
            isConfirmed = true;
            patience.confirmed(nowNs - sentAtNs);
            Sent oldest = unanswered.peekFirst();
            deadlineNs = oldest == null ? Nanos.NEVER : oldest.atNs() + silence();
        }
        return sentAtNs;
    }

    /** When an unanswered heartbeat was sent; {@link Nanos#NEVER} if there is none with that number. */
    long sentAtNs(long unansweredSequence) {
        return unanswered.stream()
                .filter(sent -> sent.sequence() == unansweredSequence)
                .mapToLong(Sent::atNs)
                .findFirst()
                .orElse(Nanos.NEVER);
    }

    /** How long heartbeats may stay unanswered before the stream is given up; longer at first, when a new controller has to serve everybody. */
    private long silence() {
        return (isConfirmed ? 1 : 3) * patience.answerNs() + intervalNs;
    }

    /**
     * True if the deadline has passed. If it passed long ago, this process was not running, and the answer may be waiting in the socket:
     * then it gets a little more time, once.
     */
    boolean isOverdue(long nowNs) {
        if (nowNs < deadlineNs) {
            return false;
        }
        if (nowNs - deadlineNs > PAUSED_NS && extendedToNs != deadlineNs) {
            deadlineNs = nowNs + PAUSED_NS;
            extendedToNs = deadlineNs;
            return false;
        }
        return true;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    long intervalNs() {
        return intervalNs;
    }

    /** The deadline has passed. Returns what was late, for the log. */
    String overdue() {
        if (phase == SessionPhase.CONNECTING) {
            patience.timedOut();
        } else if (phase == SessionPhase.OPEN) {
            patience.unconfirmed();
        }
        return switch (phase) {
            case CLOSED -> "closed";
            case CONNECTING ->
                "no connection to " + endpoint + " within " + (deadlineNs - phaseSinceNs) / 1_000_000L + " ms";
            case REGISTERING -> endpoint + " did not respond to the registration";
            case OPEN ->
                "the controller at " + endpoint + " did not respond to heartbeats for " + silence() / 1_000_000L
                        + " ms";
        };
    }

    /** Gives up the stream. @param tell false if it has ended already */
    void close(boolean tell) {
        if (phase == SessionPhase.CLOSED) {
            return;
        }
        phase = SessionPhase.CLOSED;
        endpoint = "";
        deadlineNs = Nanos.NEVER;
        nextHeartbeatNs = Nanos.NEVER;
        unanswered.clear();
        if (tell) {
            outputs.disconnect(stream);
        }
    }
}
