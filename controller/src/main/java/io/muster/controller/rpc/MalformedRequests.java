package io.muster.controller.rpc;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.util.Objects;

/**
 * Refuses bytes that are no request, with a sentence. gRPC alone answers UNKNOWN to them, which reads as if something may have
 * been done. Thread-safe.
 */
public final class MalformedRequests implements ServerInterceptor {
    private MalformedRequests() {}

    /** The service behind this check; for services whose calls take one request each. */
    public static BindableService refusedBefore(BindableService service) {
        return () -> ServerInterceptors.intercept(
                ServerInterceptors.useInputStreamMessages(service.bindService()), new MalformedRequests());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                try {
                    super.onMessage(message);
                } catch (StatusRuntimeException unreadable) {
                    refused = true;
                    StatusRuntimeException refusal = ErrorStatus.of(
                            new MusterException(
                                    ErrorCode.INVALID_ARGUMENT,
                                    "The request cannot be read: it is no protobuf of "
                                            + call.getMethodDescriptor().getFullMethodName()
                                            + ", or a text in it is not UTF-8."),
                            "");
                    call.close(
                            refusal.getStatus(), Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }
}
