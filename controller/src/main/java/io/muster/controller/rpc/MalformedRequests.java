package io.muster.controller.rpc;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.StatusRuntimeException;
import io.muster.error.ErrorCode;
import java.util.Objects;

/**
 * Rejects malformed requests with INVALID_ARGUMENT. gRPC's default, UNKNOWN, would suggest that the request may have been applied.
 * Thread-safe.
 */
public final class MalformedRequests implements ServerInterceptor {
    private MalformedRequests() {}

    /** Wraps a service whose calls take one request each. */
    public static BindableService refusedBefore(BindableService service) {
        return () -> ServerInterceptors.intercept(
                ServerInterceptors.useInputStreamMessages(service.bindService()), new MalformedRequests());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean rejected;

            @Override
            public void onMessage(Q message) {
                try {
                    super.onMessage(message);
                } catch (StatusRuntimeException malformed) {
                    rejected = true;
                    StatusRuntimeException error = ErrorMapper.toStatus(
                            ErrorCode.INVALID_ARGUMENT,
                            "Malformed request: it is not a valid protobuf message for "
                                    + call.getMethodDescriptor().getFullMethodName()
                                    + ", or a string in it is not UTF-8.");
                    call.close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
                }
            }

            @Override
            public void onHalfClose() {
                if (!rejected) {
                    super.onHalfClose();
                }
            }
        };
    }
}
