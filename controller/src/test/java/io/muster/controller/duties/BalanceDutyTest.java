package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BalanceDutyTest {
    private static final long MS = 1_000_000;
    private static final DutySettings SETTINGS = DutySettings.of(Settings.DEFAULTS);

    private DutySettings settings = SETTINGS;
    private final CountingQueue queue = new CountingQueue(Balance.class);
    private final BalanceDuty duty = new BalanceDuty(
            new DutyCommands(queue),
            () -> settings,
            () -> RecentFailures.NONE,
            new BalancePace(nowNs -> Map.of(), nowNs -> OptionalLong.empty(), broker -> 0, 0),
            0);

    private int roundsWithin(MetadataImage image, long ms) {
        for (long now = 0; now <= ms; now += 5) {
            duty.run(image, now * MS, now);
        }
        return queue.rounds;
    }

    private static MetadataImage image() {
        Decider cluster = Decider.cluster(3);
        cluster.create("orders", 300, 2);
        return cluster.image();
    }

    @Test
    void aRoundThatUsedUpTheBudgetIsFollowedByTheNext() {
        queue.changes = SETTINGS.limits().movesInFlightMax();
        assertThat(roundsWithin(image(), 2000)).isGreaterThan(30);
    }

    @Test
    void blockedMovesDoNotSlowTheRoundsDown() {
        Decider cluster = Decider.cluster(3);
        cluster.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("d")
                .setPartitions(600)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .build()));
        cluster.settle();
        cluster.join(Decider.record(4));
        cluster.run(new Balance(1000, Decider.DELAY_MS));
        IntStream.of(1, 2, 3).forEach(cluster::kill);
        settings = DutySettings.of(Settings.DEFAULTS.with(ControllerKeys.MOVES_IN_FLIGHT_MAX, 20));
        assertThat(cluster.image().sets().unsettledCount()).isGreaterThan(20);
        queue.changes = 20;

        assertThat(roundsWithin(cluster.image(), 2000)).isGreaterThan(30);
    }

    @Test
    void slowMovesOfALowerPriorityDoNotSlowRepairsDown() {
        Decider cluster = Decider.cluster(3);
        cluster.create("orders", 300, 2);
        cluster.settle();
        cluster.join(Decider.record(4));
        cluster.run(new Balance(15, Decider.DELAY_MS));
        settings = DutySettings.of(Settings.DEFAULTS.with(ControllerKeys.MOVES_IN_FLIGHT_MAX, 20));
        assertThat(cluster.image().sets().unsettledCount()).isEqualTo(15);
        queue.changes = 20;

        assertThat(roundsWithin(cluster.image(), 2000)).isGreaterThan(30);
    }

    @Test
    void aRoundThatReachedTheLimitOfABrokerIsFollowedByTheNext() {
        settings = DutySettings.of(Settings.DEFAULTS.with(ControllerKeys.MOVES_PER_BROKER_MAX, 4));
        queue.changes = 4;

        assertThat(roundsWithin(image(), 2000)).isGreaterThan(30);
    }

    @Test
    void aSeriesOfOrdersSharesRoundsAmongManyResources() {
        Decider cluster = Decider.cluster(3);
        IntStream.range(0, 1000).forEach(number -> cluster.create("tenant-" + number, 1, 1));
        cluster.onApplied(duty::follow);
        queue.changes = 1;

        for (int now = 1; now <= 200; now++) {
            cluster.run(AlterResource.of(AlterResourceRequest.newBuilder()
                    .setName("tenant-" + now)
                    .setPaused(true)
                    .build()));
            duty.run(cluster.image(), now * MS, now);
        }

        assertThat(queue.rounds).isEqualTo(10);
    }

    @Test
    void aSmallRoundWaitsForTheInterval() {
        queue.changes = 16;
        assertThat(roundsWithin(image(), 2000)).isEqualTo(2);
    }

    @Test
    void aShorterIntervalCountsFromTheLastRound() {
        queue.changes = 16;
        MetadataImage image = image();
        settings = DutySettings.of(Settings.DEFAULTS.with(ControllerKeys.BALANCE_INTERVAL_MS, 3_600_000L));
        assertThat(roundsWithin(image, 2000)).isZero();
        settings = SETTINGS;
        assertThat(duty.nextNs(image())).isEqualTo(1000 * MS);
        duty.run(image, 2005 * MS, 2005);
        assertThat(queue.rounds).isEqualTo(1);
    }

    @Test
    void theLoopWakesForTheNextRound() {
        queue.changes = SETTINGS.limits().movesInFlightMax();
        MetadataImage image = image();
        duty.run(image, 1000 * MS, 1000);
        assertThat(duty.nextNs(image)).isEqualTo(1000 * MS + BalanceDuty.shortestPauseNs(image));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aSmallRoundIsFollowedByTheNextIfEarlierMovesHeldTheRestOfTheBudget(int changes) {
        Decider cluster = Decider.cluster(3);
        cluster.create("orders", 300, 2);
        cluster.settle();
        cluster.join(Decider.record(4));
        cluster.run(new Balance(20 - changes, Decider.DELAY_MS));
        settings = DutySettings.of(Settings.DEFAULTS.with(ControllerKeys.MOVES_IN_FLIGHT_MAX, 20));
        queue.changes = changes;
        duty.run(cluster.image(), 1000 * MS, 1000);
        assertThat(duty.nextNs(cluster.image())).as("while they run").isEqualTo(2000 * MS);

        cluster.settle();
        duty.run(cluster.image(), 1100 * MS, 1100);
        assertThat(queue.rounds).isEqualTo(2);
    }

    @Test
    void budgetThatIsFreedDuringASmallRoundIsUsed() {
        MetadataImage image = image();
        queue.changes = 36;
        queue.duringRound = duty::hasMore;
        duty.run(image, 1000 * MS, 1000);
        queue.duringRound = () -> {};
        for (long now = 1005; now < 1500; now += 5) {
            duty.run(image, now * MS, now);
        }
        assertThat(queue.submitted)
                .filteredOn(round ->
                        round instanceof Balance balance && balance.throttle().startsMoves())
                .hasSize(2);
    }
}
