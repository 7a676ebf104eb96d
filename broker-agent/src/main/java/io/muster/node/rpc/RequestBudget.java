package io.muster.node.rpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.security.Caller;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits what callers can take up with their requests, where gRPC limits only each message and each connection. A caller is the holder of a
 * certificate, or an address if there is none or all nodes share it. It has a limited number of open calls. The requests of all callers that arrive or wait to be
 * answered have a limited size together; above it, the caller that takes up most loses the request that arrives for longest. Thread-safe.
 *
 * <p>No other load may cost a lease, so calls of the lease service are counted apart, and have a small limit for each message instead.
 */
final class RequestBudget extends ServerStreamTracer.Factory implements ServerInterceptor {
    private static final SafeLogger LOG = SafeLogger.of(RequestBudget.class);
    private static final Context.Key<Request> REQUEST = Context.key("muster-request");
    private static final long SAY_SO_AGAIN_NS = TimeUnit.MINUTES.toNanos(1);

    private final long bytesMax;
    private final int callsOfOneCallerMax;

    /** All with a caller, from the oldest on. */
    private final Set<Request> open = new LinkedHashSet<>();

    private final Map<Object, Integer> calls = new HashMap<>();
    private long bytes;
    private long refused;
    private long saidNs;

    RequestBudget(long bytesMax, int callsOfOneCallerMax) {
        this.bytesMax = bytesMax;
        this.callsOfOneCallerMax = callsOfOneCallerMax;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return method.startsWith(LeaseServiceGrpc.SERVICE_NAME + "/") ? new LeaseMessages() : new Request();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Request request = REQUEST.get();
        Object caller = request instanceof LeaseMessages ? callerOf(call) + " (leases)" : callerOf(call);
        if (request == null) {
            return next.startCall(call, headers);
        }
        if (begin(request, call, caller)) {
            return new Unrefused<>(next.startCall(call, headers), request);
        }
        refuse(call, caller, callsOfOneCallerMax + " of its calls are in progress");
        return new ServerCall.Listener<>() {};
    }

    /** The bytes that have arrived of the request whose context is current. */
    LongSupplier currentRequestBytes() {
        Request request = Objects.requireNonNull(REQUEST.get());
        return () -> bytesOf(request);
    }

    private synchronized long bytesOf(Request request) {
        return request.bytes;
    }

    private static Object callerOf(ServerCall<?, ?> call) {
        return Caller.current()
                .filter(principal -> !principal.isAllNodes())
                .<Object>map(principal -> principal)
                .orElseGet(() -> {
                    Object address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
                    return address instanceof InetSocketAddress internet && internet.getAddress() != null
                            ? internet.getAddress().getHostAddress()
                            : "an unknown address";
                });
    }

    private synchronized boolean begin(Request request, ServerCall<?, ?> call, Object caller) {
        if (request.hasEnded) {
            return true; // cancelled while it waited for a thread: nothing would take it off the count again
        }
        int others = calls.getOrDefault(caller, 0);
        if (others >= callsOfOneCallerMax) {
            return false;
        }
        calls.put(caller, others + 1);
        request.caller = caller;
        request.call = call;
        open.add(request);
        return true;
    }

    private void took(Request request, long more) {
        Request over;
        synchronized (this) {
            if (!open.contains(request)) {
                return;
            }
            request.bytes += more;
            bytes += more;
            over = bytes > bytesMax ? mostDispensable() : null;
            if (over != null) {
                over.isRefused = true;
                end(over);
            }
        }
        if (over != null) {
            refuse(
                    Objects.requireNonNull(over.call),
                    Objects.requireNonNull(over.caller),
                    "pending requests exceed " + bytesMax + " bytes in total, and this caller has the largest share");
        }
    }

    /** What has arrived whole may be served already, so it stays. */
    private @Nullable Request mostDispensable() {
        Map<Object, Long> sums = new HashMap<>();
        open.forEach(request -> sums.merge(Objects.requireNonNull(request.caller), request.bytes, Long::sum));
        Request found = null;
        for (Request request : open) {
            if (!request.isWhole && request.bytes > 0 && (found == null || sum(sums, request) > sum(sums, found))) {
                found = request;
            }
        }
        return found;
    }

    private static long sum(Map<Object, Long> sums, Request request) {
        return sums.getOrDefault(request.caller, 0L);
    }

    private synchronized void arrived(Request request) {
        ServerCall<?, ?> call = request.call;
        if (call != null && call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            request.isWhole = true;
        } else {
            // Whoever takes a stream of messages bounds what waits of them.
            bytes -= request.bytes;
            request.bytes = 0;
        }
    }

    private synchronized void end(Request request) {
        request.hasEnded = true;
        if (open.remove(request)) {
            bytes -= request.bytes;
            calls.computeIfPresent(
                    Objects.requireNonNull(request.caller), (caller, count) -> count == 1 ? null : count - 1);
        }
    }

    private void refuse(ServerCall<?, ?> call, Object caller, String why) {
        long sum;
        boolean isDue;
        synchronized (this) {
            sum = ++refused;
            long nowNs = System.nanoTime();
            isDue = sum == 1 || nowNs - saidNs > SAY_SO_AGAIN_NS;
            saidNs = isDue ? nowNs : saidNs;
        }
        if (isDue) {
            LOG.warn("Rejected a call from {}: {}. {} rejected since startup.", caller, why, sum);
        }
        close(
                call,
                ErrorCode.OVERLOADED,
                "This node rejected a call from " + caller + ": " + why + ". Retry later with fewer concurrent calls.");
    }

    private static void close(ServerCall<?, ?> call, ErrorCode code, String problem) {
        StatusRuntimeException status = ErrorStatus.of(new MusterException(code, problem), "");
        call.close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
    }

    /** One call, from its first byte on. Its fields are guarded by the budget. */
    private class Request extends ServerStreamTracer {
        private @Nullable ServerCall<?, ?> call;
        private @Nullable Object caller;
        private long bytes;
        private boolean isWhole;
        private boolean hasEnded;
        private volatile boolean isRefused;

        @Override
        public Context filterContext(Context context) {
            return context.withValue(REQUEST, this);
        }

        /** Called for each piece of a message. */
        @Override
        public void inboundWireSize(long more) {
            took(this, more);
        }

        @Override
        public void inboundMessageRead(int number, long wireSize, long uncompressedSize) {
            arrived(this);
        }

        @Override
        public void streamClosed(Status status) {
            end(this);
        }
    }

    /** A call of the lease service. All its events come on the thread of its connection. */
    private final class LeaseMessages extends Request {
        private long messageBytes;

        @Override
        public void inboundWireSize(long more) {
            messageBytes += more;
            ServerCall<?, ?> open = super.call;
            if (messageBytes > ServerLimits.LEASE_REQUEST_BYTES_MAX && open != null && !super.isRefused) {
                super.isRefused = true;
                close(
                        open,
                        ErrorCode.INVALID_ARGUMENT,
                        "A request to the lease service must not exceed " + ServerLimits.LEASE_REQUEST_BYTES_MAX
                                + " bytes.");
            }
        }

        @Override
        public void inboundMessageRead(int number, long wireSize, long uncompressedSize) {
            messageBytes = 0;
        }
    }

    /** The rest of a refused request may arrive in the same moment: nobody serves it. */
    private static final class Unrefused<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Request request;

        Unrefused(ServerCall.Listener<Q> delegate, Request request) {
            super(delegate);
            this.request = request;
        }

        @Override
        public void onMessage(Q message) {
            if (!request.isRefused) {
                super.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            if (!request.isRefused) {
                super.onHalfClose();
            }
        }
    }
}
