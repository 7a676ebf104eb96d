package io.muster.controller.rpc.admin;

import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.rpc.Replies;
import io.muster.controller.rpc.RpcLimits;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.controller.submit.Errors;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.security.Caller;
import io.muster.task.SharedThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What operators change: the controller decides it, and the caller waits until that is committed. Thread-safe. */
final class AdminChanges {
    private final ControllerRuntime controller;
    private final Replies replies;

    AdminChanges(ControllerRuntime controller, Replies replies) {
        this.controller = controller;
        this.replies = replies;
    }

    void change(AdminCommand<ChangeReply> command, ChangeOptions options, StreamObserver<ChangeReply> reply) {
        change(new AdminChange<>(command, options, ChangeReply.class), reply);
    }

    /** Has a change decided, and answers when it is committed. The history names the holder of the caller's certificate, if it has one. */
    <R extends Message> void change(AdminChange<R> asked, StreamObserver<R> reply) {
        change(asked, CompletableFuture::completedFuture, reply);
    }

    /** @param effect begins at the commit, also that of an earlier attempt; the caller is answered when it completes */
    <R extends Message> void change(
            AdminChange<R> asked, Function<R, CompletionStage<R>> effect, StreamObserver<R> reply) {
        // A dependent stage: the deadline ends the waiting, not the command.
        CompletableFuture<R> answer = submit(asked).thenCompose(effect);
        CompletionStage<R> inTime = answer.orTimeout(Replies.timeoutMs(), TimeUnit.MILLISECONDS);
        inTime.whenComplete((value, error) -> {
            if (error == null) {
                replies.answer(reply, value);
            } else if (restsOnState(Errors.code(error))) {
                refuseConfirmed(reply, error);
            } else {
                replies.refuse(reply, changeError(error));
            }
        });
    }

    /** Has a change decided in the name of the current caller. */
    <R extends Message> CompletableFuture<R> submit(AdminChange<R> asked) {
        Command<R> command = Caller.current()
                .map(principal -> asked.askedBy(principal.toString()))
                .orElse(asked);
        return controller.submit(command).toCompletableFuture();
    }

    /** A change that was not answered in time is one whose outcome nobody knows. */
    private static Throwable changeError(Throwable error) {
        return Errors.code(error) == ErrorCode.TIMED_OUT
                ? new MusterException(
                        ErrorCode.UNKNOWN_OUTCOME,
                        "The change was not confirmed in time and may still be applied: the controller cannot reach a majority of "
                                + "the voters, or is slow. Retry with the same request id: if it was applied, the original reply is "
                                + "returned.",
                        error)
                : error;
    }

    private static boolean restsOnState(ErrorCode code) {
        return switch (code) {
            case NOT_FOUND, ALREADY_EXISTS, FAILED_PRECONDITION -> true;
            default -> false;
        };
    }

    /**
     * A refusal is a reading of the image, and it is read as "not done". A controller that was deposed and does not know it must
     * not say so of a request that its successor has acknowledged: it waits for proof, as a strict read does.
     */
    private void refuseConfirmed(StreamObserver<?> reply, Throwable refusal) {
        CompletableFuture<@Nullable Void> confirmed = controller
                .confirm()
                .toCompletableFuture()
                .copy()
                .orTimeout(RpcLimits.ADMIN_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        confirmed.whenCompleteAsync(
                (nothing, error) -> replies.refuse(reply, error == null ? refusal : changeError(error)),
                SharedThreads.BLOCKING);
    }
}
