package io.muster.node.rpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.muster.task.Periodic;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The standard gRPC health service. It checks readiness when a call begins, and periodically only while one is open. Thread-safe. */
final class HealthOnDemand implements ServerInterceptor, AutoCloseable {
    private static final long WATCH_MS = 500;

    private final HealthStatusManager status = new HealthStatusManager();
    private final BooleanSupplier isReady;
    private @Nullable Periodic watching;
    private int calls;

    /** @param isReady may block */
    HealthOnDemand(BooleanSupplier isReady) {
        this.isReady = isReady;
    }

    ServerServiceDefinition service() {
        return ServerInterceptors.intercept(status.getHealthService(), this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        update();
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        opened();
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onCancel() {
                ended();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                ended();
                super.onComplete();
            }
        };
    }

    private void update() {
        status.setStatus(
                HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
                isReady.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }

    private synchronized void opened() {
        if (calls++ == 0) {
            watching = Periodic.every(WATCH_MS, "the update of the gRPC health service", this::update);
        }
    }

    private synchronized void ended() {
        if (--calls == 0 && watching != null) {
            watching.close();
        }
    }

    /** Tells all watchers that the node is not serving. */
    @Override
    public void close() {
        status.enterTerminalState();
    }
}
