package io.muster.client.locate;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceStub;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One call to the controller. It starts with any node, asks the nodes for the controller's address, and waits during an
 * election or for slow nodes. One deadline covers all of this. The request may be sent several times, so use {@link
 * #change} for changes, which adds a request id. Blocks. Used once, by one thread.
 */
public final class ControllerCall {
    private static final long PAUSE_MS = 100;

    /** The first pauses of a search are shorter, because an election usually takes a few hundred milliseconds. */
    private static final long SHORT_PAUSE_MS = 25;

    private static final int SHORT_PAUSES = 20;
    static final long OFFSET_MAX_AGE_MS = 1_000;

    private final KnownCluster cluster;
    private final Duration timeout;
    private final long deadlineNanos;
    private final ControllerSearch search;
    private String timeoutAdvice =
            "It may be unable to reach a majority of the voters. Check its log, or try a longer --timeout.";
    private int pauses;
    /** The request may have been applied, and its outcome is unknown. */
    private boolean inDoubt;

    /** @param timeout how long it may take from now, including elections */
    public ControllerCall(KnownCluster cluster, Duration timeout) {
        this(cluster, timeout, System.nanoTime() + timeout.toNanos());
    }

    private ControllerCall(KnownCluster cluster, Duration timeout, long deadlineNanos) {
        this.cluster = cluster;
        this.timeout = timeout;
        this.deadlineNanos = deadlineNanos;
        this.search = new ControllerSearch(cluster, this::leftMs);
    }

    /** A further call with the same deadline. */
    public ControllerCall next() {
        ControllerCall next = new ControllerCall(cluster, timeout, deadlineNanos);
        if (search.everAnswered()) {
            next.search.answered();
        }
        return next;
    }

    /** Keeps trying until the deadline even if no node accepts a connection. Returns this call. */
    public ControllerCall waitingForNodes() {
        search.answered();
        return this;
    }

    /** Replaces the explanation of a timeout, for a request that is slow for its own reason. Returns this call. */
    public ControllerCall advisingOnTimeout(String advice) {
        timeoutAdvice = advice;
        return this;
    }

    /** The timeout from which the deadline was set. */
    public Duration timeout() {
        return timeout;
    }

    /**
     * Makes a call to the controller.
     *
     * @throws MusterException UNAVAILABLE if no node can be reached, NOT_CONTROLLER if nodes answer but know no controller,
     *     TIMED_OUT if the controller does not answer in time, otherwise the controller's own refusal
     */
    public <T> T ask(Function<AdminServiceBlockingStub, T> call) {
        try {
            return askUntilDeadline(call);
        } catch (RejectedExecutionException e) {
            throw clientClosed(e);
        }
    }

    /** The error of a call that a thread of its client has rejected, which happens only after that client is closed. */
    public static MusterException clientClosed(RejectedExecutionException e) {
        return new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "The client, or the member that it belongs to, is closed. An earlier attempt may have been applied.",
                e);
    }

    private <T> T askUntilDeadline(Function<AdminServiceBlockingStub, T> call) {
        while (true) {
            HostPort known = cluster.checkedController();
            HostPort target = known == null ? find() : known;
            if (target == null) {
                pauseOrGiveUp();
                continue;
            }
            ManagedChannel channel = cluster.channels.to(target);
            SentWatch watch = new SentWatch();
            try {
                T reply = call.apply(AdminServiceGrpc.newBlockingStub(channel)
                        .withInterceptors(watch, new SilenceWatch(cluster, target))
                        .withDeadlineAfter(Math.max(1, leftMs()), TimeUnit.MILLISECONDS));
                cluster.confirm(target);
                cluster.followVoters(target);
                return reply;
            } catch (StatusRuntimeException e) {
                inDoubt = CallFailure.settles(e) ? false : inDoubt || (watch.isSent() && CallFailure.leavesDoubt(e));
                retryOrThrow(target, channel, e);
            } catch (RejectedExecutionException e) {
                inDoubt |= watch.isSent();
                throw e;
            }
        }
    }

    /**
     * Makes a change. Adds a request id if it has none, so that it is applied only once, however often it is sent.
     *
     * @throws MusterException like {@link #ask}, and UNKNOWN_OUTCOME with the request id if it may have been applied
     */
    public <T> T change(ChangeOptions options, BiFunction<AdminServiceBlockingStub, ChangeOptions, T> call) {
        ChangeOptions.Builder sent = options.toBuilder();
        if (sent.getRequestId().isEmpty()) {
            refreshOffset();
        }
        try {
            return ask(admin -> {
                if (sent.getRequestId().isEmpty()) {
                    sent.setRequestId(RequestId.create(cluster.seenOffset));
                }
                sent.setFirstSentOffset(RequestId.firstSentOffset(sent.getRequestId()));
                return call.apply(admin.withInterceptors(new SingleWakeUp()), sent.build());
            });
        } catch (MusterException e) {
            if (!inDoubt || options.getDryRun()) {
                throw e;
            }
            throw new MusterException(
                    ErrorCode.UNKNOWN_OUTCOME,
                    "The outcome of this change is unknown; it may have been applied. " + e.getMessage()
                            + "\nRepeat the same command with --request-id " + sent.getRequestId()
                            + " : if it was applied, you get its result; if not, it is applied now.",
                    e);
        }
    }

    /**
     * Makes a call whose reply arrives in pieces, and passes each piece on as it arrives. It finds the controller like
     * {@link #ask}, but once the first piece has arrived, any failure ends the call. The timeout holds until the first
     * piece, and then for each further one; the time that {@code out} takes does not count.
     *
     * @throws MusterException like {@link #ask}, and if the reply was interrupted
     */
    public <T> void stream(BiConsumer<AdminServiceStub, StreamObserver<T>> call, Consumer<T> out) {
        streamWhile(call, piece -> {
            out.accept(piece);
            return true;
        });
    }

    /** Like {@link #stream}, until {@code out} returns false: the rest of the reply is not asked for. */
    public <T> void streamWhile(BiConsumer<AdminServiceStub, StreamObserver<T>> call, Predicate<T> out) {
        ReplyPieces<T> reply = ask(admin -> {
            ReplyPieces<T> pieces = new ReplyPieces<>();
            call.accept(AdminServiceGrpc.newStub(admin.getChannel()), pieces);
            pieces.advance(leftMs());
            return pieces;
        });
        try (reply) {
            for (T piece = reply.current(); piece != null && out.test(piece); piece = reply.current()) {
                advance(reply);
            }
        }
    }

    private void advance(ReplyPieces<?> reply) {
        try {
            reply.advance(timeout.toMillis());
        } catch (RejectedExecutionException e) {
            throw clientClosed(e);
        } catch (StatusRuntimeException e) {
            boolean silence = e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED && !ErrorStatus.isAnswer(e);
            throw new MusterException(
                    ErrorStatus.codeOf(e),
                    "The reply was interrupted and is incomplete: "
                            + (silence
                                    ? "the controller sent nothing more for " + Lengths.words(timeout)
                                            + ". Check its log, or try a longer --timeout."
                                    : CallFailure.description(e.getStatus())),
                    e);
        }
    }

    private void retryOrThrow(HostPort target, ManagedChannel channel, StatusRuntimeException e) {
        if (CallFailure.isNotController(e)) {
            search.answered();
            // Any other address goes through the search, which checks its cluster.
            HostPort named = ErrorStatus.controllerOf(e)
                    .filter(cluster.bootstrap::contains)
                    .orElse(null);
            HostPort next = target.equals(named) ? null : named;
            cluster.controller = next;
            search.failed(target, "it is not the controller");
            if (next == null) {
                pauseOrGiveUp();
            } else if (leftMs() <= 0) {
                throw giveUp();
            }
        } else if (CallFailure.isWorthRepeating(e) && leftMs() > PAUSE_MS) {
            // the request id makes a retry safe: an applied change is answered from the log
            search.answered();
            cluster.controller = null;
            search.failed(target, CallFailure.description(e.getStatus()));
            if (!pause(0)) {
                throw giveUp();
            }
        } else if (CallFailure.isUnreachable(e, channel)) {
            cluster.controller = null;
            search.failed(target, CallFailure.why(e, channel));
            pauseOrGiveUp();
        } else if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED && !ErrorStatus.isAnswer(e)) {
            cluster.controller = null;
            throw new MusterException(
                    ErrorCode.TIMED_OUT,
                    "The controller at " + target + " did not respond within " + Lengths.words(timeout) + ". "
                            + timeoutAdvice,
                    e);
        } else if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The controller at " + target
                            + " runs an older version that does not support this request. Upgrade the voters first.",
                    e);
        } else {
            throw new MusterException(ErrorStatus.codeOf(e), CallFailure.description(e.getStatus()), e);
        }
    }

    /** Asks the nodes where the controller is; null if there is none. */
    private @Nullable HostPort find() {
        try {
            HostPort found = search.round();
            if (!search.isWorthRepeating()) {
                throw giveUp();
            }
            return found;
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** A new request id needs a recent offset, or a busy controller refuses it as a retry that is too old to be recognized. */
    private void refreshOffset() {
        HostPort known = cluster.controller;
        if (known == null || System.nanoTime() - cluster.seenNs < TimeUnit.MILLISECONDS.toNanos(OFFSET_MAX_AGE_MS)) {
            return;
        }
        try {
            DescribeNodeReply reply = NodeServiceGrpc.newBlockingStub(cluster.channels.to(known))
                    .withDeadlineAfter(
                            Math.max(1, Math.min(ControllerSearch.DESCRIBE_MS, leftMs())), TimeUnit.MILLISECONDS)
                    .describeNode(DescribeNodeRequest.getDefaultInstance());
            search.answered();
            if (!cluster.isMember(known, reply) || !cluster.noteOffset(reply)) {
                cluster.controller = null;
            }
        } catch (StatusRuntimeException | RejectedExecutionException e) {
            cluster.controller = null; // the search that follows reports the failure
        }
    }

    private long leftMs() {
        return (deadlineNanos - System.nanoTime()) / 1_000_000;
    }

    private void pauseOrGiveUp() {
        if (!pause(pauses++ < SHORT_PAUSES ? SHORT_PAUSE_MS : PAUSE_MS, 0)) {
            throw giveUp();
        }
    }

    /** Pauses before a retry. Returns false at once unless more than {@code reserveMs} would be left for the retry. */
    public boolean pause(long reserveMs) {
        return pause(PAUSE_MS, reserveMs);
    }

    private boolean pause(long pauseMs, long reserveMs) {
        if (leftMs() <= PAUSE_MS + reserveMs) {
            return false;
        }
        try {
            TimeUnit.MILLISECONDS.sleep(pauseMs);
            return true;
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static MusterException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new MusterException(ErrorCode.TIMED_OUT, "Interrupted while looking for the controller.", e);
    }

    private MusterException giveUp() {
        return search.giveUp(timeout);
    }
}
