package io.muster.quorum.engine;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.LogListener;

/**
 * Tells the listener when this voter becomes leader and when it stops leading. A won election is not enough: leadership
 * begins when the leader's own first entry is applied, because then all entries of earlier terms are applied too.
 * Elections and losses arrive on other threads than entries.
 */
final class LeadershipNotices {
    private final LogListener listener;

    /** The term of the latest configuration entry, which lists the voters. Each leader starts its term with one. */
    private long configuredTerm;

    /** The term in which this voter leads, as reported to the listener; 0 for none. */
    private volatile long leadingTerm;

    /** True from a won election to the loss of that leadership. */
    private volatile boolean elected;

    LeadershipNotices(LogListener listener) {
        this.listener = listener;
    }

    long leadingTerm() {
        return leadingTerm;
    }

    /** On the updater thread: a configuration entry of {@code term} was applied. */
    void configured(long term) {
        configuredTerm = term;
    }

    /** This voter won an election. */
    void elected() {
        elected = true;
    }

    /** On the updater thread, just after the leader's own first entry: its term is exact, and every earlier term is applied. */
    void ready(MetadataImage image) {
        long term = configuredTerm;
        leadingTerm = term;
        listener.onLeading(term, image);
        if (!elected) {
            // leadership ended on another thread, before or during the call of the listener
            leadingTerm = 0;
            listener.onNotLeading("leadership of epoch " + term + " was lost immediately after the election");
        }
    }

    /** This voter does not lead, or no longer leads. */
    void lost() {
        long term = leadingTerm;
        elected = false;
        leadingTerm = 0;
        listener.onNotLeading(
                term == 0 ? "this voter is not the leader" : "this voter no longer leads the quorum in epoch " + term);
    }
}
