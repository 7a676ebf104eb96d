package io.muster.controller.loop;

import io.muster.controller.decide.Command;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.util.concurrent.CompletableFuture;

/** A command whose caller waits. */
final class PendingCommand<R> {
    final Command<R> command;
    final CompletableFuture<R> answer;
    final long submittedNs;
    /** It fences a broker that has failed; that broker gets no lease while this waits. */
    final boolean isFencing;
    /** Earlier pieces of its decision are committed or in flight. */
    final boolean isRest;

    PendingCommand(Command<R> command, long submittedNs, boolean isFencing) {
        this(command, new CompletableFuture<>(), submittedNs, isFencing, false);
    }

    private PendingCommand(
            Command<R> command, CompletableFuture<R> answer, long submittedNs, boolean isFencing, boolean isRest) {
        this.command = command;
        this.answer = answer;
        this.submittedNs = submittedNs;
        this.isFencing = isFencing;
        this.isRest = isRest;
    }

    /** The same caller waits for the rest of what it asked for. */
    PendingCommand<R> withRest(Command<R> rest) {
        return new PendingCommand<>(rest, answer, submittedNs, isFencing, true);
    }

    /** @param requestId empty if it is not known */
    MusterException unknownOutcome(String requestId, String why) {
        return new MusterException(
                ErrorCode.UNKNOWN_OUTCOME,
                requestId.isEmpty()
                        ? "The outcome of " + command.name() + " is unknown: " + why
                                + ". Check the cluster before you retry."
                        : "The outcome of " + command.name() + " with request id " + requestId + " is unknown: " + why
                                + ". Retry with the same request id to get the result.");
    }

    void fail(MusterException error) {
        answer.completeExceptionally(error);
    }
}
