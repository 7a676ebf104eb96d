package io.muster.voter.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.feed.Feed;
import io.muster.client.feed.FeedListener;
import io.muster.log.v1.Batch;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.VoterHalt;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class OwnFeedTest implements FeedListener {
    /** Another voter's feed, which the test moves. */
    private static final class Other implements Feed {
        final FeedListener listener;
        volatile boolean started;
        volatile boolean closed;

        Other(FeedListener listener) {
            this.listener = listener;
        }

        @Override
        public void start() {
            started = true;
        }

        @Override
        public void reload(String because) {
            reopen(because);
        }

        @Override
        public void reopen(String because) {}

        @Override
        public void close() {
            closed = true;
        }
    }

    private final List<MetadataImage> images = new CopyOnWriteArrayList<>();
    private final List<Other> others = new CopyOnWriteArrayList<>();
    private final AtomicInteger notices = new AtomicInteger();
    private final Semaphore room = new Semaphore(1 << 20);
    private volatile MetadataImage log = MetadataImage.EMPTY;
    private final OwnFeed feed = new OwnFeed(
            () -> log,
            listener -> {
                Other other = new Other(listener);
                others.add(other);
                return other;
            },
            this);

    @Override
    public void replaced(MetadataImage image) {
        room.acquireUninterruptibly();
        images.add(image);
    }

    @Override
    public void applied(List<Applied> batches) {
        room.acquireUninterruptibly();
        batches.forEach(applied -> images.add(applied.after()));
    }

    @Override
    public void diverged() {
        notices.incrementAndGet();
    }

    @AfterEach
    void close() {
        room.release(1_000);
        feed.close();
    }

    private static Applied next(MetadataImage image) {
        Batch.Builder batch = Batch.newBuilder().setControllerEpoch(1).setBaseOffset(image.nextOffset());
        if (image.nextOffset() == 0) {
            batch.addRecords(
                    Record.newBuilder().setCluster(ClusterRecord.newBuilder().setClusterId("c")));
        }
        return image.apply(batch.build());
    }

    private void apply() {
        Applied applied = next(log);
        log = applied.after();
        feed.onApplied(applied, 1);
    }

    private boolean isAtTheLogsImage() {
        return !images.isEmpty() && images.get(images.size() - 1) == log;
    }

    @Test
    void theProcessHoldsOneImage() {
        apply();
        feed.loaded();
        feed.start();
        await().until(this::isAtTheLogsImage);
        for (int i = 0; i < 50; i++) {
            apply();
        }
        await().until(this::isAtTheLogsImage);
        assertThat(images).hasSize(51);
        assertThat(others).isEmpty();
    }

    @Test
    void aListenerThatFallsBehindSkipsToTheNewestImage() {
        room.drainPermits();
        feed.loaded();
        feed.start();
        for (int i = 0; i < 3 * OwnFeed.WAITING_MAX; i++) {
            apply();
        }
        room.release(1_000);
        await().until(this::isAtTheLogsImage);
        assertThat(images).hasSizeLessThan(2 * OwnFeed.WAITING_MAX);
    }

    @Test
    void aLogThatDoesNotLoadIsReplacedByAnotherVoterUntilItHasCaughtUp() {
        feed.controllerHeard();
        feed.start();
        await().until(() -> others.size() == 1 && others.get(0).started);
        MetadataImage far = MetadataImage.EMPTY;
        for (int i = 0; i < 5; i++) {
            far = next(far).after();
        }
        others.get(0).listener.replaced(far);
        assertThat(images).containsExactly(far);

        for (int i = 0; i < 3; i++) {
            apply();
        }
        feed.loaded();
        apply();
        assertThat(others.get(0).closed).isFalse();
        assertThat(images).containsExactly(far);
        apply();
        await().until(this::isAtTheLogsImage);
        assertThat(others.get(0).closed).isTrue();
        // a step that came with the change of source may be told twice
        assertThat(Set.copyOf(images)).containsExactlyInAnyOrder(far, log);
    }

    @Test
    void noOtherVoterIsFollowedBeforeThereIsAController() {
        feed.start();
        await().during(Duration.ofMillis(600)).until(others::isEmpty);
        feed.controllerHeard();
        await().until(() -> others.size() == 1);
    }

    @Test
    void aLogThatStandsStillIsLeftForAnotherVoter() {
        feed.loaded();
        feed.start();
        apply();
        await().until(this::isAtTheLogsImage);
        feed.reopen("the voter is cut off");
        assertThat(others).hasSize(1);
        assertThat(others.get(0).started).isTrue();
        apply();
        await().until(this::isAtTheLogsImage);
        assertThat(others.get(0).closed).as("it has not answered yet").isFalse();
        others.get(0).listener.replaced(log);
        apply();
        await().until(() -> others.get(0).closed && isAtTheLogsImage());
    }

    private void followOwnLog() {
        apply();
        feed.loaded();
        feed.start();
        await().until(this::isAtTheLogsImage);
    }

    @Test
    void itLeavesAVoterThatHasDivergedUntilThatHasANewLog() {
        followOwnLog();

        feed.onHalted(VoterHalt.getDefaultInstance());
        await().until(() -> others.size() == 1);
        assertThat(notices).hasValue(1);
        apply();
        others.getFirst().listener.replaced(next(MetadataImage.EMPTY).after());
        assertThat(isAtTheLogsImage()).isFalse();

        feed.loaded();
        await().until(this::isAtTheLogsImage);
        assertThat(others.getFirst().closed).isTrue();
    }

    @Test
    void aListenerThatHasFoundTheDivergenceItselfIsNotToldAgain() {
        followOwnLog();

        feed.reload("it contradicts the controller");
        apply();
        feed.onHalted(VoterHalt.getDefaultInstance());
        assertThat(isAtTheLogsImage()).isFalse();

        feed.loaded();
        await().until(this::isAtTheLogsImage);
        assertThat(notices).hasValue(0);
        assertThat(others).hasSize(1);
    }
}
