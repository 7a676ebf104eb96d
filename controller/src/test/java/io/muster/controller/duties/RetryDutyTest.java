package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.StatusUpdate;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryDutyTest {
    @Test
    void aDeferredDropWritesNothingAndFollowsTheConfirmationToANewController() {
        try (Rig rig = new Rig().lead()) {
            List<Rig.Client> clients = List.of(rig.client(1), rig.client(2));
            rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                    .setName("d")
                    .setPartitions(1)
                    .setReplicas(2)
                    .setStateKind(StateKind.STATE_DURABLE)
                    .build()));
            clients.forEach(Rig.Client::giveUp);
            rig.ask(AlterResource.of(AlterResourceRequest.newBuilder()
                    .setName("d")
                    .setReplicas(1)
                    .build()));

            rig.lead();
            List<Rig.Client> again = List.of(rig.new Client(1), rig.new Client(2));
            again.forEach(client -> client.addsStatus = false);
            again.forEach(Rig.Client::register);
            long offset = rig.log.image().nextOffset();
            rig.pass(5000, () -> again.forEach(Rig.Client::beat));
            assertThat(rig.log.image().nextOffset()).isEqualTo(offset);
            assertThat(rig.log.image().partitionAt(0).replicas()).hasSize(2);

            rig.pass(
                    1100,
                    () -> again.forEach(client -> client.beat(Heartbeat.newBuilder()
                            .setStatus(StatusUpdate.newBuilder().setOffset(offset)))));
            assertThat(rig.log.image().partitionAt(0).replicas()).hasSize(1);
        }
    }
}
