package io.muster.controller.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.SetPolicy;
import io.muster.log.v1.CauseKind;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.Registration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The whole controller on fake time, when most of its five brokers fail together. */
class MassFailureTest {
    private final Rig rig = new Rig().lead();
    private final Map<Integer, Rig.Client> clients = new TreeMap<>();
    private final Set<Integer> unhealthy = new HashSet<>();

    private void start(int partitions, int replicas) {
        IntStream.rangeClosed(1, 5).forEach(id -> clients.put(id, rig.new Client(id).register()));
        pass(6_000, 1, 2, 3, 4, 5);
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("jobs")
                .setPartitions(partitions)
                .setReplicas(replicas)
                .build()));
        pass(100, 1, 2, 3, 4, 5);
    }

    /** Only these brokers send heartbeats meanwhile. */
    private void pass(long ms, int... responding) {
        for (long passed = 0; passed < ms; passed += 100) {
            for (int id : responding) {
                Objects.requireNonNull(clients.get(id))
                        .beat(Heartbeat.newBuilder()
                                .setWantsUnfenced(!unhealthy.contains(id))
                                .setUnhealthyReason(unhealthy.contains(id) ? "the database is down" : ""));
            }
            rig.pass(100);
        }
    }

    private FencingHold hold() {
        return rig.controller.liveness().failures().hold();
    }

    private List<Integer> fenced() {
        return clients.keySet().stream()
                .filter(id -> rig.brokerState(id).isFenced())
                .toList();
    }

    private int ledBy(int... ids) {
        return IntStream.of(ids).map(id -> rig.log.image().work(id).leaders()).sum();
    }

    private void failOver() {
        rig.quorum.depose(1, "test");
        rig.settle();
        rig.lead();
        IntStream.of(4, 5).forEach(id -> clients.put(id, rig.new Client(id).register()));
    }

    @Test
    void theSurvivorsServeEverythingOnceTheLeasesHaveExpired() {
        start(20, 2);
        pass(2_800, 4, 5);
        assertThat(ledBy(4, 5)).isEqualTo(8);
        pass(1_700, 4, 5);
        assertThat(ledBy(4, 5)).isEqualTo(20);
        assertThat(hold().extent()).isEqualTo("3 of 5 brokers");
    }

    @Test
    void copyingStartsWhenTheSurvivorsAreStable() {
        start(20, 2);
        AlterResourceRequest.Builder noDelay = AlterResourceRequest.newBuilder().setName("jobs");
        noDelay.getFailuresBuilder().setReplacementDelayMs(0);
        rig.ask(new SetPolicy(noDelay.build()));
        pass(12_500, 4, 5);
        assertThat(rig.batches(CauseKind.REPLACEMENT)).isEmpty();
        pass(3_000, 4, 5);
        assertThat(rig.batches(CauseKind.REPLACEMENT)).isNotEmpty();
    }

    @Test
    void aLargeFailoverTakesStepsAndGivesNothingToSilentBrokers() {
        start(5_000, 3);
        pass(3_000, 4, 5);
        assertThat(fenced()).containsExactly(1);
        assertThat(ledBy(2, 3)).isEqualTo(2_000);
        pass(3_000, 4, 5);
        assertThat(ledBy(4, 5)).isEqualTo(5_000);
    }

    @Test
    void theNextControllerContinuesAHoldAndDoesNotRepeatOneThatHasEnded() {
        start(20, 2);
        pass(5_000, 4, 5);
        failOver();
        pass(5_000, 4, 5);
        assertThat(hold().isActive()).isTrue();
        pass(5_500, 4, 5);
        assertThat(hold().isActive()).isFalse();
        failOver();
        assertThat(hold().isActive()).isFalse();
    }

    @Test
    void anIsolatedControllerFencesNobodyAndRecoversAtOnce() {
        start(20, 2);
        pass(20_000);
        assertThat(hold().description()).contains("5 of 5 brokers", "No healthy broker");
        pass(2_000, 1);
        pass(300, 1, 2, 3, 4, 5);
        assertThat(hold().isActive()).isFalse();
        assertThat(rig.batches(CauseKind.SESSION_TIMEOUT)).isEmpty();
    }

    @Test
    void proofOfDeathCountsWhileAllAreSilent() {
        start(20, 2);
        pass(5_000);
        Objects.requireNonNull(clients.get(2)).die();
        pass(100);
        assertThat(fenced()).containsExactly(2);
    }

    @Test
    void aNewBrokerTakesOverFromBrokersThatAreAllSilent() {
        start(20, 2);
        pass(5_000);
        clients.put(6, rig.new Client(6).register());
        pass(6_000, 6);
        assertThat(ledBy(6)).isEqualTo(20);
    }

    @Test
    void aProcessWithAnEmptyDirectoryReplacesASilentBrokerOnlyAfterItsLease() {
        start(20, 2);
        Registration next =
                Rig.broker(1, "next").toBuilder().setDirectoryId("empty").build();
        rig.controller.liveness().sessions().successorAsks(next);
        pass(2_000);
        assertThat(fenced()).isEmpty();
        pass(1_500);
        assertThat(fenced()).containsExactly(1);
        rig.ask(new RegisterBroker(next, false));
        assertThat(rig.brokerState(1).directoryId()).isEqualTo("empty");
    }

    @Test
    void unhealthyBrokersAreFencedOnlyIfAHealthyOneLasts() {
        start(20, 2);
        unhealthy.addAll(List.of(1, 2, 3));
        pass(2_000, 1, 2, 3, 4, 5);
        unhealthy.addAll(List.of(4, 5));
        pass(15_000, 1, 2, 3, 4, 5);
        unhealthy.remove(5);
        pass(2_000, 1, 2, 3, 4, 5);
        assertThat(fenced()).isEmpty();
        pass(1_500, 1, 2, 3, 4, 5);
        assertThat(fenced()).containsExactly(1, 2, 3, 4);
    }
}
