package io.muster.controller.placement.count;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.metadata.image.MetadataImage;
import org.junit.jupiter.api.Test;

class ReplicaTableTest {
    /** Planning went over all partitions of a resource again and again while it was created, and nothing of it could move. */
    @Test
    void offersOnlyPartitionsThatMayChange() {
        Decider decider = Decider.cluster(2);
        decider.create("r", 6, 1);
        decider.settle();
        MetadataImage image = decider.image();
        BrokerIndex brokers = DecisionContext.at(0).brokers(image);
        ReplicaTable table =
                new ReplicaTable(PartitionGroup.whole(image.resource("r").orElseThrow()), brokers);
        decider.partitions().forEach(state -> table.fill(state.partition(), state));
        assertThat(table.byFirst()).hasDimensions(2, 3);

        for (int partition = 0; partition < 5; partition++) {
            table.freeze(partition);
        }
        int[][] left = table.byFirst();
        assertThat(left[0].length + left[1].length).isEqualTo(1);
        assertThat(table.firsts(0)).isEqualTo(3);
    }
}
