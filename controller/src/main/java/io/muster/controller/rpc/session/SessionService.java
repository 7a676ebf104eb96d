package io.muster.controller.rpc.session;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.SocketPair;
import io.muster.controller.liveness.SessionEnd;
import io.muster.controller.rpc.ErrorMapper;
import io.muster.controller.rpc.Replies;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.controller.session.BrokerSession;
import io.muster.controller.session.ControllerWatchers;
import io.muster.controller.session.SessionPeer;
import io.muster.error.ErrorCode;
import io.muster.rpc.v1.ConfirmDeathReply;
import io.muster.rpc.v1.ConfirmDeathRequest;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.ControllerNotice;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.SessionUp;
import io.muster.rpc.v1.WatchControllerRequest;
import io.muster.security.Caller;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Carries broker sessions over gRPC; the rules are {@link BrokerSession}'s. */
public final class SessionService extends SessionServiceGrpc.SessionServiceImplBase {
    /** Enough for a cluster id and an incarnation, which are kept while the watch is open. */
    private static final int WATCH_BYTES_MAX = 1_000;

    private final ControllerRuntime controller;
    private final LongSupplier nanoClock;
    private final Consumer<Register> onRegister;

    /**
     * @param nanoClock the clock that the controller was given
     * @param onRegister sees each registration whose sender may speak for that broker, also while this voter does not lead
     */
    public SessionService(ControllerRuntime controller, LongSupplier nanoClock, Consumer<Register> onRegister) {
        this.onRegister = onRegister;
        this.controller = controller;
        this.nanoClock = nanoClock;
    }

    @Override
    public StreamObserver<SessionUp> session(StreamObserver<SessionDown> down) {
        ServerCallStreamObserver<SessionDown> call = (ServerCallStreamObserver<SessionDown>) down;
        Peer peer = new Peer(down, SocketPair.currentPath());
        BrokerSession session = controller.newSession(peer);
        SessionStream stream = SessionStream.CURRENT.get();
        call.setOnCancelHandler(() -> {});
        call.disableAutoRequest();
        Runnable readNext = () -> call.request(1);
        readNext.run();
        return new StreamObserver<>() {
            @Override
            public void onNext(SessionUp message) {
                Optional<StatusRuntimeException> denial =
                        message.hasRegister() ? authorize(message.getRegister()) : Optional.empty();
                if (denial.isPresent()) {
                    peer.fail(denial.get());
                    session.onClosed(SessionEnd.BY_THIS_NODE, nanoClock.getAsLong());
                    return;
                }
                session.onMessage(message, nanoClock.getAsLong());
                session.whenReady(readNext);
                if (message.hasRegister()) {
                    onRegister.accept(message.getRegister());
                }
            }

            @Override
            public void onError(Throwable cause) {
                session.onClosed(stream.end(), nanoClock.getAsLong());
            }

            @Override
            public void onCompleted() {
                session.onClosed(SessionEnd.GOODBYE, nanoClock.getAsLong());
                peer.end();
            }
        };
    }

    @Override
    public void watchController(WatchControllerRequest request, StreamObserver<ControllerNotice> notices) {
        if (!Caller.maySpeakFor(request.getBrokerId())) {
            notices.onError(notOwn(request.getBrokerId()));
            return;
        }
        if (!request.getClusterId().equals(controller.clusterId()) || request.getSerializedSize() > WATCH_BYTES_MAX) {
            String problem = "This voter accepts watches only from brokers of cluster " + controller.clusterId() + ".";
            notices.onError(ErrorMapper.toStatus(ErrorCode.FAILED_PRECONDITION, problem));
            return;
        }
        SessionStream stream = SessionStream.CURRENT.get();
        ServerCallStreamObserver<ControllerNotice> call = (ServerCallStreamObserver<ControllerNotice>) notices;
        AtomicReference<ControllerWatchers.@Nullable Watcher> watcher = new AtomicReference<>();
        // Set first: without a handler, sending on a cancelled call throws. It runs only after this method has
        // returned.
        call.setOnCancelHandler(
                () -> Objects.requireNonNull(watcher.get()).closed(stream.end(), nanoClock.getAsLong()));
        watcher.set(controller.watchers().open(request, SocketPair.currentPath(), call::onNext));
    }

    @Override
    public void confirmDeath(ConfirmDeathRequest request, StreamObserver<ConfirmDeathReply> reply) {
        reply.onNext(controller
                .watchers()
                .confirmDeath(request.getBrokerId(), request.getIncarnation(), nanoClock.getAsLong()));
        reply.onCompleted();
    }

    /** Returns the error if the caller may not send this. A relaying voter has checked the broker's certificate itself. */
    private Optional<StatusRuntimeException> authorize(Register register) {
        if (!register.hasRelayedBy()) {
            int broker = register.getBroker().getBrokerId();
            return Caller.maySpeakFor(broker) ? Optional.empty() : Optional.of(notOwn(broker));
        }
        int voter = register.getRelayedBy();
        // The seats are in memory. This thread also renews leases, so it must not read the disk.
        if (Caller.maySpeakForVoter(voter)
                && controller.log().seats().stream().anyMatch(seat -> seat.nodeId() == voter)) {
            return Optional.empty();
        }
        String problem = "Only a voter may relay a session, and the caller is not voter " + voter + ".";
        return Optional.of(ErrorMapper.toStatus(ErrorCode.PERMISSION_DENIED, problem));
    }

    /** A certificate is good for the session of its own node only; otherwise any node could take the place of another. */
    private static StatusRuntimeException notOwn(int broker) {
        return ErrorMapper.toStatus(
                ErrorCode.PERMISSION_DENIED,
                "Broker " + broker + " can register only with the certificate of node/" + broker + ".");
    }

    /** Answers come from several threads; a gRPC stream takes one at a time. */
    private static final class Peer implements SessionPeer {
        private final StreamObserver<SessionDown> down;
        private final ConnectionPath path;
        private boolean ended;

        Peer(StreamObserver<SessionDown> down, ConnectionPath path) {
            this.down = down;
            this.path = path;
        }

        @Override
        public ConnectionPath path() {
            return path;
        }

        @Override
        public void send(SessionDown message) {
            synchronized (down) {
                // The next renewal replaces a dropped one, but does not repeat the controller's failures.
                boolean mayWait = !message.hasRenewal() || message.getRenewal().hasControllerFailures();
                if (!ended && !Replies.isCancelled(down) && (mayWait || isReady())) {
                    down.onNext(message);
                }
            }
        }

        void fail(StatusRuntimeException why) {
            synchronized (down) {
                if (!ended) {
                    ended = true;
                    down.onError(why);
                }
            }
        }

        @Override
        public void end() {
            synchronized (down) {
                if (!ended) {
                    ended = true;
                    if (!Replies.isCancelled(down)) {
                        down.onCompleted();
                    }
                }
            }
        }

        /** A renewal that its broker does not read grants nothing, so it is dropped and not kept. */
        private boolean isReady() {
            return !(down instanceof ServerCallStreamObserver<SessionDown> call) || call.isReady();
        }
    }
}
