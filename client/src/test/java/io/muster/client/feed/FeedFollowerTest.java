package io.muster.client.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.muster.error.MusterException;
import io.muster.log.v1.Batch;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.InvariantViolation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotStream;
import io.muster.rpc.v1.Batches;
import io.muster.rpc.v1.SnapshotPiece;
import io.muster.rpc.v1.WatchReply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeedFollowerTest implements FeedListener {
    private final List<Long> heard = new ArrayList<>();
    private final FeedFollower follower = new FeedFollower("c", this);

    @Override
    public void replaced(MetadataImage image) {
        heard.add(-image.nextOffset());
    }

    @Override
    public void applied(List<Applied> batches) {
        batches.forEach(applied -> heard.add(applied.offset()));
    }

    private static Batch batch(long offset) {
        Batch.Builder batch = Batch.newBuilder().setControllerEpoch(1).setBaseOffset(offset);
        if (offset == 0) {
            batch.addRecords(
                    Record.newBuilder().setCluster(ClusterRecord.newBuilder().setClusterId("c")));
        }
        return batch.build();
    }

    private static WatchReply batches(long from, long to) {
        Batches.Builder batches = Batches.newBuilder();
        for (long offset = from; offset <= to; offset++) {
            batches.addBatches(batch(offset));
        }
        return WatchReply.newBuilder().setBatches(batches).build();
    }

    private static MetadataImage imageAt(long nextOffset) {
        MetadataImage image = MetadataImage.EMPTY;
        while (image.nextOffset() < nextOffset) {
            image = image.apply(batch(image.nextOffset())).after();
        }
        return image;
    }

    private static List<WatchReply> snapshot(MetadataImage image) {
        List<ByteString> data = new ArrayList<>();
        SnapshotStream.write(image, data::add, 1 << 20);
        ByteString whole = ByteString.copyFrom(data);
        int half = whole.size() / 2;
        return List.of(piece(whole.substring(0, half), false), piece(whole.substring(half), true));
    }

    private static WatchReply piece(ByteString data, boolean last) {
        return WatchReply.newBuilder()
                .setSnapshot(SnapshotPiece.newBuilder().setData(data).setLast(last))
                .build();
    }

    @Test
    void resumesFromItsOwnOffsetAndSkipsWhatItHas() {
        assertThat(follower.begin("a:1")).isZero();
        follower.take(batches(0, 3));
        assertThat(follower.begin("b:1")).isEqualTo(4);
        follower.take(batches(2, 5));
        assertThat(heard).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void aSnapshotThatBrokeOffIsBegunAnew() {
        List<WatchReply> pieces = snapshot(imageAt(7));
        follower.begin("a:1");
        follower.take(pieces.get(0));
        assertThat(follower.begin("b:1")).isZero();
        pieces.forEach(follower::take);
        follower.take(batches(7, 7));
        assertThat(heard).containsExactly(-7L, 7L);
    }

    @Test
    void whatIsMissingIsNoticedAndTheNextFeedBeginsWithNothing() {
        follower.begin("a:1");
        follower.take(batches(0, 1));
        assertThatThrownBy(() -> follower.take(batches(3, 3))).isInstanceOf(InvariantViolation.class);
        follower.forget();
        assertThat(follower.begin("a:1")).isZero();
    }

    @Test
    void anotherClustersFeedIsRefused() {
        FeedFollower other = new FeedFollower("d", this);
        other.begin("a:1");
        assertThatThrownBy(() -> other.take(batches(0, 0)))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining("a:1 belongs to cluster c");
        assertThat(heard).isEmpty();
    }

    @Test
    void aStepThatWasMadeInThisProcessIsTakenOverAsItIs() {
        follower.replace(imageAt(2));
        Applied theirs = follower.image().apply(batch(2));
        follower.take(theirs);
        assertThat(follower.image()).isSameAs(theirs.after());
        follower.take(theirs);
        assertThat(heard).containsExactly(-2L, 2L);
    }
}
