package io.muster.controller.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.placement.election.DormantSlots;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.PartitionTrouble;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionProblemsTest {
    @Test
    void handOversOfAPausedResourceHideNoLeaderlessPartition() {
        Decider decider = Decider.cluster(2);
        for (String name : List.of("orders", "paused")) {
            decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                    .setName(name)
                    .setPartitions(2)
                    .setReplicas(1)
                    .setStateKind(StateKind.STATE_DURABLE)
                    .build()));
        }
        decider.kill(1);
        decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("paused")
                .setPaused(true)
                .build()));
        assertThat(PartitionProblems.count(new DormantSlots(decider.image()), PartitionTrouble.Kind.LEADERLESS))
                .as("while a paused partition is still led")
                .isEqualTo(1);
        decider.balance();
        assertThat(decider.image().work(2).releasingCount()).isEqualTo(1);
        assertThat(PartitionProblems.count(new DormantSlots(decider.image()), PartitionTrouble.Kind.LEADERLESS))
                .isEqualTo(1);
    }
}
