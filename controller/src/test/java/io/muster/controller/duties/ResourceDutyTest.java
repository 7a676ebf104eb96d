package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.GrowResource;
import io.muster.rpc.v1.CreateResourceRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResourceDutyTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCreationIsPlannedAgainOnlyIfItsPiecesAreLost(boolean isPaced) {
        Decider cluster = Decider.cluster(3);
        cluster.pieceBytes(200);
        cluster.runOnePiece(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(300)
                .setReplicas(2)
                .build()));
        CountingQueue queue = new CountingQueue(GrowResource.class);
        queue.hasPiecesWaiting = isPaced;
        ResourceDuty duty = new ResourceDuty(new DutyCommands(queue), 0);

        for (long second = 0; second < 5; second++) {
            duty.run(cluster.image(), second * 1_000_000_000);
        }

        assertThat(queue.submitted.isEmpty()).isEqualTo(isPaced);
    }
}
