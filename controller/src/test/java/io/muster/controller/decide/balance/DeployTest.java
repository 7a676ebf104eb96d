package io.muster.controller.decide.balance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.cluster.TickClock;
import io.muster.controller.decide.membership.Flapping;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.explain.BrokerExplanation;
import io.muster.controller.explain.PartitionExplanation;
import io.muster.controller.placement.rules.Rollout;
import io.muster.error.MusterException;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.net.NodeId;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Six brokers get a new application version. A move is a grant to another broker. */
class DeployTest {
    private static final int BROKERS = 6;
    private static final int PARTITIONS = 60;
    private static final int MOVES_MAX = PARTITIONS * 13 / 10;
    private static final int OLD = NodeId.FIRST_ASSIGNED;
    private static final int NEW = OLD + 100;

    private Decider decider = Decider.cluster(0);
    private final Map<String, Integer> moves = new HashMap<>();
    private int copies;
    private int racks;

    private void start(int firstId, String version) {
        for (int id = firstId; id < firstId + BROKERS; id++) {
            join(id, version);
        }
        decider.create("one", PARTITIONS, 1);
        decider.create("two", PARTITIONS, 2);
        decider.settle();
        decider.advance(3_600_000);
        moves.clear();
        copies = 0;
        decider.onApplied(applied -> applied.delta().partitions().forEach(change -> {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (before != null && after != null) {
                if (after.leader() != PartitionState.NONE && after.leader() != before.leader()) {
                    moves.merge(after.resource().name(), 1, Integer::sum);
                }
                copies += (int) Arrays.stream(after.replicas())
                        .filter(id -> !before.hasReplica(id))
                        .count();
            }
        }));
    }

    private Registration registration(int id, String version) {
        return Decider.record(id, racks == 0 ? "" : "rack-" + id % 100 % racks, 100, "" + UUID.randomUUID()).toBuilder()
                .setApplicationVersion(version)
                .build();
    }

    private void join(int id, String version) {
        decider.advance(10_000);
        decider.join(registration(id, version));
        decider.settle();
    }

    private void close(int id) {
        decider.advance(10_000);
        for (int round = 0; !decider.run(new StopBroker(id, decider.epoch(id))); round++) {
            assertThat(round).isLessThan(100);
            decider.agentsWork();
            decider.balance();
        }
        decider.fence(id, CauseKind.GRACEFUL_STOP);
        decider.settle();
    }

