package io.muster.controller.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.metadata.log.memory.QuorumDriver;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What leases rest on changes while leases run: nobody's work is granted to others before the lease that it has is over. */
class LeaseTimingsTest {
    private final InMemoryQuorum quorum = new InMemoryQuorum(new TreeSet<>(List.of(1, 2, 3)), QuorumDriver.MANUAL);
    private final Rig first = new Rig(Rig.CONTROLLER_LEASES, ControllerEvents.NONE, quorum, 1);
    private final Rig second = new Rig(Rig.CONTROLLER_LEASES, ControllerEvents.NONE, quorum, 2);

    private void leads(int voter, Rig rig) {
        quorum.lead(voter);
        rig.settle();
    }

    /** Each change is {@code KEY=VALUE}, or {@code KEY} to take the value back. */
    private static void set(Rig rig, String... changes) {
        SetSettingsRequest.Builder request = SetSettingsRequest.newBuilder();
        for (String change : changes) {
            String[] parts = change.split("=", 2);
            SettingChange.Builder one = SettingChange.newBuilder().setKey(parts[0]);
            request.addChanges(parts.length == 1 ? one : one.setValue(parts[1]));
        }
        rig.ask(new SetSettings(request.build(), rig.controller.settings().node()));
    }

    private static LeaseRenewal beat(Rig rig, Rig.Client client) {
        client.beat();
        rig.pass(300);
        return client.last().getRenewal();
    }

    private static boolean isFenced(Rig rig, int broker) {
        return rig.brokerState(broker).isFenced();
    }

    private long noted() {
        return first.log.image().longestSessionTimeoutMs();
    }

    @Test
    void brokersAreToldWithTheNextRenewal() {
        leads(1, first);
        Rig.Client client = first.client(5);
        assertThat(beat(first, client).getLeaseMs()).isEqualTo(2000);
        set(
                first,
                "broker.session.timeout.ms=9000",
                "broker.heartbeat.interval.ms=700",
                "broker.release.timeout.ms=77");

        LeaseRenewal renewal = beat(first, client);
        assertThat(renewal.getLeaseMs()).isEqualTo(6000);
        assertThat(renewal.getHeartbeatIntervalMs()).isEqualTo(700);
        assertThat(renewal.getReleaseTimeoutMs()).isEqualTo(77);
        set(first, "broker.lease.ms=5000");
        assertThat(beat(first, client).getLeaseMs()).isEqualTo(5000);
    }

    @Test
    void aShorterTimeoutCountsOnlyWhenTheLongerLeaseIsOver() {
        leads(1, first);
        Rig.Client living = first.client(6);
        Rig.Client silent = first.client(5);
        set(first, "broker.session.timeout.ms=9000");
        silent.beat();
        set(first, "broker.session.timeout.ms=2500");

        first.pass(6000, living::beat);
        assertThat(isFenced(first, 5)).as("its lease of 6 s may run").isFalse();
        first.pass(200, living::beat);
        assertThat(isFenced(first, 5))
                .as("it is over, and so is the drift margin")
                .isTrue();
        assertThat(isFenced(first, 6)).isFalse();
    }

    @Test
    void aBrokerThatHasOnlyShortLeasesIsFencedByTheShorterTimeout() {
        leads(1, first);
        Rig.Client living = first.client(6);
        Rig.Client silent = first.client(5);
        set(first, "broker.session.timeout.ms=2500");
        silent.beat();
        first.pass(2400, living::beat);
        assertThat(isFenced(first, 5)).isFalse();
        first.pass(200, living::beat);
        assertThat(isFenced(first, 5)).isTrue();
    }

    @Test
    void theNextControllerWaitsForLeasesUnderTheLongerTimeoutToo() {
        leads(1, first);
        first.client(6);
        Rig.Client silent = first.client(5);
        set(first, "broker.session.timeout.ms=9000");
        silent.beat();
        first.pass(10);
        set(first, "broker.session.timeout.ms=2500");

        leads(2, second);
        second.pass(6000);
        assertThat(isFenced(second, 5)).as("its lease of 6 s may run").isFalse();
        second.pass(3100);
        assertThat(isFenced(second, 5)).isTrue();
    }

    @Test
    void theLogForgetsTheLongerTimeoutWhenItsLeasesAreOver() {
        leads(1, first);
        set(first, "broker.session.timeout.ms=9000");
        assertThat(noted()).isEqualTo(9000);
        first.pass(20_000);
        set(first, "broker.session.timeout.ms=2500");
        first.pass(8900);
        assertThat(noted()).isEqualTo(9000);
        first.pass(200);
        assertThat(noted()).isEqualTo(2500);
    }

    /** Back to the longer one and away from it again: leases of those few moments count as well. */
    @Test
    void aChangeInBetweenStartsTheWaitAnew() {
        leads(1, first);
        set(first, "broker.session.timeout.ms=9000");
        set(first, "broker.session.timeout.ms=2500");
        first.pass(8900);
        set(first, "broker.session.timeout.ms=9000");
        set(first, "broker.session.timeout.ms=2500");
        first.pass(8900);
        assertThat(noted()).isEqualTo(9000);
        first.pass(200);
        assertThat(noted()).isEqualTo(2500);
    }

    @Test
    void aShorterReleaseTimeoutCountsAtOnce() {
        leads(1, first);
        set(first, "broker.release.timeout.ms=250");
        assertThat(first.controller.settings().duties().releaseTimeoutMs()).isEqualTo(250);
    }
}
