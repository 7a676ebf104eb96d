package io.muster.controller.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import org.junit.jupiter.api.Test;

/** What leases rest on changes while leases run: nobody's work is granted to others before the lease that it has is over. */
class LeaseTimingsTest {
    private final Rig rig = new Rig().lead();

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

    private static long leaseMs(Rig.Client client) {
        client.beat();
        return client.promised.get(client.promised.size() - 1).getLeaseMs();
    }

    private static boolean isFenced(Rig rig, int broker) {
        return rig.brokerState(broker).isFenced();
    }

    private long noted() {
        return rig.log.image().longestSessionTimeoutMs();
    }

    @Test
    void brokersAreToldWithTheNextRenewal() {
        Rig.Client client = rig.client(5);
        assertThat(leaseMs(client)).isEqualTo(2000);
        set(rig, "broker.session.timeout.ms=9000", "broker.heartbeat.interval.ms=700", "broker.release.timeout.ms=77");

        LeaseRenewal renewal = beat(rig, client);
        assertThat(leaseMs(client)).isEqualTo(6000);
        assertThat(renewal.getHeartbeatIntervalMs()).isEqualTo(700);
        assertThat(renewal.getReleaseTimeoutMs()).isEqualTo(77);
        set(rig, "broker.lease.ms=5000");
        assertThat(leaseMs(client)).isEqualTo(5000);
    }

    @Test
    void aShorterTimeoutCountsOnlyWhenTheLongerLeaseIsOver() {
        Rig.Client living = rig.client(6);
        Rig.Client silent = rig.client(5);
        set(rig, "broker.session.timeout.ms=9000");
        silent.beat();
        set(rig, "broker.session.timeout.ms=2500");

        rig.pass(6000, living::beat);
        assertThat(isFenced(rig, 5)).as("its lease of 6 s may run").isFalse();
        rig.pass(200, living::beat);
        assertThat(isFenced(rig, 5))
                .as("it is over, and so is the drift margin")
                .isTrue();
        assertThat(isFenced(rig, 6)).isFalse();
    }

    @Test
    void aBrokerThatHasOnlyShortLeasesIsFencedByTheShorterTimeout() {
        Rig.Client living = rig.client(6);
        Rig.Client silent = rig.client(5);
        set(rig, "broker.session.timeout.ms=2500");
        silent.beat();
        rig.pass(2400, living::beat);
        assertThat(isFenced(rig, 5)).isFalse();
        rig.pass(200, living::beat);
        assertThat(isFenced(rig, 5)).isTrue();
    }

    @Test
    void theNextControllerWaitsForLeasesUnderTheLongerTimeoutToo() {
        rig.client(6);
        Rig.Client silent = rig.client(5);
        set(rig, "broker.session.timeout.ms=9000");
        silent.beat();
        rig.pass(10);
        set(rig, "broker.session.timeout.ms=2500");

        rig.quorum.depose(1, "test");
        rig.settle();
        rig.lead();
        rig.pass(6000);
        assertThat(isFenced(rig, 5)).as("its lease of 6 s may run").isFalse();
        rig.pass(3100);
        assertThat(isFenced(rig, 5)).isTrue();
    }

    @Test
    void theLogForgetsTheLongerTimeoutWhenItsLeasesAreOver() {
        Rig.Client client = rig.client(5);
        set(rig, "broker.session.timeout.ms=9000");
        assertThat(noted()).isEqualTo(9000);
        rig.pass(20_000, client::beat);

        set(rig, "broker.session.timeout.ms=2500");
        assertForgottenWithTheLastPromise(client);
    }

    /** Back to the longer one and away from it again: leases of those few moments count as well. */
    @Test
    void aChangeInBetweenStartsTheWaitAnew() {
        Rig.Client client = rig.client(5);
        set(rig, "broker.session.timeout.ms=9000");
        client.beat();
        set(rig, "broker.session.timeout.ms=2500");
        rig.pass(3400, client::beat);
        set(rig, "broker.session.timeout.ms=9000");
        client.beat();
        set(rig, "broker.session.timeout.ms=2500");

        assertForgottenWithTheLastPromise(client);
    }

    /** The bound of 2.5 s covers a promise for a lease of 6 s only in its last 2.5 s. */
    private void assertForgottenWithTheLastPromise(Rig.Client client) {
        rig.pass(3500, client::beat);
        assertThat(noted()).isEqualTo(9000);
        rig.pass(700, client::beat);
        assertThat(noted()).isEqualTo(2500);
    }

    @Test
    void aShorterReleaseTimeoutCountsAtOnce() {
        set(rig, "broker.release.timeout.ms=250");
        assertThat(rig.controller.settings().duties().releaseTimeoutMs()).isEqualTo(250);
    }
}
