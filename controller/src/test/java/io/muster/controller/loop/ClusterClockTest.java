package io.muster.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Note;
import io.muster.controller.Rig;
import io.muster.controller.decide.cluster.LiftHold;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.liveness.SessionEnd;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Delays are counted by the cluster's clock: a wall clock that is wrong, or stepped, shortens and lengthens none. */
class ClusterClockTest {
    private final Rig rig = new Rig().lead();

    private void create() {
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(12)
                .setReplicas(2)
                .build()));
    }

    private void lose(Rig.Client client) {
        client.session.onClosed(SessionEnd.BY_PEER, rig.nowNs);
        rig.addresses.refuse(client.id);
        rig.pass(20);
        assertThat(rig.brokerState(client.id).isFenced()).isTrue();
        rig.addresses.listen(client.id);
    }

    /** The others heartbeat meanwhile. */
    private void pass(long ms, Rig.Client... clients) {
        for (long passed = 0; passed < ms; passed += 500) {
            for (Rig.Client client : clients) {
                client.beat();
            }
            rig.pass(Math.min(500, ms - passed));
        }
    }

    @Test
    void aWallClockThatIsSetAheadReplacesNoReplicaOfABrokerThatWasAwayForASecond() {
        Rig.Client[] clients = {rig.client(1), rig.client(2), rig.client(3), rig.client(4)};
        create();
        lose(clients[3]);
        rig.wallOffMs = Duration.ofMinutes(6).toMillis();
        pass(3000, clients[0], clients[1], clients[2]);
        assertThat(rig.batches(CauseKind.REPLACEMENT)).isEmpty();

        pass(300_000, clients[0], clients[1], clients[2]);
        assertThat(rig.batches(CauseKind.REPLACEMENT))
                .as("after five minutes by any stopwatch")
                .isNotEmpty();
    }

    @Test
    void aLiftOfAMinuteLastsAMinuteThoughTheWallClockIsSetBackByTwoHours() {
        Rig.Client[] clients = {rig.client(2), rig.client(3), rig.client(4)};
        rig.ask(new LiftHold(
                LiftFencingHoldRequest.newBuilder().setDurationMs(60_000).build()));
        rig.wallOffMs = -Duration.ofHours(2).toMillis();
        pass(61_000, clients);
        rig.pass(5000);
        assertThat(rig.controller.liveness().failures().hold().description()).contains("3 of 3 brokers");
    }

    @Test
    void aClockThatWasADayAheadMakesNoBrokerWaitForADay() {
        Rig.Client other = rig.client(3);
        rig.wallOffMs = Duration.ofDays(1).toMillis();
        for (int i = 0; i < 4; i++) {
            lose(rig.client(2));
        }
        rig.wallOffMs = 0;
        Rig.Client back = rig.new Client(2).register();
        pass(2500, back, other);
        assertThat(rig.brokerState(2).isUnfenced()).isTrue();
    }

    @Test
    void theClockBeginsAtTheWallTimeOfANewClusterAndNeverGoesBack() {
        long begun = rig.log.image().clockMs();
        assertThat(begun).isEqualTo(1_700_000_001_000L);
        rig.wallOffMs = -Duration.ofDays(400).toMillis();
        rig.pass(2000);
        rig.ask(new Note("what time is it"));
        assertThat(rig.log.image().clockMs()).isEqualTo(begun + 2000);
    }

    @Test
    void anIdleLogShowsTheClockOnlyWhileADelayRuns() {
        Rig.Client[] clients = {rig.client(1), rig.client(2), rig.client(3)};
        create();
        pass(20_000, clients);
        assertThat(rig.batches(CauseKind.CLOCK))
                .as("nothing is away: nothing is written (invariant 9)")
                .isEmpty();
        long before = rig.log.image().nextOffset();
        pass(60_000, clients);
        assertThat(rig.log.image().nextOffset()).isEqualTo(before);

        lose(clients[2]);
        pass(100_000, clients[0], clients[1]);
        assertThat(rig.batches(CauseKind.CLOCK)).hasSizeBetween(2, 4);
    }

    @Test
    void aChangeOfControllerForgetsLittleOfADelayAndCountsNoTimeWithoutOne() {
        Rig.Client[] clients = {rig.client(1), rig.client(2), rig.client(3)};
        create();
        lose(clients[2]);
        long lost = rig.brokerState(3).absence().awaySinceMs();
        pass(100_000, clients[0], clients[1]);

        rig.quorum.depose(1, "test");
        rig.nowNs += Duration.ofHours(1).toNanos();
        rig.quorum.lead(1);
        rig.settle();
        rig.ask(new Note("what time is it"));
        MetadataImage image = rig.log.image();
        assertThat(image.clockMs() - lost).isBetween(70_000L, 101_000L);
    }
}
