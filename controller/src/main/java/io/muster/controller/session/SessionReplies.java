package io.muster.controller.session;

import io.muster.controller.liveness.Renewal;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.record.PeerVersion;
import io.muster.rpc.v1.HandOverRequest;
import io.muster.rpc.v1.HandOverRequests;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Registered;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionRefused;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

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
                .setRegistered(Registered.newBuilder()
                        .setBrokerEpoch(epoch)
                        .setProtocol(PeerVersion.PROTOCOL)
                        .setLogId(context.image().logId())
                        .setControllerEpoch(context.controller().epoch())
                        .setControllerId(context.controller().controllerId())
                        .setEpochStart(context.controller().epochStart())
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
    LeaseRenewal.Builder renewal(Renewal renewal, boolean mayStop, LeaseRenewal.Builder answer) {
        SessionSettings settings = context.settings();
        return answer.setSequence(renewal.sequence())
                .setState(renewal.state())
                .setCommittedOffset(renewal.committedOffset())
                .setMayStop(mayStop)
                .setAddress(renewal.address())
                .setSessionTimeoutMs(settings.sessionTimeoutMs())
                .setHeartbeatIntervalMs(settings.heartbeatIntervalMs())
                .setReleaseTimeoutMs(settings.releaseTimeoutMs());
    }

    /** Sends the last message and closes the stream. Only for the caller that {@link #markOver} has answered with true. */
    void refused(SessionRefusal refusal) {
        String controller = refusal.code() == RefusalCode.NOT_CONTROLLER
                ? context.controller().controllerEndpoint()
                : "";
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
