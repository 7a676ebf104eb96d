package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.controller.Rig;
import io.muster.controller.lease.Promises;
import io.muster.controller.liveness.SessionEnd;
import io.muster.controller.runtime.ControllerEvents;
import io.muster.controller.runtime.ControllerSettings;
import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.metadata.log.memory.QuorumDriver;
import io.muster.rpc.v1.Heartbeat;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Controllers with different session timeouts, one after the other: each waits for what those before it granted. */
class RecordTimingTest {
    private static final long MS = 1_000_000;
    private static final ControllerSettings LONG = settings(8000, 12_000);
    private static final ControllerSettings SHORT = settings(900, 1500);

    private final InMemoryQuorum quorum = new InMemoryQuorum(new TreeSet<>(List.of(1, 2, 3)), QuorumDriver.MANUAL);
    private final Rig first = new Rig(LONG, ControllerEvents.NONE, quorum, 1);
    private final Rig second = new Rig(SHORT, ControllerEvents.NONE, quorum, 2);
    private final Rig third = new Rig(SHORT, ControllerEvents.NONE, quorum, 3);

    private final List<Rig> voters = List.of(first, second, third);

    @BeforeEach
    void connectVoters() {
        voters.forEach(rig -> rig.controller.collectReportsFrom(onReport -> voters.stream()
                .filter(other -> other != rig)
                .forEach(other -> onReport.accept(other.controller.promises().report()))));
    }

    private void pass(long ms) {
        for (long left = ms; left > 0; left -= 10) {
            voters.forEach(rig -> rig.nowNs += 10 * MS);
            voters.forEach(Rig::settle);
        }
    }

    /** The lengths of the leases that the voters grant. */
    private List<Long> renew(Rig.Client client) {
        List<Long> leasesMs = new ArrayList<>();
        for (Rig voter : voters) {
            Promises.Stream stream = voter.controller.promises().open(promise -> leasesMs.add(promise.getLeaseMs()));
            stream.onRequest(Rig.leaseRequest(client.id, client.epoch).build());
            stream.close();
        }
        return leasesMs;
    }

    private static ControllerSettings settings(long leaseMs, long sessionTimeoutMs) {
        return ControllerSettings.of(Settings.DEFAULTS
                .with(BrokerKeys.HEARTBEAT_INTERVAL_MS, 200L)
                .with(BrokerKeys.RPC_TIMEOUT_MS, 300L)
                .with(BrokerKeys.LEASE_MS, leaseMs)
                .with(BrokerKeys.SESSION_TIMEOUT_MS, sessionTimeoutMs));
    }

    private void leads(int voter, Rig rig) {
        quorum.lead(voter);
        rig.settle();
    }

    /** Broker 5 got its last lease under the first controller, and is silent from then on. */
    private void aLeaseOfTheFirst() {
        leads(1, first);
        first.client(6);
        Rig.Client client = first.client(5);
        assertThat(renew(client)).containsOnly(8000L);
    }

    private long noted() {
        return second.log.image().longestSessionTimeoutMs();
    }

    @Test
    void aControllerWithAShorterTimeoutFencesNobodyWhileLeasesOfTheLongerOneMayRun() {
        aLeaseOfTheFirst();
        leads(2, second);
        pass(7900);
        assertThat(second.brokerState(5).isUnfenced())
                .as("its lease of 8 s may run")
                .isTrue();
        pass(4200);
        assertThat(second.brokerState(5).isFenced()).isTrue();
    }

    @Test
    void proofOfDeathWaitsForNoTimeout() {
        aLeaseOfTheFirst();
        second.addresses.voters.add(5);
        second.addresses.gone.add("i5");
        second.watchEnds(5, SessionEnd.BY_PEER);
        leads(2, second);
        pass(50);
        assertThat(second.brokerState(5).isFenced()).isTrue();
    }

    @Test
    void theThirdControllerWaitsForTheFirstOnesLeasesIfTheSecondWasShort() {
        aLeaseOfTheFirst();
        leads(2, second);
        pass(1000);
        leads(3, third);
        pass(6900);
        assertThat(third.brokerState(5).isUnfenced())
                .as("its lease of 8 s may run")
                .isTrue();
        assertThat(noted()).isEqualTo(12_000);
    }

    @Test
    void theNoteIsLoweredOnlyAfterTheLongerOneIsOver() {
        aLeaseOfTheFirst();
        leads(2, second);
        pass(7900);
        assertThat(noted()).isEqualTo(12_000);
        pass(4200);
        assertThat(noted()).isEqualTo(1500);

        pass(10_000); // a third loss within the window would start a fencing hold
        Rig.Client client = second.client(7);
        renew(client);
        leads(3, third);
        pass(1700);
        assertThat(third.brokerState(7).isFenced())
                .as("from here on the short one counts")
                .isTrue();
    }

    @Test
    void noLongerLeaseIsGivenBeforeTheLongerTimeoutIsNoted() {
        leads(2, second);
        Rig.Client client = second.client(5);

        quorum.lead(1);
        first.loop();
        assertThat(noted()).isEqualTo(1500);
        assertThat(renew(client)).containsOnly(900L);

        first.settle();
        assertThat(noted()).isEqualTo(12_000);
        assertThat(renew(client)).containsOnly(8000L);
    }

    @Test
    void equalSettingsWriteNothing() {
        leads(2, second);
        second.client(5).beat(Heartbeat.newBuilder().setWantsUnfenced(true));
        pass(100);
        long before = second.log.image().nextOffset();
        leads(3, third);
        third.nowNs += 100 * MS;
        third.settle();
        assertThat(third.log.image().nextOffset()).isEqualTo(before);
    }
}
