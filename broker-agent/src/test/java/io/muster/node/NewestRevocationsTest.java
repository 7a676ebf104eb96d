package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.feed.Feed;
import io.muster.log.v1.Batch;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.RevocationRecord;
import io.muster.metadata.image.MetadataImage;
import org.junit.jupiter.api.Test;

class NewestRevocationsTest {
    private final MetadataImage revoked = after(
            after(
                    MetadataImage.EMPTY,
                    Record.newBuilder().setCluster(ClusterRecord.newBuilder().setClusterId("cluster"))),
            revocation(true));
    private final MetadataImage restored = after(revoked, revocation(false));
    private int openFeeds;

    private final NewestRevocations revocations = new NewestRevocations(listener -> new Feed() {
        @Override
        public void start() {
            openFeeds++;
            listener.replaced(restored);
        }

        @Override
        public void reload(String because) {
            reopen(because);
        }

        @Override
        public void reopen(String because) {}

        @Override
        public void close() {
            openFeeds--;
        }
    });

    private static Record.Builder revocation(boolean isRevoked) {
        return Record.newBuilder()
                .setRevocation(
                        RevocationRecord.newBuilder().setSubject("node/1").setRevoked(isRevoked));
    }

    private static MetadataImage after(MetadataImage image, Record.Builder record) {
        return image.apply(Batch.newBuilder()
                        .setControllerEpoch(1)
                        .setBaseOffset(image.nextOffset())
                        .addRecords(record)
                        .build())
                .after();
    }

    @Test
    void aVoterWithoutALeaderLearnsTheEndOfARevocationFromAnother() {
        for (int i = 0; i < NewestRevocations.LEADERLESS_LOOKS; i++) {
            assertThat(revocations.look(revoked, true)).containsExactly("node/1");
        }
        assertThat(revocations.look(revoked, true)).isEmpty();
        assertThat(revocations.look(revoked, false))
                .as("while its own log catches up")
                .isEmpty();
        assertThat(openFeeds).isZero();
    }

    @Test
    void shortElectionsOpenNoFeed() {
        for (int i = 0; i < 20; i++) {
            assertThat(revocations.look(revoked, i % 3 != 0)).containsExactly("node/1");
        }
    }
}
