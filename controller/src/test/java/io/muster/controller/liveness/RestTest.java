package io.muster.controller.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.JobOrder;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A broker that skips its heartbeats. */
class RestTest {
    @AutoClose
    private final Rig rig = new Rig().lead();

    private final Rig.Client broker = rig.client(2);

    @BeforeEach
    void rest() {
        beatIdle();
        beatIdle();
        assertThat(answer().getMaySkip()).isEqualTo(Rest.SKIPS);
    }

    private void beatIdle() {
        rig.pass(500);
        broker.beat(Heartbeat.newBuilder().setWantsUnfenced(true).setIdle(true));
    }

    private void skip(int times) {
        for (int i = 0; i < times; i++) {
            rig.pass(500);
            broker.requestLease();
        }
    }

    private LeaseRenewal answer() {
        return broker.last().getRenewal();
    }

    private BrokerStatus status() {
        return rig.controller.observed().observe(rig.log.image(), rig.nowNs, 0).status(rig.brokerState(2));
    }

    @Test
    void itIsNeitherAnsweredNorSilentNorStrained() {
        int messages = broker.heard.size();
        for (int round = 0; round < 10; round++) {
            skip(Rest.SKIPS);
            assertThat(rig.controller.liveness().view(2, rig.nowNs).lastContactMs())
                    .isZero();
            rig.pass(400, () -> assertThat(status().getSilent()).isFalse());
            beatIdle();
        }
        assertThat(broker.heard).hasSize(messages + 10);
        assertThat(rig.controller.liveness().failures().strainNs(rig.nowNs)).isEmpty();
    }

    @Test
    void itsSilenceCountsFromItsLastLeaseRequest() {
        skip(2);
        rig.pass(2000);
        assertThat(status().getSilent()).isFalse();
        rig.pass(10);
        assertThat(status().getSilent()).isTrue();
        rig.pass(1100);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
    }

    @Test
    void leaseRequestsDoNotStandInForASessionThatHasStopped() {
        skip(8);
        assertThat(status().getSilent()).isTrue();
    }

    @Test
    void anOrderIsPushedWithinAnInterval() {
        JobOrder order = JobOrder.newBuilder().setOffset(7).build();
        var unused = rig.controller.observed().jobOrders().send(order, List.of(2));
        skip(1);
        assertThat(answer().getJobOrdersList()).containsExactly(order);
        assertThat(answer().getSequence()).isEqualTo(broker.sequence);
        assertThat(answer().getMaySkip()).isZero();
    }

    @Test
    void aChangeOfTheLogIsPushedWithinAnInterval() {
        rig.ask(new SetSettings(
                SetSettingsRequest.newBuilder()
                        .addChanges(SettingChange.newBuilder()
                                .setKey("broker.release.timeout.ms")
                                .setValue("1234"))
                        .build(),
                rig.controller.settings().node()));
        skip(1);
        assertThat(answer().getReleaseTimeoutMs()).isEqualTo(1234);
        assertThat(answer().getCommittedOffset()).isEqualTo(rig.log.image().nextOffset());
    }

    @Test
    void aBrokerThatIsBehindOrReportsSomethingMayNotSkip() {
        broker.beat();
        assertThat(answer().getMaySkip()).isZero();
        broker.applied = rig.log.image().nextOffset() - 1;
        beatIdle();
        assertThat(answer().getMaySkip()).isZero();
    }
}
