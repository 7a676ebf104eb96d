package io.muster.voter.rpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.muster.controller.liveness.SessionEnd;
import io.muster.controller.rpc.session.SessionStream;
import io.muster.rpc.v1.SessionServiceGrpc;
import org.jspecify.annotations.Nullable;

/**
 * Records how one call of the session service ended. That happens on the connection's own thread, in the order in which the events
 * arrived. So a stream that was reset before its connection ended is known to have been given up by a living process.
 */
final class SessionTracer extends ServerStreamTracer implements SessionStream {
    private static final ServerStreamTracer NONE = new ServerStreamTracer() {};

    private volatile @Nullable PeerWatch connection;
    private volatile SessionEnd end = SessionEnd.UNKNOWN;

    /** Traces sessions and nothing else. */
    static ServerStreamTracer.Factory factory() {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return method.startsWith(SessionServiceGrpc.SERVICE_NAME + "/") ? new SessionTracer() : NONE;
            }
        };
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(SessionStream.CURRENT, this);
    }

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
        connection = call.getAttributes().get(PeerWatch.KEY);
    }

    @Override
    public void streamClosed(Status status) {
        PeerWatch watch = connection;
        if (watch == null) {
            return;
        }
        SessionEnd ended = watch.end();
        end = ended == null ? (status.isOk() ? SessionEnd.BY_THIS_NODE : SessionEnd.GOODBYE) : ended;
    }

    @Override
    public SessionEnd end() {
        return end;
    }
}
