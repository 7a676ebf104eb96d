package io.muster.controller.session;

import static org.assertj.core.api.Assertions.assertThat;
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

    private static CreateResource create(String name) {
        return new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(1)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .build());
    }

    private static void report(Rig rig, Rig.Client client, boolean hasOtherLogDir, CopyReport.Builder copy) {
        client.beat(Heartbeat.newBuilder()
                .setCopies(CopyUpdate.newBuilder()
                        .setOffset(1)
                        .setOtherLogDir(hasOtherLogDir)
                        .addReports(copy)));
        rig.settle();
    }

    private static CopyReport.Builder stored(long resourceId, int partition) {
        return CopyReport.newBuilder()
                .setResourceId(resourceId)
                .setPartition(partition)
                .setPresence(CopyReport.Presence.STORED);
    }

    @Test
    void noPartitionIsCreatedOverAForgottenCopyThatABrokerStillStores() {
        try (Rig rig = new Rig().lead()) {
            Rig.Client client = rig.client(1);
            long id = rig.ask(create("d")).getResource().getResourceId();
            report(rig, client, true, stored(id, 1).setResource("d"));
            report(rig, client, true, stored(99, 0).setResource("newer"));

            assertThatThrownBy(() -> rig.ask(AlterResource.of(AlterResourceRequest.newBuilder()
                            .setName("d")
                            .setPartitions(2)
                            .setAcceptRemap(true)
                            .build())))
                    .hasMessageContaining("overwrite their data on broker 1");
            assertThatThrownBy(() -> rig.ask(create("newer"))).hasMessageContaining("overwrite their data on broker 1");

            report(rig, client, true, stored(99, 0).setPresence(CopyReport.Presence.WITHDRAWN));
            assertThat(rig.ask(create("newer")).getOffset()).isPositive();
        }
    }

    @Test
    void anOrphanOfThisLogDoesNotReserveItsName() {
        try (Rig rig = new Rig().lead()) {
            report(rig, rig.client(1), false, stored(1, 0).setResource("deleted"));

            assertThat(rig.ask(create("deleted")).getOffset()).isPositive();
            assertThat(rig.brokerState(1).hasInventory()).isFalse();
        }
    }
}