    private void drainAndClose(int id) {
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(id)
                .build()));
        decider.settle();
        close(id);
    }

    private void leaveAndClose(int id) {
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DECOMMISSION)
                .addBrokers(id)
                .setOptions(ChangeOptions.newBuilder().setByBroker(true))
                .build()));
        decider.settle();
        close(id);
    }

    private void surge(int count, int from, int to, String version, IntConsumer stop) {
        for (int n = 0; n < count; n++) {
            join(to + n, version);
            stop.accept(from + n);
        }
    }

    /** Lets the time pass as an idle controller does. */
    private void stall() {
        for (long ms = 0; ms <= Rollout.STALLED_AFTER_MS; ms += 30_000) {
            decider.advance(30_000);
            decider.run(new TickClock(new Balance(100, Decider.DELAY_MS), Flapping.DEFAULTS));
        }
        decider.settle();
    }

    private void assertEven(int brokers) {
        assertThat(decider.image().brokers()).filteredOn(Broker::isUnfenced).hasSize(brokers);
        for (Broker broker : decider.image().brokers()) {
            int replicas = broker.isUnfenced() ? 3 * PARTITIONS / brokers : 0;
            int leaders = broker.isUnfenced() ? 2 * PARTITIONS / brokers : 0;
            assertThat(decider.replicas(broker.id())).isBetween(replicas, replicas + (replicas > 0 ? 1 : 0));
            assertThat(decider.leaders(broker.id())).isBetween(leaders, leaders + 1);
        }
        assertThat(decider.partitions())
                .allMatch(state -> state.readyCount() == state.resource().replicationFactor());
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "drain", "leave"})
    void aSurgeMovesEachPartitionAboutOnce(String how) {
        start(OLD, "1");
        Map<String, IntConsumer> stops =
                Map.of("close", this::close, "drain", this::drainAndClose, "leave", this::leaveAndClose);
        surge(BROKERS, OLD, NEW, "2", requireNonNull(stops.get(how)));
        assertThat(moves.values()).hasSize(2).allMatch(count -> count <= MOVES_MAX);
        assertEven(BROKERS);
    }

    @Test
    void aSurgeMovesEachPartitionAboutOnceWithReportedLoads() {
        start(OLD, "1");
        decider.reportLoads(state -> 100 + 50 * (state.partition() % 5));
        decider.settle();
        moves.clear();

        surge(BROKERS, OLD, NEW, "2", this::close);

        assertThat(moves.get("one")).isBetween(PARTITIONS, MOVES_MAX);
    }

    @Test
    void theFirstVersionReplacesBrokersWithoutOne() {
        start(OLD, "");
        assertThat(decider.image().brokers()).noneMatch(Broker::hasVersion);
        surge(BROKERS, OLD, NEW, "1", this::close);
        assertThat(moves.get("one")).isLessThanOrEqualTo(MOVES_MAX);
        assertEven(BROKERS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "9"})
    void aRollbackPrefersTheVersionThatReturns(String first) {
        start(OLD, first);
        surge(3, OLD, NEW, "10", this::close);
        moves.clear();
        surge(3, NEW, NEW + 100, first, this::close);
        assertThat(moves.get("one")).isLessThanOrEqualTo(PARTITIONS * 5 / 6);
        assertEven(BROKERS);
    }

    @Test
    void aCanaryGetsItsShareAndNothingExtraFromACrash() {
        start(OLD, "1");
        join(NEW, "2");
        assertThat(decider.replicas(NEW)).isEqualTo(PARTITIONS / 7 + 2 * PARTITIONS / 7);
        assertThat(decider.leaders(NEW)).isEqualTo(2 * (PARTITIONS / 7));

        int standbys = decider.image()
                .work(OLD)
                .replicasIn(decider.image().resource("two").orElseThrow());
        decider.fence(OLD, CauseKind.SESSION_TIMEOUT);
        decider.settle();
        assertThat(decider.leaders(NEW)).isLessThanOrEqualTo(2 * PARTITIONS / BROKERS + 3);
        assertThat(decider.replicas(OLD)).as("waits for the replacement delay").isEqualTo(standbys);
    }

    @Test
    void aCanaryIsNotFloodedByAScaleDown() {
        start(OLD, "1");
        for (int id = OLD + BROKERS; id < OLD + 18; id++) {
            join(id, "1");
        }
        join(NEW, "2");
        for (int id = OLD; id < OLD + 9; id++) {
            close(id);
        }
        assertThat(decider.replicas(NEW)).isLessThanOrEqualTo(2 * 3 * PARTITIONS / 10 + 1);
    }

    @Test
    void aStalledRolloutIsBalancedInTheEndAndExplainedUntilThen() {
        start(OLD, "1");
        surge(1, OLD, NEW, "2", this::close);
        assertThat(decider.replicas(NEW)).isGreaterThan(45);
        assertThat(Rollout.of(decider.reloaded()).isIncoming(decider.broker(NEW)))
                .isTrue();
        assertThat(new PartitionExplanation(decider.image(), decider.partition("one", 0), decider.context())
                        .reply()
                        .getMovement())
                .contains("may stay uneven while version 2 is being rolled out");
        assertThat(BrokerExplanation.reasons(decider.image(), decider.broker(OLD + 1), decider.context()))
                .anyMatch(reason -> reason.contains("runs another version"));

        stall();
        assertEven(BROKERS);
        assertThat(new TickClock(new Balance(100, Decider.DELAY_MS), Flapping.DEFAULTS).dueMs(decider.image()))
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aScaleUpBesideAnOldCanaryGetsItsShare() {
        start(OLD, "1");
        join(NEW, "2");
        stall();
        join(OLD + BROKERS, "1");
        assertThat(decider.replicas(OLD + BROKERS)).isEqualTo(PARTITIONS / 8 + 2 * PARTITIONS / 8);
    }

    @Test
    void aRestartOfAnOldBrokerDoesNotReverseTheRollout() {
        start(OLD, "1");
        join(NEW, "2");
        decider.kill(OLD);
        join(OLD, "1");
        assertThat(Rollout.of(decider.image()).isOutgoing(decider.broker(OLD))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, OLD})
    void aRestartInPlaceMovesNoMoreThanWithoutVersions(int firstId) {
        restartInPlace(firstId, "", "");
        Map<String, Integer> movesWithout = Map.copyOf(moves);
        int copiesWithout = copies;
        decider = Decider.cluster(0);
        restartInPlace(firstId, "1", "2");
        movesWithout.forEach(
                (resource, count) -> assertThat(moves.get(resource)).isLessThanOrEqualTo(count));
        assertThat(copies).isLessThanOrEqualTo(copiesWithout);
        assertEven(BROKERS);
    }

    private void restartInPlace(int firstId, String from, String to) {
        start(firstId, from);
        for (int id = firstId + BROKERS - 1; id >= firstId; id--) {
            close(id);
            join(id, to);
        }
    }

    @Test
    void racksOutrankTheVersion() {
        racks = 3;
        start(OLD, "1");
        for (int n = 0; n < BROKERS; n++) {
            surge(1, OLD + n, NEW + n, "2", this::close);
            for (PartitionState state : decider.partitions()) {
                assertThat(Arrays.stream(state.replicas())
                                .mapToObj(id -> decider.broker(id).rack()))
                        .doesNotHaveDuplicates();
            }
        }
        assertEven(BROKERS);
    }

    @Test
    void aReplicaLimitOutranksTheVersion() {
        start(OLD, "1");
        decider.join(registration(NEW, "2").toBuilder().setReplicaLimit(30).build());
        decider.settle();
        close(OLD);
        assertThat(decider.replicas(NEW)).isEqualTo(30);
        assertThat(decider.replicas(OLD)).isZero();
    }

    @Test
    void theOnlyCopyOfDurableDataWaitsForAReplacedBroker() {
        start(OLD, "1");
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("data")
                .setPartitions(12)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .build()));
        join(NEW, "2");
        int held = decider.image()
                .work(OLD + 5)
                .replicasIn(decider.image().resource("data").orElseThrow());
        close(OLD + 5);
        assertThat(decider.replicas(OLD + 5)).isPositive().isEqualTo(held);
    }

    @Test
    void aGracefulStopIsInTheImageUntilTheBrokerReturns() {
        start(OLD, "1");
        close(OLD);
        decider.run(new StopBroker(OLD + 1, decider.epoch(OLD + 1)));
        decider.fence(OLD + 1, CauseKind.SESSION_TIMEOUT);
        decider.fence(OLD + 2, CauseKind.SESSION_TIMEOUT);
        assertThat(decider.reloaded().brokers())
                .filteredOn(Broker::hasStoppedGracefully)
                .extracting(Broker::id)
                .containsExactly(OLD, OLD + 1);

        decider.run(new RegisterBroker(registration(OLD, "1"), false));
        assertThat(decider.broker(OLD).hasStoppedGracefully()).isFalse();
    }

    @Test
    void aRecoveryOfTheQuorumIsNoGracefulStop() {
        start(OLD, "1");
        assertThat(Generation.begin(Generation.FIRST + 1, decider.image(), "cluster-a")
                        .brokers())
                .allMatch(Broker::isFenced)
                .noneMatch(Broker::hasStoppedGracefully);
    }

    @Test
    void aLongVersionIsRefused() {
        assertThatThrownBy(() -> decider.run(new RegisterBroker(registration(1, "x".repeat(250)), false)))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining("broker.version is longer than 249");
    }
}
