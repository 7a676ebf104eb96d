package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.feed.Feed;
import io.muster.client.feed.FeedListener;
import io.muster.log.v1.Batch;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class NodeRoutesTest {
    private final MetadataImage onDisk = next(MetadataImage.EMPTY);
    private final MetadataImage current = next(onDisk);
    private final List<String> reopened = new ArrayList<>();

    private static MetadataImage next(MetadataImage image) {
        Batch.Builder batch = Batch.newBuilder().setControllerEpoch(1).setBaseOffset(image.nextOffset());
        if (image.nextOffset() == 0) {
            batch.addRecords(
                    Record.newBuilder().setCluster(ClusterRecord.newBuilder().setClusterId("c")));
        }
        return image.apply(batch.build()).after();
    }

    /** Shows the voter's own log at once. Another voter takes a moment to answer. */
    private Feed feed(FeedListener listener) {
        return new Feed() {
            @Override
            public void start() {
                listener.replaced(onDisk);
            }

            @Override
            public void reload(String because) {
                reopen(because);
            }

            @Override
            public void reopen(String because) {
                reopened.add(because);
                CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS).execute(() -> listener.replaced(current));
            }

            @Override
            public void close() {}
        };
    }

    @Test
    void aRestartedVoterDoesNotShowRoutesOlderThanItsBrokerKnows() {
        try (NodeRoutes routes = new NodeRoutes(() -> onDisk, () -> current, this::feed)) {
            assertThat(routes.routes().offset()).isEqualTo(current.nextOffset());
        }
    }

    @Test
    void anEarlierWatchDoesNotChangeThat() {
        AtomicReference<MetadataImage> node = new AtomicReference<>(MetadataImage.EMPTY);
        try (NodeRoutes routes = new NodeRoutes(() -> onDisk, node::get, this::feed);
                var watch = routes.watch(change -> {})) {
            node.set(current);
            assertThat(routes.routes().offset()).isEqualTo(current.nextOffset());
        }
    }

    @Test
    void aCurrentVoterFollowsItsOwnLog() {
        try (NodeRoutes routes = new NodeRoutes(() -> onDisk, () -> onDisk, this::feed);
                var watch = routes.watch(change -> {})) {
            assertThat(routes.routes().offset()).isEqualTo(onDisk.nextOffset());
            assertThat(reopened).isEmpty();
        }
    }
}
