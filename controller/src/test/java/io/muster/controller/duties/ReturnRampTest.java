package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Broker 3 joins, and is due half of broker 2's 400 partitions. */
class ReturnRampTest {
    private final Rig rig = new Rig().lead();
    private final Rig.Client full = rig.client(2);
    /** The leaderships of broker 3 at each of the last steps of 10 ms. */
    private final Deque<Integer> granted = new ArrayDeque<>();

    private boolean fails;
    private int releaseMs = 10;
    private int elapsedMs;

    @AfterEach
    void close() {
        rig.close();
    }

    @Test
    void aQuickApplicationSetsThePace() {
        assertThat(leadersAfterJoin(0)).isEqualTo(200);
    }

    @Test
    void theTimeBeforeAGrantDoesNotCountAgainstAQuickApplication() {
        releaseMs = 150;

        assertThat(leadersAfterJoin(0)).isEqualTo(200);
    }

    @Test
    void aSlowApplicationGetsTwiceAsManyEachSecond() {
        assertThat(leadersAfterJoin(100)).isBetween(4, 4 + 8 + 16);
    }

    @Test
    void startsThatFailQuicklyAreNoReasonToSpeedUp() {
        fails = true;
        assertThat(leadersAfterJoin(0)).isBetween(1, 4 + 8 + 16);
    }

    @Test
    void aNewPaceWakesTheLoopAndARepeatedOneDoesNot() {
        int before = rig.loopWakeUps;
        beat(full, 1);
        assertThat(rig.loopWakeUps).isEqualTo(before + 1);
        beat(full, 1);
        assertThat(rig.loopWakeUps).isEqualTo(before + 1);
    }

    private int leadersAfterJoin(int leadMs) {
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(400)
                .setReplicas(1)
                .build()));
        rig.pass(BalancePace.RAMP_NS / 1_000_000, () -> beat(full, leaders(2)));
        Rig.Client joined = rig.client(3);
        rig.pass(2500, () -> {
            elapsedMs += 10;
            beat(full, leaders(2));
            granted.add(leaders(3));
            beat(joined, granted.size() > leadMs / 10 ? granted.remove() : 0);
        });
        return leaders(3);
    }

    private int leaders(int broker) {
        return rig.log.image().work(broker).leaders();
    }

    private void beat(Rig.Client broker, int settled) {
        MetadataImage image = rig.log.image();
        Heartbeat.Builder heartbeat = Heartbeat.newBuilder();
        heartbeat
                .getStatusBuilder()
                .setOffset(image.nextOffset())
                .getPaceBuilder()
                .setLeadWindow(100)
                .setSettledLeaders(settled);
        if (elapsedMs % releaseMs == 0) {
            image.work(broker.id)
                    .releasing()
                    .forEachRemaining((int slot) -> heartbeat.addReleased(ReportReleased.of(image.partitionAt(slot))));
        }
        image.work(broker.id).iterator().forEachRemaining((int slot) -> {
            PartitionState state = image.partitionAt(slot);
            if (!state.isReady(broker.id)) {
                heartbeat
                        .addBecameReadyBuilder()
                        .setResourceId(state.resource().id())
                        .addPartitions(state.partition());
            } else if (fails && broker.id == 3) {
                heartbeat
                        .getStatusBuilder()
                        .addReplicasBuilder()
                        .setResourceId(state.resource().id())
                        .addPartitions(state.partition())
                        .setState(ReplicaStatus.State.FAILING);
            }
        });
        broker.beat(heartbeat);
    }
}
