package io.muster.controller.session;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.Rig;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyUpdate;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Heartbeat;
import org.junit.jupiter.api.Test;

class SessionCopiesTest {
    @Test
    void aResourceDoesNotGrowOverPartitionsThatABrokerStillStores() {
        try (Rig rig = new Rig().lead()) {
            Rig.Client client = rig.client(1);
            rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                    .setName("d")
                    .setPartitions(1)
                    .setReplicas(1)
                    .setStateKind(StateKind.STATE_DURABLE)
                    .build()));
            client.beat(Heartbeat.newBuilder()
                    .setCopies(CopyUpdate.newBuilder()
                            .addReports(CopyReport.newBuilder()
                                    .setResourceId(rig.log
                                            .image()
                                            .resource("d")
                                            .orElseThrow()
                                            .id())
                                    .setPartition(1)
                                    .setPresence(CopyReport.Presence.STORED))));
            assertThatThrownBy(() -> rig.ask(AlterResource.of(AlterResourceRequest.newBuilder()
                            .setName("d")
                            .setPartitions(2)
                            .build())))
                    .hasMessageContaining("overwrite their data on broker 1");
        }
    }
}
