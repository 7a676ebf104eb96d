package io.muster.node.rpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.security.Caller;
import io.muster.security.Identity;
import io.muster.security.Peer;
import io.muster.security.Refusals;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Lets a call pass if the caller's certificate allows it ({@link AccessTable}), and ends calls whose certificate no longer counts: at the
 * next message, or at the next {@link #check} if there is none. Calls without TLS pass; the listener decides whether there are any.
 * Thread-safe.
 */
public final class AccessControl implements ServerInterceptor {
    private final Identity identity;
    private final Refusals refusals;
    private final Set<Guarded<?, ?>> open = ConcurrentHashMap.newKeySet();

    /** @param refusals told of each refused call */
    public AccessControl(Identity identity, Refusals refusals) {
        this.identity = identity;
        this.refusals = refusals;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        boolean isProbe =
                HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
        if (session == null || isProbe) {
            return next.startCall(call, headers);
        }
        Peer peer;
        try {
            peer = identity.peer(session.getPeerCertificates());
        } catch (SSLPeerUnverifiedException e) {
            return refuse(call, null, "a call to " + method + " requires a client certificate, but none was presented");
        } catch (CertificateException e) {
            return refuse(call, null, String.valueOf(e.getMessage()));
        }
        String problem = peer.problem();
        if (problem.isEmpty()
                && !AccessTable.allowed(method).contains(peer.principal().kind())) {
            problem = peer.principal() + " may not call " + method;
        }
        if (!problem.isEmpty()) {
            return refuse(call, peer, problem);
        }
        EndableCall<Q, A> endable = new EndableCall<>(call);
        ServerCall.Listener<Q> listener =
                Contexts.interceptCall(Caller.in(Context.current(), peer.principal()), endable, headers, next);
        Guarded<Q, A> guarded = new Guarded<>(listener, endable, peer);
        open.add(guarded);
        return guarded;
    }

    /** Ends open calls whose certificate no longer counts. Run it regularly. */
    public void check() {
        open.forEach(Guarded::isRefused);
    }

    private <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, @Nullable Peer peer, String problem) {
        close(call, peer, problem, ErrorCode.PERMISSION_DENIED);
        return new ServerCall.Listener<>() {};
    }

    private void close(ServerCall<?, ?> call, @Nullable Peer peer, String problem, ErrorCode code) {
        refusals.add(
                Optional.ofNullable(peer).map(Peer::principal),
                call.getMethodDescriptor().getFullMethodName(),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                problem);
        StatusRuntimeException status =
                ErrorStatus.of(new MusterException(code, ErrorStatus.accessDenial(problem + ".")), "");
        call.close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
    }

    /** A call that has passed, for as long as its certificate counts. */
    private final class Guarded<Q, A> extends SimpleForwardingServerCallListener<Q> {
        private final EndableCall<Q, A> call;
        private final Peer peer;

        Guarded(ServerCall.Listener<Q> delegate, EndableCall<Q, A> call, Peer peer) {
            super(delegate);
            this.call = call;
            this.peer = peer;
        }

        /** True if the certificate no longer counts; the call is ended then. */
        boolean isRefused() {
            if (!call.isRefused()) {
                String problem = peer.problem();
                if (!problem.isEmpty() && call.refuse()) {
                    // Ending the call does not stop a change that the service has received.
                    boolean isChange =
                            AccessTable.isChange(call.getMethodDescriptor().getFullMethodName());
                    close(
                            call.unguarded(),
                            peer,
                            problem,
                            isChange ? ErrorCode.UNKNOWN_OUTCOME : ErrorCode.PERMISSION_DENIED);
                }
            }
            return call.isRefused();
        }

        @Override
        public void onMessage(Q message) {
            if (!isRefused()) {
                super.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            if (!isRefused()) {
                super.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            open.remove(this);
            super.onCancel();
        }

        /** To the service, a call that was refused on its way was cancelled. */
        @Override
        public void onComplete() {
            open.remove(this);
            if (call.isRefused()) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }

    /** A call that another thread can end while its service still answers: what the service sends from then on is dropped. */
    private static final class EndableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private boolean isClosed;
        private boolean isRefused;

        EndableCall(ServerCall<Q, A> call) {
            super(call);
        }

        /** Ends it for the service. False if it has ended already. */
        synchronized boolean refuse() {
            boolean isOpen = !isClosed;
            isClosed = true;
            isRefused |= isOpen;
            return isOpen;
        }

        synchronized boolean isRefused() {
            return isRefused;
        }

        ServerCall<Q, A> unguarded() {
            return delegate();
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!isRefused) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!isRefused) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!isRefused) {
                isClosed = true;
                super.close(status, trailers);
            }
        }

        @Override
        public synchronized boolean isCancelled() {
            return isRefused || super.isCancelled();
        }
    }
}
