package io.muster.controller.decide.cluster;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.List;
import java.util.Optional;

/**
 * One voter change, as a pure state machine. The driver performs each {@link Step} and reports its result, one at a time. Only {@link #cancel}
 * may be called concurrently. A method that rejects the change throws a {@link MusterException}.
 */
public final class Reconfiguration {
    /** How long a voter may take to respond before it counts as down. */
    public static final long RESPONSE_TIMEOUT_MS = 2_000;

    /** The next action of the driver. */
    public enum Step {
        /** Call {@link #poll}, after a pause if it was just called. */
        POLL,
        /** Submit {@link #historyEntry}, which is a dry run, then call {@link #validated}. */
        VALIDATE,
        /** The leader is being removed: transfer leadership, and reply with {@link #resigned}. The client retries at the new leader. */
        RESIGN,
        /** Change Raft's configuration to {@link #next}, then call {@link #committed} or reply with {@link #failed}. */
        RECONFIGURE,
        /** Submit {@link #historyEntry}, and reply with its result. */
        RECORD,
        /** Nothing is changed: send {@link #reply}. */
        REPLY
    }

    private final ChangeVotersRequest request;
    private final String clusterId;
    private final List<VoterSeat> current;
    private final Optional<DescribeNodeReply> newcomer;
    private Step step = Step.POLL;
    private VoterPlan plan;
    private ChangeReply reply = ChangeReply.getDefaultInstance();
    private volatile boolean isCancelled;

    /** @param newcomer the description of the node to add; empty if there is none or it does not respond */
    public Reconfiguration(
            ChangeVotersRequest request,
            String clusterId,
            List<VoterSeat> current,
            Optional<DescribeNodeReply> newcomer) {
        this.request = request;
        this.clusterId = clusterId;
        this.current = current;
        this.newcomer = newcomer;
        this.plan = new VoterPlan(current, "");
    }

    /**
     * Plans the change. Only voters that have responded since the request count as running, because one may just have crashed.
     *
     * @param elapsedMs time since the request arrived
     */
    public Step poll(MetadataImage image, DecisionContext context, List<VoterStatus> statuses, long elapsedMs) {
        expect(Step.POLL);
        if (image.request(request.getOptions().getRequestId()).isPresent()) {
            return enter(Step.RECORD); // a retry returns the original reply
        }
        if (newcomer.filter(node ->
                        node.getStoredLogId() != 0 && image.logId() != 0 && node.getStoredLogId() != image.logId())
                .isPresent()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Node " + request.getAdd()
                            + " has the metadata log of another cluster. Stop it, move its log.dir aside, and start it again.");
        }
        try {
            plan = VoterPlan.of(request, clusterId, current, statuses, elapsedMs, newcomer);
            // Retried too: a controller that has just taken over from the leaving voter has not heard the brokers yet.
            if (request.hasRemove()
                    && !next().equals(current)
                    && next().stream().noneMatch(voter -> voter.nodeId() == request.getRemove())) {
                checkBroker(image, context, request.getRemove());
            }
        } catch (MusterException e) {
            if (e.code() != ErrorCode.FAILED_PRECONDITION || elapsedMs > RESPONSE_TIMEOUT_MS) {
                throw e;
            }
            return Step.POLL;
        }
        if (next().equals(current)) {
            reply = OperatorDecision.unwritten(plan.sentence());
            return enter(Step.REPLY);
        }
        return enter(Step.VALIDATE);
    }

    public Step validated(ChangeReply preview, int leaderId) {
        expect(Step.VALIDATE);
        if (request.getOptions().getDryRun()) {
            reply = preview;
            return enter(Step.REPLY);
        }
        return enter(request.hasRemove() && request.getRemove() == leaderId ? Step.RESIGN : Step.RECONFIGURE);
    }

    /** The plan has found that the other voters run, so a transfer that has failed is worth a retry. */
    public MusterException resigned(boolean hasSuccessor) {
        expect(Step.RESIGN);
        return hasSuccessor
                ? new MusterException(ErrorCode.NOT_CONTROLLER, "This node has transferred leadership of the quorum.")
                : new MusterException(
                        ErrorCode.OVERLOADED,
                        "Node " + request.getRemove()
                                + " leads the quorum, and no other voter has taken over in time. Check the voters with 'muster quorum status'.");
    }

    public Step committed() {
        expect(Step.RECONFIGURE);
        return enter(Step.RECORD);
    }

    /** Ratis reports a cancelled change as lost leadership, which the client would retry. */
    public Throwable failed(Throwable error) {
        return isCancelled
                ? new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "This change was cancelled with 'muster quorum cancel-change'. 'muster quorum status' lists the voters.")
                : error;
    }

    public void cancel() {
        isCancelled = true;
    }

    public List<VoterSeat> current() {
        return current;
    }

    public List<VoterSeat> next() {
        return plan.next();
    }

    public ChangeReply reply() {
        return reply;
    }

    /** Preconditions are checked in the dry run only: a committed change must be recorded. */
    public AdminChange<ChangeReply> historyEntry() {
        ChangeOptions.Builder options = request.getOptions().toBuilder();
        if (step == Step.VALIDATE) {
            options.setDryRun(true);
        } else if (!next().equals(current)) {
            options.clearExpectedOffset();
        }
        return new AdminChange<>(new NoteVoters(request, plan.sentence()), options.build(), ChangeReply.class);
    }

    /** A node that is removed from the quorum exits, and its broker with it. */
    private static void checkBroker(MetadataImage image, DecisionContext context, int node) {
        StopCheck check = StopCheck.ofRemovedVoter(image, node, context);
        if (check.count() > 0) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Voter " + node + " was not removed: its node would exit, and without its broker "
                            + check.reasons().get(0)
                            + (check.count() > 1 ? " (and " + (check.count() - 1) + " more)" : "")
                            + ". Run 'muster brokers drain " + node + "' first, or stop the node yourself.");
        }
    }

    private Step enter(Step next) {
        step = next;
        return next;
    }

    private void expect(Step expected) {
        if (step != expected) {
            throw new IllegalStateException("the voter change is at " + step + ", not at " + expected);
        }
    }
}
