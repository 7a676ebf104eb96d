package io.muster.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.follow.RouteBoard;
import io.muster.metadata.image.MetadataImage;
import java.util.Random;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.junit.jupiter.api.Test;

class PartitionOfTest {
    @Test
    void equalsKafkasDefaultPartitionerForKeyedRecords() {
        Random random = new Random(1);
        for (int i = 0; i < 100_000; i++) {
            byte[] key = new byte[random.nextInt(70)];
            random.nextBytes(key);
            int partitions = 1 + random.nextInt(i % 2 == 0 ? 20 : 1_000_000);

            assertThat(Routes.partitionOf(key, partitions))
                    .isEqualTo(BuiltInPartitioner.partitionForKey(key, partitions));
        }
    }

    @Test
    void anUnknownResourceHasNoPartitionAndNoLeader() {
        Routes none = RouteBoard.routesOf(MetadataImage.EMPTY);

        assertThat(none.partitionOf("orders", "key")).isEqualTo(-1);
        assertThat(none.leaderOf("orders", -1)).isEmpty();
        assertThat(none.replicasOf("orders", 0)).isEmpty();
    }
}
