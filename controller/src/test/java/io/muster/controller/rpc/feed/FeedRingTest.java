package io.muster.controller.rpc.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.muster.controller.Rig;
import io.muster.log.v1.Batch;
import io.muster.log.v1.Record;
import io.muster.log.v1.RequestRecord;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeedRingTest {
    private static final int BATCH_BYTES = 10_000;
    private static final int BOUND_BYTES = 100_000;

    private final FeedRing ring = new FeedRing(new Rig().log, BOUND_BYTES);

    private WeakReference<Batch> apply(long offset) {
        Batch batch = Batch.newBuilder()
                .setControllerEpoch(1)
                .setBaseOffset(offset)
                .addRecords(Record.newBuilder()
                        .setRequest(RequestRecord.newBuilder()
                                .setRequestId("r" + offset)
                                .setReply(ByteString.copyFrom(new byte[BATCH_BYTES]))))
                .build();
        MetadataImage image = MetadataImage.EMPTY;
        ring.onApplied(
                new Applied(
                        batch,
                        image,
                        image,
                        new ImageDelta(List.of(), List.of(), List.of(), List.of(), List.of(), List.of())),
                1);
        return new WeakReference<>(batch);
    }

    /** A log that is starting or stopping notifies its listeners, but its own image is empty. */
    @Test
    void snapshotsIncludeEverythingThatTheRingAnnounced() {
        Rig running = new Rig();
        running.lead();
        MetadataImage image = running.log.image();
        assertThat(image.nextOffset()).isPositive();
        assertThat(ring.image().nextOffset()).isZero();

        ring.onImageReplaced(image);

        assertThat(ring.nextOffset()).isEqualTo(image.nextOffset());
        assertThat(ring.image()).isSameAs(image);
    }

    @Test
    void whatTheRingServesNoMoreIsNotKeptInMemory() {
        List<WeakReference<Batch>> batches = new ArrayList<>();
        for (int offset = 0; offset < 100; offset++) {
            batches.add(apply(offset));
        }
        await().untilAsserted(() -> {
            System.gc();
            long alive = batches.stream().filter(batch -> batch.get() != null).count();
            assertThat(alive * BATCH_BYTES).isLessThanOrEqualTo(BOUND_BYTES);
        });
        assertThat(ring.reaches(95)).isTrue();
        assertThat(ring.reaches(80)).isFalse();
        assertThat(ring.read(95, Integer.MAX_VALUE)).hasSize(5);
    }
}
