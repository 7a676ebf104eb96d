package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.FailurePolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeclaredLossTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedLastCopyIsNotDroppedBecauseItWasMoving(boolean replicated) {
        DurableCluster cluster =
                new DurableCluster(2, 1, 1, FailurePolicy.newBuilder().setReplicated(replicated));
        int source = cluster.at(0).leader();
        cluster.reassign(0, cluster.spare());

        cluster.loseData(source);
        cluster.decider.settle();

        assertThat(cluster.at(0).replicas()).contains(source);
        assertThat(cluster.at(0).leader()).isEqualTo(NONE);

        cluster.elect(DurableCluster.unclean(0));
        assertThat(cluster.at(0).leader()).isEqualTo(source);
    }
}
