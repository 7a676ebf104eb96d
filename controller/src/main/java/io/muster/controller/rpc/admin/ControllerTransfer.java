package io.muster.controller.rpc.admin;

import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.cluster.Reconfiguration;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.controller.rpc.Replies;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.log.ReplicationStatus;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.TransferControllerRequest;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Transfers the leadership of the quorum at an operator's request. Thread-safe. */
final class ControllerTransfer {
    private final ControllerRuntime controller;
    private final AdminReads reads;
    private final Replies replies;

    ControllerTransfer(ControllerRuntime controller, AdminReads reads, Replies replies) {
        this.controller = controller;
        this.reads = reads;
        this.replies = replies;
    }

    /** Blocks until a target is validated; Raft's part is asynchronous. */
    void transfer(TransferControllerRequest request, StreamObserver<ChangeReply> reply) {
        boolean isDryRun = request.getOptions().getDryRun();
        if (request.hasTo()) {
            transferTo(request.getTo(), isDryRun, reply);
        } else if (isDryRun) {
            replies.answer(reply, OperatorDecision.unwritten("Another voter would lead the quorum"));
        } else {
            resign(reply);
        }
    }

    private void resign(StreamObserver<ChangeReply> reply) {
        var unused = controller.log().resign().whenComplete((done, error) -> {
            int leader = controller.log().leadership().leaderId();
            if (error == null && done && leader >= 0) {
                replies.answer(reply, naming(leader, "leads the quorum now"));
            } else if (error == null && done) {
                replies.answer(reply, OperatorDecision.unwritten("The voters are electing another leader"));
            } else {
                replies.refuse(reply, refusal("No other voter has taken over: none is both caught up and responding."));
            }
        });
    }

    private void transferTo(int target, boolean isDryRun, StreamObserver<ChangeReply> reply) {
        if (target == controller.log().leadership().leaderId()) {
            reads.read(true, reply, image -> naming(target, "already leads the quorum"));
            return;
        }
        awaitCaughtUp(target);
        if (isDryRun) {
            replies.answer(reply, naming(target, "would lead the quorum"));
            return;
        }
        var unused = controller.log().transferTo(target).whenComplete((done, error) -> {
            if (controller.log().leadership().leaderId() == target) {
                replies.answer(reply, naming(target, "leads the quorum now"));
            } else {
                replies.refuse(
                        reply,
                        refusal("Voter " + target + " has not taken over. Check its log; 'muster quorum status' shows"
                                + " the current leader."));
            }
        });
    }

    /** Raft accepts no appends while it waits for the target, so a target that is down or behind must not get that far. */
    private void awaitCaughtUp(int target) {
        long askedNs = System.nanoTime();
        long commitIndex = controller.log().replication().commitIndex();
        var unused = controller.confirm(); // an append, which every running voter answers
        while (true) {
            ReplicationStatus status = controller.log().replication();
            long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNs);
            Optional<String> objection = objection(voter(status, target), commitIndex, waitedMs);
            if (objection.isEmpty()) {
                return;
            }
            if (!status.leadership().isLocal()) {
                throw new MusterException(ErrorCode.NOT_CONTROLLER, "This node no longer leads the quorum.");
            }
            if (waitedMs > Reconfiguration.RESPONSE_TIMEOUT_MS) {
                throw refusal("Voter " + target + " cannot take over, because it " + objection.get()
                        + ". Retry when 'muster quorum replication' shows it caught up, or name another voter.");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RunningVoters.POLL_MS));
        }
    }

    private static VoterStatus voter(ReplicationStatus status, int nodeId) {
        return status.voters().stream()
                .filter(voter -> voter.nodeId() == nodeId)
                .findFirst()
                .orElseThrow(() -> new MusterException(
                        ErrorCode.NOT_FOUND,
                        "Node " + nodeId + " is not a voter; the voters are "
                                + status.voters().stream()
                                        .map(voter -> String.valueOf(voter.nodeId()))
                                        .collect(Collectors.joining(", "))
                                + "."));
    }

    /**
     * Why a voter cannot lead; empty if it can.
     *
     * @param commitIndex as of the request
     * @param waitedMs since the request; an older answer does not count, because the voter may have crashed since
     */
    static Optional<String> objection(VoterStatus voter, long commitIndex, long waitedMs) {
        if (voter.isExiting()) {
            return Optional.of("is stopping");
        }
        if (!voter.isRunning() || voter.lastContactMs() > waitedMs) {
            return Optional.of("does not respond");
        }
        long lag = commitIndex - voter.logEndIndex();
        return lag > 0 ? Optional.of("is behind, with a lag of " + lag) : Optional.empty();
    }

    private static ChangeReply naming(int leader, String predicate) {
        return OperatorDecision.unwritten("Voter " + leader + " " + predicate).toBuilder()
                .setLeaderId(leader)
                .build();
    }

    private static MusterException refusal(String message) {
        return new MusterException(ErrorCode.FAILED_PRECONDITION, message);
    }
}
