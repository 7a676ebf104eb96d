package io.muster.voter;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.LogHistory;
import io.muster.metadata.log.LogHistory.Comparison;
import io.muster.metadata.log.LogListener;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.LogMark;
import io.muster.rpc.v1.VoterHalt;
import java.util.function.Supplier;

/**
 * Compares this voter's history with its leader's, in the questions that voters ask each other anyway. Raft's own messages reveal most
 * differences sooner, but not one between two entries with the same term and index. Thread-safe.
 *
 * <p>Raft rules out that two nodes apply different batches at one offset. These checks look for it nevertheless, within one log and generation,
 * and act only on proof:
 *
 * <ul>
 *   <li>A follower compares each message of its leader with its committed entries. The proof is another term at a committed index.
 *   <li>A follower compares its history with the leader's every 5 s, here. The proof is another epoch at an offset, or another digest of the
 *       current epoch's batches.
 *   <li>A voter checks the image with which a watcher resumes. The proof is another epoch at that offset.
 *   <li>A broker compares its image with the start of the controller's epoch. The proof is a batch of an earlier epoch beyond that offset.
 * </ul>
 *
 * <p>Nodes of 0.6.0 send nothing to compare, and do not check themselves; {@code muster health} names such a voter if it takes no entries. A
 * diverged voter rejoins under a new Raft id, so its promises expire like those of any replaced voter.
 */
final class Divergence implements LogListener {
    private final RatisMetadataLog log;
    private final LogView view;
    private final Supplier<LogHistory> history;
    private volatile Runnable onFound = () -> {};

    Divergence(RatisMetadataLog log, LogView view, Supplier<LogHistory> history) {
        this.log = log;
        this.view = view;
        this.history = history;
    }

    void ask(DescribeNodeRequest.Builder question) {
        if (view.isLoaded()) {
            question.setMark(history.get().mark());
        }
    }

    void answer(DescribeNodeRequest question, DescribeNodeReply.Builder reply) {
        log.halt().ifPresent(reply::setHalt);
        if (view.isLoaded()) {
            reply.setMark(history.get().mark());
            if (history.get().compare(question.getMark()) == Comparison.DIFFERENT) {
                reply.setDifferingMark(question.getMark());
            }
        }
    }

    /** @param reply of a voter of this log and generation */
    void onReply(DescribeNodeReply reply) {
        LogMark mark = reply.getDifferingMark();
        boolean isOfLeader = reply.getNodeId() == reply.getControllerId() && reply.getNodeId() == view.leaderId();
        // The question may be older than this voter's rejoining.
        if (reply.hasDifferingMark() && isOfLeader && history.get().compare(mark) == Comparison.SAME) {
            log.diverged(
                    "Leader " + reply.getNodeId() + " has other batches below offset " + mark.getNextOffset() + ".");
        }
    }

    /** @param action runs when this voter has left the quorum because of its history; must not block */
    void onFound(Runnable action) {
        onFound = action;
    }

    @Override
    public void onHalted(VoterHalt halt) {
        if (!halt.getFilesLost()) {
            view.hide();
            onFound.run();
        }
    }

    @Override
    public void onApplied(Applied applied, long term) {}

    @Override
    public void onImageReplaced(MetadataImage image) {}
}
