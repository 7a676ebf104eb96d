package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.balance.Throttle;
import io.muster.controller.decide.handover.ChangeReadySets;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AdmittedReplica;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ReadyChange;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BalancePaceTest {
    private static final long SECOND = 1_000_000_000;
    private OptionalLong overloadNs = OptionalLong.empty();
    private final BalancePace pace = new BalancePace(nowNs -> Map.of(), nowNs -> overloadNs, broker -> 0, 0);

    private Throttle at(long second) {
        return pace.nextRound(second * SECOND);
    }

    @Test
    void anOverloadPausesBalanceAndThenItSpeedsUp() {
        assertThat(at(0)).isEqualTo(Throttle.NONE);

        overloadNs = OptionalLong.of(0);

        assertThat(LongStream.range(0, 7).mapToInt(second -> at(second).changesMax()))
                .containsExactly(0, 0, 0, 4, 8, 16, 32);
        assertThat(at((BalancePace.PAUSE_NS + BalancePace.RAMP_NS) / SECOND)).isEqualTo(Throttle.NONE);
    }

    @Test
    void oneStrainedBrokerDelaysOnlyItsOwnChanges() {
        pace.strained(1, 0);

        assertThat(at(1)).isEqualTo(new Throttle(Integer.MAX_VALUE, Map.of(1, 0)));
    }

    @Test
    void strainWithoutEndAllowsAFewChanges() {
        int changes = 0;
        for (long second = 0; second <= 60; second++) {
            overloadNs = OptionalLong.of(second * SECOND);
            changes += at(second).changesMax();
        }

        assertThat(changes).isEqualTo(2 * BalancePace.FIRST_STEP);
    }

    @Test
    void theControllerMovesNothingWhileRenewalsAreLateAndThenOnlyALittle() {
        try (Rig rig = new Rig().lead()) {
            Rig.Client busy = rig.client(2);
            rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                    .setName("orders")
                    .setPartitions(200)
                    .setReplicas(1)
                    .build()));
            rig.pass(1500);
            busy.beat();
            Rig.Client empty = rig.client(3);

            for (int i = 0; i < 5; i++) {
                rig.pass(1500, empty::beat);
                busy.beat();
            }
            assertThat(rig.batches(CauseKind.BALANCE)).isEmpty();

            for (int i = 0; i < 50 && rig.batches(CauseKind.BALANCE).isEmpty(); i++) {
                rig.pass(100, busy::beat);
                empty.beat();
            }
            assertThat(rig.log.image().work(3).replicas()).isEqualTo(BalancePace.FIRST_STEP);
        }
    }

    @Test
    void aBrokerThatHasJustJoinedGetsWorkGradually() {
        try (Rig rig = new Rig().lead()) {
            Rig.Client full = rig.client(2);
            rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                    .setName("orders")
                    .setPartitions(200)
                    .setReplicas(1)
                    .build()));
            Rig.Client empty = rig.client(3);
            Runnable both = () -> {
                full.beat();
                empty.beat();
            };

            rig.pass(1000, both);
            assertThat(rig.log.image().work(3).replicas()).isBetween(1, 2 * BalancePace.FIRST_STEP);
            rig.pass(7000, both);
            assertThat(rig.log.image().work(3).replicas()).isEqualTo(100);
        }
    }

    @Test
    void aReturnedBrokerGetsNoLeadershipWhileItsReplicasCatchUp() {
        Decider cluster = Decider.cluster(3);
        cluster.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("log")
                .setPartitions(12)
                .setReplicas(3)
                .setStateKind(StateKind.STATE_DURABLE)
                .setFailures(FailurePolicy.newBuilder().setReplicated(true))
                .build()));
        cluster.kill(1);
        AtomicLong nowNs = new AtomicLong();
        cluster.onApplied(applied -> pace.follow(applied, nowNs.get()));
        cluster.run(new UnfenceBroker(1, cluster.epoch(1), "it is back"));

        for (PartitionState state : cluster.partitions()) {
            assertThat(pace.nextRound(nowNs.addAndGet(SECOND / 3)).byBroker()).containsEntry(1, 0);
            cluster.run(new ChangeReadySets(
                    state.leader(),
                    cluster.epoch(state.leader()),
                    List.of(ReadyChange.newBuilder()
                            .setResourceId(state.resource().id())
                            .setPartition(state.partition())
                            .setLeaderEpoch(state.leaderEpoch())
                            .setVersion(state.version())
                            .addAdmitted(
                                    AdmittedReplica.newBuilder().setBrokerId(1).setBrokerEpoch(cluster.epoch(1)))
                            .build())));
        }

        assertThat(pace.nextRound(nowNs.get() + BalancePace.CATCHING_UP_NS).byBroker())
                .containsEntry(1, BalancePace.FIRST_STEP);
    }
}
