package io.muster.controller.rpc.admin;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.muster.client.Answers;
import io.muster.config.Settings;
import io.muster.config.Voter;
import io.muster.controller.decide.cluster.Reconfiguration;
import io.muster.controller.decide.cluster.Reconfiguration.Step;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.controller.rpc.Replies;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.CancelVoterChangeRequest;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Drives a {@link Reconfiguration} against the log. Thread-safe. */
final class VoterChangeHandler {
    private final ControllerRuntime controller;
    private final OtherNodes others;
    private final LeaseReach leaseReach;
    private final AdminChanges changes;
    private final Replies replies;

    private final AtomicReference<@Nullable Reconfiguration> inProgress = new AtomicReference<>();

    private @Nullable RaftChange last;

    VoterChangeHandler(
            ControllerRuntime controller,
            OtherNodes others,
            LeaseReach leaseReach,
            AdminChanges changes,
            Replies replies) {
        this.controller = controller;
        this.others = others;
        this.leaseReach = leaseReach;
        this.changes = changes;
        this.replies = replies;
    }

    /** Blocks until the change is validated; Raft's part is asynchronous. */
    void change(ChangeVotersRequest request, MetadataImage image, StreamObserver<ChangeReply> reply) {
        NodeRights.check(
                request,
                controller.log().replication().voters(),
                controller.settings().node());
        boolean isRetry = image.request(request.getOptions().getRequestId()).isPresent();
        Optional<Newcomer> newcomer = request.hasAdd() && !isRetry ? newcomer(request, image) : Optional.empty();
        var change =
                new Reconfiguration(request, image.clusterId(), controller.log().seats(), newcomer.map(Newcomer::node));
        perform(Step.POLL, change, newcomer.orElse(null), reply);
    }

    /** The node to add, and where it has answered. */
    private record Newcomer(String listener, DescribeNodeReply node) {}

    private void perform(
            Step step, Reconfiguration change, @Nullable Newcomer newcomer, StreamObserver<ChangeReply> reply) {
        switch (step) {
            case POLL -> perform(poll(change), change, newcomer, reply);
            case VALIDATE -> {
                checkFounders(change, newcomer);
                perform(validate(change, newcomer), change, newcomer, reply);
            }
            case RESIGN -> controller.log().resign().thenAccept(done -> replies.refuse(reply, change.resigned(done)));
            case RECONFIGURE -> reconfigure(change, newcomer, reply);
            case RECORD -> changes.change(change.historyEntry(), reply);
            case REPLY -> replies.answer(reply, change.reply());
        }
    }

    /**
     * On a blank disk a voter has only its config. Its bootstrap servers do not protect it, because they may all be down when it starts. A voter that
     * replaces its former self is not refused: that repairs the quorum, and changes no node of it.
     */
    private void checkFounders(Reconfiguration change, @Nullable Newcomer newcomer) {
        Set<Integer> next = nodesOf(change.next());
        if (next.size() == 1 || next.equals(nodesOf(change.current()))) {
            return;
        }
        Settings own = controller.settings().node();
        Stream<Integer> self = Voter.self(own).filter(_ -> Voter.foundsAlone(own)).map(Voter::id).stream();
        Stream<Integer> asked = Stream.concat(Stream.ofNullable(newcomer).map(Newcomer::node), others.voters().stream())
                .filter(node -> node.getClusterId().equals(controller.clusterId()) && foundsAlone(node))
                .map(DescribeNodeReply::getNodeId);
        Optional<Integer> founder =
                Stream.concat(self, asked).filter(next::contains).findFirst();
        if (founder.isPresent()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Voter " + founder.get()
                            + " lists only itself, so it would start a second cluster if it lost its directory."
                            + " Set controller.quorum.voters="
                            + change.next().stream()
                                    .map(seat -> seat.nodeId() + "@" + seat.endpoint())
                                    .collect(Collectors.joining(","))
                            + " on node " + founder.get()
                            + ", with any further voters that you will add. Restart that node, and"
                            + " repeat the change.");
        }
    }

    private static Set<Integer> nodesOf(List<VoterSeat> seats) {
        return seats.stream().map(VoterSeat::nodeId).collect(Collectors.toSet());
    }

    private static boolean foundsAlone(DescribeNodeReply node) {
        return !node.getClusterName().isEmpty()
                && node.getQuorumVotersCount() == 1
                && node.getQuorumVoters(0).startsWith(node.getNodeId() + "@");
    }

    /** A lease needs the new voters as soon as the change is in a log, so the brokers connect to them first. */
    private Step validate(Reconfiguration change, @Nullable Newcomer newcomer) {
        Runnable endAnnouncement = announce(newcomer);
        try {
            leaseReach.awaitForVoters(change.current(), change.next());
            ChangeReply preview = Answers.await(controller.submit(change.historyEntry()));
            return change.validated(preview, controller.leadership().leaderId());
        } finally {
            endAnnouncement.run();
        }
    }

    /** Brokers keep their connections for a while after an announcement has ended. */
    private Runnable announce(@Nullable Newcomer newcomer) {
        if (newcomer == null) {
            return () -> {};
        }
        Runnable end = others.announce(newcomer.listener(), newcomer.node());
        controller.watchers().announce();
        return end;
    }

    private Step poll(Reconfiguration change) {
        long startNs = System.nanoTime();
        while (true) {
            long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            Step next = change.poll(
                    controller.image(),
                    controller.context(controller.observe(controller.image())),
                    controller.log().replication().voters(),
                    elapsedMs);
            if (next != Step.POLL) {
                return next;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RunningVoters.POLL_MS));
        }
    }

    private void reconfigure(Reconfiguration change, @Nullable Newcomer newcomer, StreamObserver<ChangeReply> reply) {
        Context caller = Context.current();
        inProgress.compareAndSet(null, change);
        Runnable endAnnouncement = announce(newcomer);
        var unused = startOrJoin(change)
                .whenComplete((nothing, error) -> caller.run(() -> {
                    inProgress.compareAndSet(change, null);
                    endAnnouncement.run();
                    if (error == null) {
                        perform(change.committed(), change, newcomer, reply);
                    } else {
                        replies.refuse(reply, change.failed(error));
                    }
                }));
    }

    /** A voter that replaces itself and an operator may request the same change at once. Raft would reject the second. */
    private synchronized CompletableFuture<?> startOrJoin(Reconfiguration change) {
        List<List<VoterSeat>> voters = List.of(change.current(), change.next());
        if (last == null || !last.voters().equals(voters) || last.result().isCompletedExceptionally()) {
            last = new RaftChange(
                    voters,
                    controller
                            .log()
                            .changeVoters(change.current(), change.next())
                            .toCompletableFuture());
        }
        return last.result();
    }

    /** @param voters those before and after it */
    private record RaftChange(List<List<VoterSeat>> voters, CompletableFuture<?> result) {}

    private Optional<Newcomer> newcomer(ChangeVotersRequest request, MetadataImage image) {
        Optional<Newcomer> node = Optional.of(request.getListener())
                .filter(listener -> !listener.isEmpty())
                .or(() -> image.broker(request.getAdd()).map(Broker::endpoint))
                .flatMap(listener -> others.ask(listener).map(reply -> new Newcomer(listener, reply)));
        node.map(found -> found.node().getVoterHeapsMap().get(request.getAdd()))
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
}
