package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReturnToEvenTest {
    private final Rig rig = new Rig().lead();
    private final List<Rig.Client> brokers = List.of(rig.client(2), rig.client(3));

    @AfterEach
    void close() {
        rig.close();
    }

    /** A round hands over 16 of these leaderships, so rounds at the interval would take seven seconds. */
    @Test
    void theRoundsFollowTheReleases() {
        displace();
        rig.pass(1500, () -> beat(true));
        assertThat(rig.log.image().work(2).leaders()).isEqualTo(100);
    }

    @Test
    void theFirstRoundDoesNotWaitForTheInterval() {
        displace();
        rig.pass(50, () -> beat(true));
        assertThat(rig.log.image().work(2).leaders()).isPositive();
    }

    @Test
    void slowReleasesHoldThemBack() {
        displace();
        rig.pass(900, () -> beat(false));
        assertThat(rig.log.image().work(3).releasingCount()).isEqualTo(16);
    }

    /** Broker 3 takes the 100 leaderships of broker 2 during a maintenance. */
    private void displace() {
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(200)
                .setReplicas(2)
                .build()));
        rig.pass(BalancePace.RAMP_NS / 1_000_000, () -> beat(true));
        rig.ask(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.MAINTENANCE)
                .addBrokers(2)
                .setDurationMs(2300)
                .build()));
        rig.pass(1500, () -> beat(true));
        assertThat(rig.log.image().work(2).leaders()).isZero();
        while (!rig.log.image().operations().open().isEmpty()) {
            rig.pass(10, () -> beat(true));
        }
    }

    private void beat(boolean releases) {
        MetadataImage image = rig.log.image();
        for (Rig.Client broker : brokers) {
            Heartbeat.Builder heartbeat = Heartbeat.newBuilder();
            heartbeat
                    .getStatusBuilder()
                    .setOffset(image.nextOffset())
                    .getPaceBuilder()
                    .setLeadWindow(100)
                    .setSettledLeaders(image.work(broker.id).leaders());
            if (releases) {
                image.work(broker.id)
                        .releasing()
                        .forEachRemaining(
                                (int slot) -> heartbeat.addReleased(ReportReleased.of(image.partitionAt(slot))));
            }
            broker.beat(heartbeat);
        }
    }
}
