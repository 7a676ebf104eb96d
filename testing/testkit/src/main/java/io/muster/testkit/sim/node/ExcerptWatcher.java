package io.muster.testkit.sim.node;

import io.muster.log.v1.Excerpt;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.excerpt.ExcerptTracker;
import io.muster.rpc.v1.ExcerptScope;
import java.util.SplittableRandom;

/** A voter's end of a watch by a broker that gets excerpts. Several steps may go in one, as when the voter is busy. */
final class ExcerptWatcher implements FeedWatcher {
    private static final long LONGEST_WAIT_NS = 50_000_000;

    /** The broker's end. */
    interface Receiver {
        /** @param source the image that the excerpt was taken from */
        void piece(Excerpt piece, MetadataImage source);
    }

    private final SimVoter voter;
    private final ExcerptTracker.Reader reader;
    private final SplittableRandom random;
    private final boolean loses;
    private final Receiver receiver;
    private boolean due;

    ExcerptWatcher(SimVoter voter, int broker, long from, SplittableRandom random, boolean loses, Receiver receiver) {
        this.voter = voter;
        this.reader = voter.excerpts().read(broker, ExcerptScope.EXCERPT_SCOPE_WORK, from);
        this.random = random;
        this.loses = loses;
        this.receiver = receiver;
    }

    @Override
    public void batch(Applied applied) {
        sendSoon();
    }

    @Override
    public void snapshot(MetadataImage whole) {
        sendSoon();
    }

    private void sendSoon() {
        if (!due) {
            due = true;
            voter.process().after(random.nextLong(LONGEST_WAIT_NS), this::send);
        }
    }

    private void send() {
        due = false;
        while (reader.hasNext()) {
            Excerpt piece = reader.next();
            boolean loss = loses && !piece.getWhole() && random.nextInt(20) == 0;
            receiver.piece(loss ? piece.toBuilder().clearChunks().build() : piece, voter.image());
        }
    }

    void end() {
        reader.close();
    }
}
