package io.muster.controller.rpc.admin;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.muster.client.Answers;
import io.muster.controller.decide.cluster.NoteVoters;
import io.muster.controller.decide.cluster.VoterPlan;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.controller.rpc.Replies;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.record.Feature;
import io.muster.rpc.v1.CancelVoterChangeRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.TransferControllerRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Changes who votes, and who leads them. Thread-safe. */
final class VoterChangeHandler {
    private final ControllerRuntime controller;
    private final OtherNodes others;
    private final AdminChanges changes;
    private final Replies replies;
    /** The change that goes on, if this controller has begun one. */
    private final AtomicReference<@Nullable UnderWay> underWay = new AtomicReference<>();

    /** Ratis tells whoever asked for a change only that this node leads no longer. */
    private static final class UnderWay {
        private volatile boolean isCancelled;
    }

    VoterChangeHandler(ControllerRuntime controller, OtherNodes others, AdminChanges changes, Replies replies) {
        this.controller = controller;
        this.others = others;
        this.changes = changes;
        this.replies = replies;
    }

    /** Blocks while it asks the new voter who it is; the change itself goes on by itself. */
    void change(ChangeVotersRequest request, MetadataImage image, StreamObserver<ChangeReply> reply) {
        Feature.VOTERS.require(image.formatLevel());
        NodeRights.check(
                request,
                controller.log().replication().voters(),
                controller.settings().node());
        ChangeOptions options = request.getOptions();
        if (image.request(options.getRequestId()).isPresent()) {
            changes.change(noted(request, "", options), reply); // a retry gets the answer of then
            return;
        }
        List<VoterSeat> now = controller.log().seats();
        VoterPlan plan = plan(request, image, now, request.hasAdd() ? newcomer(request, image) : Optional.empty());
        if (plan.next().equals(now)) {
            replies.answer(reply, OperatorDecision.unwritten(plan.sentence()));
            return;
        }
        if (request.hasRemove() && plan.next().stream().noneMatch(seat -> seat.nodeId() == request.getRemove())) {
            checkBroker(request.getRemove());
        }
        // What the note would be refused for is refused before anything is changed.
        ChangeReply would = Answers.await(controller.submit(noted(
                request, plan.sentence(), options.toBuilder().setDryRun(true).build())));
        if (options.getDryRun()) {
            replies.answer(reply, would);
            return;
        }
        int leader = controller.leadership().leaderId();
        if (request.hasRemove() && request.getRemove() == leader) {
            // Another one removes it: then no time passes without a leader. The client asks again there.
            var unused = controller
                    .log()
                    .resign()
                    .thenAccept(handed -> replies.refuse(reply, handed ? notController() : alone(leader)));
            return;
        }
        AdminChange<ChangeReply> note = noted(
                request,
                plan.sentence(),
                options.toBuilder().clearExpectedOffset().build());
        Context caller = Context.current();
        UnderWay mine = new UnderWay();
        underWay.compareAndSet(null, mine);
        var unused = controller
                .log()
                .changeVoters(now, plan.next())
                .whenComplete((nothing, error) -> caller.run(() -> {
                    underWay.compareAndSet(mine, null);
                    if (error == null) {
                        changes.change(note, reply);
                    } else if (mine.isCancelled) {
                        replies.refuse(reply, cancelled());
                    } else {
                        replies.refuse(reply, error);
                    }
                }));
    }

    /** A node that is removed from the quorum exits, and its broker with it. */
    private void checkBroker(int node) {
        StopCheck check = StopCheck.ofRemovedVoter(controller.image(), node);
        if (check.count() > 0) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Voter " + node + " was not removed: its node would exit, and without its broker "
                            + check.reasons().get(0)
                            + (check.count() > 1 ? " (and " + (check.count() - 1) + " more)" : "")
                            + ". Run 'muster brokers drain " + node + "' first, or stop the node yourself.");
        }
    }

    private static AdminChange<ChangeReply> noted(ChangeVotersRequest request, String sentence, ChangeOptions options) {
        return new AdminChange<>(new NoteVoters(request, sentence), options, ChangeReply.class);
    }

    private static MusterException alone(int leader) {
        return new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "Node " + leader + " leads the quorum, and no other voter can take over. Add another voter first.");
    }

    /** Only voters that have answered since the request came count as running: one that has died a moment ago would end all decisions. */
    private VoterPlan plan(
            ChangeVotersRequest request,
            MetadataImage image,
            List<VoterSeat> now,
            Optional<DescribeNodeReply> newcomer) {
        long cameNs = System.nanoTime();
        while (true) {
            long sinceMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - cameNs);
            try {
                return VoterPlan.of(
                        request,
                        image.clusterId(),
                        now,
                        controller.log().replication().voters(),
                        sinceMs,
                        newcomer);
            } catch (MusterException e) {
                if (e.code() != ErrorCode.FAILED_PRECONDITION || sinceMs > RunningVoters.ANSWER_MS) {
                    throw e;
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RunningVoters.POLL_MS));
        }
    }

    private Optional<DescribeNodeReply> newcomer(ChangeVotersRequest request, MetadataImage image) {
        return Optional.of(request.getListener())
                .filter(listener -> !listener.isEmpty())
                .or(() -> image.broker(request.getAdd()).map(Broker::endpoint))
                .flatMap(others::ask);
    }

    void cancel(CancelVoterChangeRequest request, StreamObserver<ChangeReply> reply) {
        UnderWay change = underWay.get();
        if (change == null) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, "No change of the voters goes on.");
        }
        if (request.getOptions().getDryRun()) {
            replies.answer(reply, OperatorDecision.unwritten("The change of the voters would end"));
            return;
        }
        change.isCancelled = true;
        var unused = controller.log().cancelVoterChange().whenComplete((done, error) -> {
            if (error == null) {
                replies.answer(reply, OperatorDecision.unwritten("The change of the voters has ended"));
            } else {
                replies.refuse(reply, error);
            }
        });
    }

    private static MusterException cancelled() {
        return new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "Somebody has ended this change with 'muster quorum cancel-change'. See who votes with 'muster quorum status'.");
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
                                "No other voter has taken over: none is caught up and answers."));
            }
        });
    }

    private static MusterException notController() {
        return new MusterException(ErrorCode.NOT_CONTROLLER, "This node has handed over the leadership of the quorum.");
    }
}
