package io.muster.controller.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.muster.client.transport.ErrorStatus;
import io.muster.controller.Rig;
import io.muster.controller.decide.Decider;
import io.muster.controller.rpc.RpcLimits;
import io.muster.error.ErrorCode;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ListPartitionsReply;
import io.muster.rpc.v1.ListPartitionsRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class PartitionListingTest {
    private static final int PARTITIONS = 10 * RpcLimits.PARTITIONS_PER_PIECE + 1;

    @AutoClose
    private final Rig rig = new Rig();

    private final Decider decider = Decider.cluster(1);
    private final SlowReaders slowReaders = new SlowReaders(2);

    @BeforeEach
    void create() {
        decider.create("orders", PARTITIONS, 1);
    }

    private Reader begin(MetadataImage image) {
        Reader reader = new Reader();
        reader.listing = new PartitionListing(
                rig.controller.observe(image), ListPartitionsRequest.getDefaultInstance(), reader, slowReaders);
        reader.take(1);
        return reader;
    }

    @Test
    void noPieceIsMadeBeforeItsReaderCanTakeIt() {
        Reader reader = begin(decider.image());
        assertThat(reader.pieces).hasSize(1);

        reader.take(2);
        assertThat(reader.pieces).hasSize(3);
        assertThat(reader.completed).isFalse();
    }

    @Test
    void allPiecesShowOneOffsetHoweverSlowTheReaderIs() {
        Reader reader = begin(decider.image());
        decider.create("bills", 5, 1);
        reader.take(100);

        assertThat(reader.completed).isTrue();
        assertThat(reader.pieces.stream()
                        .mapToInt(ListPartitionsReply::getPartitionsCount)
                        .sum())
                .isEqualTo(PARTITIONS);
        assertThat(reader.pieces.stream().map(ListPartitionsReply::getOffset).distinct())
                .hasSize(1);
    }

    @Test
    void ofTooManySlowReadersTheOneThatTookNothingForLongestIsGivenUp() {
        Reader first = begin(decider.image());
        Reader second = begin(decider.image());
        first.take(1);
        Reader third = begin(decider.image());

        assertThat(second.error)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(ErrorStatus.codeOf(e)).isEqualTo(ErrorCode.OVERLOADED));
        first.take(100);
        third.take(100);
        assertThat(first.completed && third.completed).isTrue();
    }

    @Test
    void whoIsGoneOrDoneMakesRoom() {
        Reader gone = begin(decider.image());
        Reader done = begin(decider.image());
        gone.cancelled = true;
        gone.take(0);
        done.take(100);
        Reader first = begin(decider.image());
        Reader second = begin(decider.image());

        assertThat(first.error).isNull();
        assertThat(second.error).isNull();
    }

    /** Takes as many pieces as the test says. */
    private static final class Reader extends ServerCallStreamObserver<ListPartitionsReply> {
        final List<ListPartitionsReply> pieces = new ArrayList<>();

        @Nullable
        PartitionListing listing;

        @Nullable
        Throwable error;

        boolean completed;
        boolean cancelled;
        private int room;

        void take(int more) {
            room += more;
            if (listing != null) {
                listing.run();
            }
        }

        @Override
        public boolean isReady() {
            return room > 0;
        }

        @Override
        public void onNext(ListPartitionsReply piece) {
            assertThat(room).isPositive();
            room--;
            pieces.add(piece);
        }

        @Override
        public void onError(Throwable cause) {
            error = cause;
        }

        @Override
        public void onCompleted() {
            completed = true;
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean enable) {}

        @Override
        @SuppressWarnings("deprecation")
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}
    }

    @Test
    void pagesEndAtTheLimitOrAtTheLastPartition() {
        assertThat(page(5, 2)).containsExactly(5, 6);
        assertThat(page(PARTITIONS - 1, 50)).containsExactly(PARTITIONS - 1);
        assertThat(page(-1, 50)).isEmpty();
    }

    private List<Integer> page(int skip, int limit) {
        Reader reader = new Reader();
        reader.listing = new PartitionListing(
                rig.controller.observe(decider.image()),
                ListPartitionsRequest.newBuilder().setSkip(skip).setLimit(limit).build(),
                reader,
                slowReaders);
        reader.take(1);
        assertThat(reader.completed).isTrue();
        return reader.pieces.get(0).getPartitionsList().stream()
                .map(info -> info.getPartition())
                .toList();
    }
}
