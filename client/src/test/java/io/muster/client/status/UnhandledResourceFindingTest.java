package io.muster.client.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionTrouble;
import org.junit.jupiter.api.Test;

class UnhandledResourceFindingTest {
    @Test
    void namesALeaderlessResourceOnlyIfNoApplicationHandlesIt() {
        ClusterStatus.Builder cluster = ClusterStatus.newBuilder()
                .addTroubles(PartitionTrouble.newBuilder()
                        .setKind(PartitionTrouble.Kind.LEADERLESS)
                        .addExamples(PartitionInfo.newBuilder().setResource("mail")));
        cluster.addBrokersBuilder().getWorkloadBuilder().setNone(true);
        assertThat(ObservedFindings.of(cluster.build())).isEmpty();

        cluster.addBrokersBuilder().getWorkloadBuilder().addResources("orders");
        assertThat(ObservedFindings.of(cluster.build()))
                .singleElement()
                .extracting(Finding::getSentence, STRING)
                .contains(
                        "no workload for mail",
                        "handles(\"mail\", ...) with all its resources",
                        "handlesAll()",
                        "resources delete mail");

        cluster.addBrokersBuilder().getWorkloadBuilder().addResources("mail");
        assertThat(ObservedFindings.of(cluster.build())).isEmpty();
    }
}
