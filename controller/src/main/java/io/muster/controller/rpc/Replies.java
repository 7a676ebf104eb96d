package io.muster.controller.rpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.controller.session.ControllerStatus;
import java.util.concurrent.TimeUnit;

/** Answers and refuses administrators' calls. Thread-safe. */
public final class Replies {
    private final ControllerStatus controller;

    public Replies(ControllerStatus controller) {
        this.controller = controller;
    }

    public <R> void answer(StreamObserver<R> reply, R value) {
        if (!isCancelled(reply)) {
            reply.onNext(value);
            reply.onCompleted();
        }
    }

    /** Says what went wrong, and where the controller is if it is another voter. */
    public void refuse(StreamObserver<?> reply, Throwable error) {
        if (!isCancelled(reply)) {
            reply.onError(ErrorMapper.toStatus(error, controller.controllerEndpoint()));
        }
    }

    public static boolean isCancelled(StreamObserver<?> reply) {
        return reply instanceof ServerCallStreamObserver<?> call && call.isCancelled();
    }

    /** How long the present call may take: its deadline, or this service's own limit. */
    public static long timeoutMs() {
        Deadline deadline = Context.current().getDeadline();
        return deadline == null
                ? RpcLimits.ADMIN_TIMEOUT_MS
                : Math.max(1, Math.min(RpcLimits.ADMIN_TIMEOUT_MS, deadline.timeRemaining(TimeUnit.MILLISECONDS)));
    }
}
