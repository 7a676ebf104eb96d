package io.muster.controller.rpc.admin;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Voters;
import io.muster.controller.observed.Observation;
import io.muster.controller.rpc.Replies;
import io.muster.controller.rpc.RpcLimits;
import io.muster.controller.rpc.SerialExecutor;
import io.muster.controller.rpc.View;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.log.ReplicationStatus;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.task.SharedThreads;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs admin handlers on the committed image. A strict read first confirms that this voter is still the leader. Thread-safe.
 */
final class AdminReads {
    private final ControllerRuntime controller;
    private final LongSupplier nanoClock;
    private final RunningVoters runningVoters;
    private final SerialExecutor slowAnswers = new SerialExecutor("muster-forecast", "forecasts");
    /** Separate, so that reads cannot delay a voter change. */
    private final SerialExecutor slowChanges = new SerialExecutor("muster-slow-change", "quorum changes");

    private final Replies replies;

    AdminReads(ControllerRuntime controller, LongSupplier nanoClock, Replies replies) {
        this.controller = controller;
        this.nanoClock = nanoClock;
        this.runningVoters = new RunningVoters(controller);
        this.replies = replies;
    }

    /** Runs a handler on a thread that may block, in the caller's context. */
    void blockingChange(StreamObserver<?> reply, Consumer<MetadataImage> use) {
        serially(slowChanges, false, reply, use);
    }

    private void serially(SerialExecutor queue, boolean strict, StreamObserver<?> reply, Consumer<MetadataImage> use) {
        withImage(
                strict,
                reply,
                image -> queue.enqueue(Context.current().wrap(() -> {
                    try {
                        use.accept(image);
                    } catch (RuntimeException | Error e) {
                        replies.refuse(reply, e);
                    }
                })));
    }

    /** Becomes true when the current call is cancelled or its deadline expires. */
    BooleanSupplier isLate(StreamObserver<?> reply) {
        long lateNs = nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(Replies.timeoutMs());
        return () -> Replies.isCancelled(reply) || nanoClock.getAsLong() - lateNs > 0;
    }

    DecisionContext context(MetadataImage image) {
        return controller.context(observe(image));
    }

    /** Queues a read that scans every partition. */
    <R> void answerSlowly(boolean strict, StreamObserver<R> reply, Function<MetadataImage, R> read) {
        serially(slowAnswers, strict, reply, image -> {
            if (!Replies.isCancelled(reply)) {
                replies.answer(reply, read.apply(image));
            }
        });
    }

    /** Continues in the caller's context once it is known whether the quorum can do without {@code nodes}. */
    void withVoters(Collection<Integer> nodes, StreamObserver<?> reply, Consumer<Voters> use) {
        when(runningVoters.before(nodes), reply, use);
    }

    /** Like {@link #withVoters}, and also passes the reason why leases would expire without {@code nodes}. */
    void withVotersAndLeases(
            Collection<Integer> nodes, StreamObserver<?> reply, BiConsumer<Voters, Optional<String>> use) {
        withVoters(
                nodes,
                reply,
                voters -> when(
                        runningVoters.leaseObjection(voters, nodes, nanoClock.getAsLong()),
                        reply,
                        objection -> use.accept(voters, objection)));
    }

    private <T> void when(CompletableFuture<T> pending, StreamObserver<?> reply, Consumer<T> use) {
        Context caller = Context.current();
        var unused = pending.whenComplete((result, error) -> caller.run(() -> {
            if (error == null) {
                useImage(reply, image -> use.accept(result));
            } else {
                replies.refuse(reply, error);
            }
        }));
    }

    static void checkSize(String what, int partitions) {
        if (partitions > RpcLimits.DESCRIBED_PARTITIONS_MAX) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    what + " has " + partitions + " partitions, too many for one reply (the limit is "
                            + RpcLimits.DESCRIBED_PARTITIONS_MAX + "); use 'muster partitions list', which streams.");
        }
    }

    BrokerInfo info(MetadataImage image, Broker broker, Set<Integer> voters) {
        return View.broker(
                controller.observe(image),
                broker,
                controller.liveness().view(broker.id(), nanoClock.getAsLong()),
                voters);
    }

    Observation observe(MetadataImage image) {
        return controller.observe(image);
    }

    Set<Integer> voters() {
        return controller.log().replication().voters().stream()
                .map(ReplicationStatus.VoterStatus::nodeId)
                .collect(Collectors.toSet());
    }

    private MetadataImage controllersImage() {
        if (!controller.isActive()) {
            throw new MusterException(
                    ErrorCode.NOT_CONTROLLER, "This node does not lead the quorum; ask the controller.");
        }
        return controller.image();
    }

    <R> void read(boolean strict, StreamObserver<R> reply, Function<MetadataImage, R> read) {
        withImage(strict, reply, image -> {
            R value = read.apply(image);
            if (value instanceof MessageLite message && message.getSerializedSize() > RpcLimits.ANSWER_BYTES_MAX) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "The reply has " + message.getSerializedSize()
                                + " bytes, too many for one message (the limit is "
                                + RpcLimits.ANSWER_BYTES_MAX
                                + "); ask for one resource or broker, or use 'muster partitions list', which streams.");
            }
            replies.answer(reply, value);
        });
    }

    /** A strict read waits for proof that this voter still leads; the image is looked at after that. */
    void withImage(boolean strict, StreamObserver<?> reply, Consumer<MetadataImage> use) {
        if (!strict) {
            useImage(reply, use);
            return;
        }
        CompletableFuture<@Nullable Void> confirmed =
                controller.confirm().toCompletableFuture().copy().orTimeout(Replies.timeoutMs(), TimeUnit.MILLISECONDS);
        confirmed.whenCompleteAsync(
                (nothing, error) -> {
                    if (error == null) {
                        useImage(reply, use);
                    } else {
                        replies.refuse(reply, error);
                    }
                },
                SharedThreads.BLOCKING);
    }

    private void useImage(StreamObserver<?> reply, Consumer<MetadataImage> use) {
        try {
            use.accept(controllersImage());
        } catch (RuntimeException e) {
            replies.refuse(reply, e);
        }
    }
}
