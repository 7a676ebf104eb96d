package io.muster.controller.session;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.balance.ContinueHandOvers;
import io.muster.controller.decide.cluster.RaiseLevel;
import io.muster.controller.decide.handover.CorrectReplicas;
import io.muster.controller.decide.membership.AnnounceEndpoints;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.liveness.Renewal;
import io.muster.controller.liveness.RenewalSink;
import io.muster.controller.liveness.SessionEnd;
import io.muster.controller.observed.BrokerReport;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.observed.OwnerRequests;
import io.muster.controller.submit.Errors;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Checkpoint;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.RemovedBroker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.record.PeerVersion;
import io.muster.metadata.storage.ClusterId;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.ControllerFailures;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.Farewell;
import io.muster.rpc.v1.HandOverRequest;
import io.muster.rpc.v1.HandOverRequests;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.LostReplica;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.ReplicaPosition;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionRefused;
import io.muster.rpc.v1.SessionUp;
import io.muster.task.ExponentialBackoff;
import io.muster.text.OneLine;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Builds and sends the controller's messages on one session. It keeps only whether the session is over, after which it sends nothing
 * but the refusal. Thread-safe.
 */
final class SessionReplies {
    private final SessionContext context;
    private final SessionPeer peer;
    private final AtomicBoolean over = new AtomicBoolean();

    SessionReplies(SessionContext context, SessionPeer peer) {
        this.context = context;
        this.peer = peer;
    }

    boolean isOver() {
        return over.get();
    }

    /** Returns false if the session was already over. */
    boolean markOver() {
        return over.compareAndSet(false, true);
    }

    void registered(long epoch) {
        SessionSettings settings = context.settings();
        send(SessionDown.newBuilder()
                .setRegistered(CapabilityFlags.registered()
                        .setBrokerEpoch(epoch)
                        .setProtocol(PeerVersion.PROTOCOL)
                        .setLogId(context.image().logId())
                        .setControllerEpoch(context.controller().epoch())
                        .setHeartbeatIntervalMs(settings.heartbeatIntervalMs())
                        .addAllLeaderlessResources(leaderlessResources())
                        .setLeaseMs(settings.leaseMs())
                        .setReleaseTimeoutMs(settings.releaseTimeoutMs()))
                .build());
    }

    private List<Long> leaderlessResources() {
        return context.image().leaderlessResources().stream()
                .filter(Resource::isDurable)
                .map(Resource::id)
                .toList();
    }

    void ask(List<HandOverRequest> requests) {
        send(SessionDown.newBuilder()
                .setHandOverRequests(HandOverRequests.newBuilder().addAllRequests(requests))
                .build());
    }

    /** @param answer to the broker's reports */
    void renewed(Renewal renewal, boolean mayStop, LeaseRenewal.Builder answer) {
        SessionSettings settings = context.settings();
        send(SessionDown.newBuilder()
                .setRenewal(answer.setSequence(renewal.sequence())
                        .setState(renewal.state())
                        .setCommittedOffset(renewal.committedOffset())
                        .setMayStop(mayStop)
                        .setAddress(renewal.address())
                        .setSessionTimeoutMs(settings.sessionTimeoutMs())
                        .setHeartbeatIntervalMs(settings.heartbeatIntervalMs())
                        .setReleaseTimeoutMs(settings.releaseTimeoutMs()))
                .build());
    }

    /** Sends the last message and closes the stream. Only for the caller that {@link #markOver} has answered with true. */
    void refused(SessionRefusal refusal) {
        String controller = refusal.code() == RefusalCode.NOT_CONTROLLER ? context.controller().controllerEndpoint() : "";
        peer.send(SessionDown.newBuilder()
                .setRefused(SessionRefused.newBuilder()
                        .setCode(refusal.code())
                        .setProtocol(PeerVersion.PROTOCOL)
                        .setRemoved(refusal.isRemoved())
                        .setMessage(refusal.sentence())
                        .setController(controller))
                .build());
        peer.end();
    }

    void send(SessionDown message) {
        if (!over.get()) {
            peer.send(message);
        }
    }
}
