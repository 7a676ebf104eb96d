package io.muster.controller.rpc.admin;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.muster.client.Answers;
import io.muster.controller.decide.cluster.Reconfiguration;
import io.muster.controller.decide.cluster.Reconfiguration.Step;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.controller.rpc.Replies;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.record.Feature;
import io.muster.rpc.v1.CancelVoterChangeRequest;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.TransferControllerRequest;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Drives a {@link Reconfiguration} against the log, and transfers leadership. Thread-safe. */
final class VoterChangeHandler {
    private final ControllerRuntime controller;
    private final OtherNodes others;
    private final AdminChanges changes;
    private final Replies replies;

    private final AtomicReference<@Nullable Reconfiguration> inProgress = new AtomicReference<>();

    VoterChangeHandler(ControllerRuntime controller, OtherNodes others, AdminChanges changes, Replies replies) {
        this.controller = controller;
        this.others = others;
        this.changes = changes;
        this.replies = replies;
    }

    /** Blocks until the change is validated; Raft's part is asynchronous. */
    void change(ChangeVotersRequest request, MetadataImage image, StreamObserver<ChangeReply> reply) {
        Feature.VOTERS.require(image.formatLevel());
        NodeRights.check(
                request,
                controller.log().replication().voters(),
                controller.settings().node());
        var change = new Reconfiguration(
                request,
                image.clusterId(),
                controller.log().seats(),
                request.hasAdd()
                                && image.request(request.getOptions().getRequestId())
                                        .isEmpty()
                        ? newcomer(request, image)
                        : Optional.empty());
        perform(Step.POLL, change, reply);
    }

    private void perform(Step step, Reconfiguration change, StreamObserver<ChangeReply> reply) {
        switch (step) {
            case POLL -> perform(poll(change), change, reply);
            case VALIDATE -> {
                ChangeReply preview = Answers.await(controller.submit(change.historyEntry()));
                perform(change.validated(preview, controller.leadership().leaderId()), change, reply);
            }
            case RESIGN -> controller.log().resign().thenAccept(done -> replies.refuse(reply, change.resigned(done)));
            case RECONFIGURE -> reconfigure(change, reply);
            case RECORD -> changes.change(change.historyEntry(), reply);
            case REPLY -> replies.answer(reply, change.reply());
        }
    }

    private Step poll(Reconfiguration change) {
        long startNs = System.nanoTime();
        while (true) {
            long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            Step next = change.poll(
                    controller.image(),
                    controller.observe(controller.image()),
                    controller.log().replication().voters(),
                    elapsedMs);
            if (next != Step.POLL) {
                return next;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RunningVoters.POLL_MS));
        }
    }

    private void reconfigure(Reconfiguration change, StreamObserver<ChangeReply> reply) {
        Context caller = Context.current();
        inProgress.compareAndSet(null, change);
        var unused = controller
                .log()
                .changeVoters(change.current(), change.next())
                .whenComplete((nothing, error) -> caller.run(() -> {
                    inProgress.compareAndSet(change, null);
                    if (error == null) {
                        perform(change.committed(), change, reply);
                    } else {
                        replies.refuse(reply, change.failed(error));
                    }
                }));
    }

    private Optional<DescribeNodeReply> newcomer(ChangeVotersRequest request, MetadataImage image) {
        Optional<DescribeNodeReply> node = Optional.of(request.getListener())
                .filter(listener -> !listener.isEmpty())
                .or(() -> image.broker(request.getAdd()).map(Broker::endpoint))
                .flatMap(others::ask);
        node.map(reply -> reply.getVoterHeapsMap().get(request.getAdd()))
                .ifPresent(heap -> controller.quota().checkNewVoter(image, request.getAdd(), heap.getMaxBytes()));
        return node;
    }

    void cancel(CancelVoterChangeRequest request, StreamObserver<ChangeReply> reply) {
        Reconfiguration change = inProgress.get();
        if (change == null) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, "No voter change is in progress.");
        }
        if (request.getOptions().getDryRun()) {
            replies.answer(reply, OperatorDecision.unwritten("The voter change would be cancelled"));
            return;
        }
        change.cancel();
        var unused = controller.log().cancelVoterChange().whenComplete((done, error) -> {
            if (error == null) {
                replies.answer(reply, OperatorDecision.unwritten("The voter change was cancelled"));
            } else {
                replies.refuse(reply, error);
            }
        });
    }

    void transfer(TransferControllerRequest request, StreamObserver<ChangeReply> reply) {
        if (request.getOptions().getDryRun()) {
            replies.answer(reply, OperatorDecision.unwritten("Another voter would lead the quorum"));
            return;
        }
        var unused = controller.log().resign().whenComplete((done, error) -> {
            if (error == null && done) {
                replies.answer(reply, OperatorDecision.unwritten("Another voter leads the quorum now"));
            } else {
                replies.refuse(
                        reply,
                        new MusterException(
                                ErrorCode.FAILED_PRECONDITION,
                                "No other voter has taken over: none is both caught up and responding."));
            }
        });
    }
}
