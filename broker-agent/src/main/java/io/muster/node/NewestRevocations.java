package io.muster.node;

import io.muster.client.feed.Feed;
import io.muster.client.feed.FeedListener;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The revocations that a voter goes by. One that has missed the end of a revocation would refuse that node as its leader, and so never learn
 * of it. So while it has no leader and refuses somebody, it also follows another voter's feed. Thread-safe.
 */
final class NewestRevocations implements FeedListener, AutoCloseable {
    /** More than an election takes: a feed begins with the whole image. */
    static final int LEADERLESS_LOOKS = 5;

    private final Function<FeedListener, Feed> others;
    private final AtomicReference<Known> newest = new AtomicReference<>(new Known(MetadataImage.EMPTY, Set.of()));
    private @Nullable Feed feed;
    private int leaderlessLooks;
    private boolean isClosed;

    private record Known(MetadataImage image, Set<String> subjects) {}

    /** @param others follows other voters */
    NewestRevocations(Function<FeedListener, Feed> others) {
        this.others = others;
    }

    /** Called about once a second; returns who is revoked. */
    synchronized Set<String> look(MetadataImage own, boolean lacksLeader) {
        Set<String> subjects = take(own).subjects();
        leaderlessLooks = lacksLeader && !subjects.isEmpty() && !isClosed ? leaderlessLooks + 1 : 0;
        if (leaderlessLooks == 0) {
            closeFeed();
        } else if (leaderlessLooks == LEADERLESS_LOOKS) {
            feed = others.apply(this);
            feed.start();
        } else if (feed != null && leaderlessLooks % LEADERLESS_LOOKS == 0) {
            feed.reopen("this voter still has no leader");
        }
        return subjects;
    }

    private Known take(MetadataImage image) {
        return newest.updateAndGet(known -> image.isLaterThan(known.image())
                ? new Known(image, image.revocations().subjects())
                : known);
    }

    @Override
    public void replaced(MetadataImage image) {
        take(image);
    }

    @Override
    public void applied(List<Applied> batches) {
        take(batches.getLast().after());
    }

    private void closeFeed() {
        if (feed != null) {
            feed.close();
            feed = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        closeFeed();
    }
}
