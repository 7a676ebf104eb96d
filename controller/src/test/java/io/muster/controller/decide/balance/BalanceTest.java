package io.muster.controller.decide.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.handover.Departure;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.rules.ReplacementDelay;
import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BalanceTest {
    private final Decider decider = Decider.cluster(3);

    @Test
    void noBrokerTakesPartInMoreMovesThanItMay() {
        Decider decider = Decider.cluster(4);
        decider.create("orders", 80, 2);
        decider.settle();
        decider.join(Decider.record(5));
        decider.join(Decider.record(6));
        Balance slow =
                new Balance(new AllocationLimits(100, 3, new ReplacementDelay(Decider.DELAY_MS)), Parking.DEFAULTS);
        for (int moves = decider.run(slow); moves > 0; moves = decider.run(slow)) {
            for (int id = 1; id <= 6; id++) {
                int broker = id;
                assertThat(decider.partitions())
                        .filteredOn(p -> p.isAdding(broker) || p.isRemoving(broker))
                        .hasSizeLessThanOrEqualTo(3);
            }
            assertThat(decider.partitions())
                    .filteredOn(PartitionState::isMoving)
                    .hasSizeLessThanOrEqualTo(6);
            decider.agentsWork();
        }
        assertThat(decider.replicas(5)).isBetween(26, 27);
        assertThat(decider.replicas(6)).isBetween(26, 27);
    }

    @Test
    void nothingMovesWhenNothingHappened() {
        decider.create("orders", 100, 2);
        assertThat(decider.balance()).isZero();
        decider.create("jobs", 100, 1);
        decider.settle();
        long before = decider.image().nextOffset();
        decider.advance(10 * Decider.DELAY_MS);
        assertThat(decider.balance()).isZero();
        assertThat(decider.image().nextOffset()).isEqualTo(before);
    }

    @Test
    void theReplyCountsTheChangesOfAllPieces() {
        decider.create("orders", 300, 2);
        decider.settle();
        decider.join(Decider.record(4));
        decider.pieceBytes(200);

        assertThat(decider.run(new Balance(40, Decider.DELAY_MS))).isGreaterThanOrEqualTo(40);
        assertThat(decider.pieces()).isGreaterThan(1);
    }

    @Test
    void aHigherLimitOfMovesAlsoChangesMorePreferredLeadersInOneRound() {
        decider.create("orders", 6000, 3);
        decider.agentsWork();
        List<Integer> changed = new ArrayList<>();
        for (int limit : List.of(100, 1500)) {
            Decider skewed = Decider.from(decider.image(), decider.wallMs(), Integer.MAX_VALUE);
            skewed.run(new PreferFirstBroker());
            skewed.run(new Balance(limit, Decider.DELAY_MS));
            changed.add((int) skewed.partitions().stream()
                    .filter(state -> state.replica(0) != 1)
                    .count());
        }

        assertThat(changed).containsExactly(1000, 1500);
    }

    /** Makes broker 1 the preferred leader and the leader of every partition. */
    private record PreferFirstBroker() implements Command<Boolean> {
        @Override
        public String name() {
            return "prefer-first-broker";
        }

        @Override
        public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
            PartitionTransitions transitions = new PartitionTransitions(image, context);
            image.partitionsOn(1)
                    .forEach(state -> transitions.put(
                            state.edit().replicas(new int[] {1, 2, 3}).leader(1).build()));
            return transitions.decision(CauseKind.OPERATOR, "test", "Broker 1 leads everything");
        }
    }

    @Test
    void aBrokerThatIsBackGetsItsLeadershipsBackPacedByTheBudget() {
        decider.create("orders", 300, 2);
        decider.kill(1);
        assertThat(decider.balance()).isZero();
        decider.join(Decider.record(1, "", 100, "another"));
        decider.agentsWork();
        assertThat(decider.leaders(1)).isZero();
        assertThat(decider.run(new Balance(10, Decider.DELAY_MS))).isEqualTo(10);
        assertThat(decider.run(new Balance(10, Decider.DELAY_MS))).isZero();
        assertThat(decider.image().sets().unsettledCount()).isEqualTo(10);
        decider.settle();
        assertThat(decider.leaders(1)).isEqualTo(100);
        assertThat(decider.replicas(1)).isEqualTo(200);
    }

    @Test
    void aThrottleLimitsWhatIsDoneForEvenness() {
        decider.create("orders", 300, 2);
        decider.kill(1);
        decider.join(Decider.record(1, "", 100, "another"));
        decider.agentsWork();
        Balance balance = new Balance(1000, Decider.DELAY_MS);

        assertThat(decider.run(balance.throttled(new Throttle(0, Map.of())))).isZero();
        assertThat(decider.run(balance.throttled(new Throttle(5, Map.of())))).isEqualTo(5);
        assertThat(decider.run(balance.throttled(new Throttle(1000, Map.of(1, 3)))))
                .as("those are still in progress")
                .isZero();
        decider.agentsWork();
        assertThat(decider.run(balance.throttled(new Throttle(1000, Map.of(1, 3)))))
                .isEqualTo(3);
    }

    @Test
    void aNewBrokerGetsNoMoreReplicasAtOnceThanItsThrottle() {
        decider.create("orders", 300, 2);
        decider.join(Decider.record(4));

        decider.run(new Balance(1000, Decider.DELAY_MS).throttled(new Throttle(1000, Map.of(4, 4))));

        assertThat(decider.replicas(4)).isEqualTo(4);
    }

    @Test
    void aThrottleDelaysNoDrain() {
        decider.create("orders", 30, 2);
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(1)
                .build()));

        decider.run(new Balance(1000, Decider.DELAY_MS).throttled(new Throttle(1000, Map.of(1, 0, 2, 0))));

        assertThat(decider.partitions())
                .filteredOn(state -> state.hasReplica(1))
                .allMatch(state -> state.isRemoving(1));
    }

    @Test
    void aThrottleDelaysNoRepair() {
        decider.create("orders", 30, 2);
        decider.kill(1);

        assertThat(decider.run(new Balance(1000, 0).throttled(new Throttle(0, Map.of()))))
                .isEqualTo(20);
    }

    @Test
    void noBrokerReturnsOrGetsBackManyLeadershipsAtOnce() {
        decider.create("orders", 300, 2);
        decider.kill(1);
        decider.join(Decider.record(1, "", 100, "another"));
        decider.agentsWork();
        int asked = decider.run(new Balance(1000, Decider.DELAY_MS));
        assertThat(asked).isEqualTo(Departure.handOversAtOnce(200)).isLessThan(100 / 3);
        decider.settle();
        assertThat(decider.leaders(1)).isEqualTo(100);
    }

    @Test
    void aBrokerThatJoinsGetsItsShareOfReplicasAndLeadershipsAndNothingElseMoves() {
        decider.create("orders", 120, 2);
        int[] before = {decider.replicas(1), decider.replicas(2), decider.replicas(3)};
        decider.join(Decider.record(4));
        decider.settle();
        assertThat(decider.replicas(4)).isEqualTo(60);
        assertThat(decider.leaders(4)).isEqualTo(30);
        for (int id = 1; id <= 3; id++) {
            assertThat(decider.replicas(id)).isEqualTo(before[id - 1] - 20);
            assertThat(decider.leaders(id)).isEqualTo(30);
        }
    }

    /** Each batch said that all planned moves had started, and only a few did. */
    @Test
    void whatDoesNotFitOnePieceFollowsInTheNextAndEachSaysWhatItChanged() {
        decider.create("jobs", 40, 1);
        decider.join(Decider.record(4));
        decider.pieceBytes(40);
        long before = decider.image().nextOffset();
        decider.balance();
        assertThat(decider.pieces()).isGreaterThan(1);
        assertThat(decider.partitions()).filteredOn(PartitionState::isMoving).hasSize(10);
        int said = 0;
        for (Batch batch : decider.since(before)) {
            String sentence = batch.getCause().getSentence();
            assertThat(sentence).matches("Balance: \\d+ replicas? started to move");
            said += Integer.parseInt(sentence.split(" ")[1]);
        }
        assertThat(said).isEqualTo(10);
    }

    @Test
    void exclusiveWorkMovesByHandOver() {
        decider.create("jobs", 30, 1);
        decider.join(Decider.record(4));
        decider.balance();
        PartitionState moving = decider.partitions().stream()
                .filter(PartitionState::isMoving)
                .findFirst()
                .orElseThrow();
        assertThat(moving.leader()).isNotEqualTo(4);
        assertThat(moving.isAdding(4)).isTrue();
        decider.settle();
        assertThat(decider.leaders(4)).isBetween(7, 8);
        assertThat(decider.partitions()).allMatch(s -> s.replicaCount() == 1);
    }

    @Test
    void manySmallResourcesAreEvenedOutInSum() {
        for (int i = 0; i < 60; i++) {
            decider.create("r" + i, 1, 2);
        }
        decider.join(Decider.record(4));
        decider.settle();
        for (int id = 1; id <= 4; id++) {
            assertThat(decider.replicas(id)).isEqualTo(30);
            assertThat(decider.leaders(id)).isEqualTo(15);
        }
    }

    @Test
    void onlyABrokerThatStaysAwayIsReplaced() {
        decider.join(Decider.record(4));
        decider.create("orders", 80, 2);
        decider.kill(1);
        Balance balance = new Balance(100, Decider.DELAY_MS);
        decider.settle();
        assertThat(decider.replicas(1)).isEqualTo(40);
        assertThat(balance.nextDueMs(decider.image(), decider.wallMs())).isEqualTo(decider.wallMs() + Decider.DELAY_MS);
        decider.advance(Decider.DELAY_MS);
        assertThat(decider.balance()).isPositive();
        assertThat(decider.lastBatch().getCause().getKind()).isEqualTo(CauseKind.REPLACEMENT);
        assertThat(decider.sentence()).contains("40 replicas replaced");
        decider.settle();
        assertThat(decider.replicas(1)).isZero();
        for (int id = 2; id <= 4; id++) {
            assertThat(decider.replicas(id)).isBetween(53, 54);
            assertThat(decider.leaders(id)).isBetween(26, 27);
        }
        assertThat(balance.nextDueMs(decider.image(), decider.wallMs())).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aMoveWhoseNewReplicaDiesIsGivenUp() {
        decider.create("orders", 30, 2);
        decider.join(Decider.record(4));
        decider.balance();
        assertThat(decider.image().sets().unsettledCount()).isPositive();
        decider.kill(4);
        assertThat(decider.image().sets().unsettledCount()).isZero();
        assertThat(decider.partitions()).allMatch(s -> s.replicaCount() == 2 && !s.hasReplica(4));
        assertThat(decider.balance()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyALimitThatWasSetAppliesToHandOvers(boolean isSet) {
        Decider decider = Decider.cluster(3);
        decider.create("orders", 6000, 2);
        decider.settle();
        decider.kill(1);
        decider.join(Decider.record(1, "", 100, "again"));
        decider.agentsWork();
        Settings settings = isSet ? Settings.DEFAULTS.with(ControllerKeys.MOVES_IN_FLIGHT_MAX, 100) : Settings.DEFAULTS;

        decider.run(new Balance(AllocationLimits.of(settings), Parking.DEFAULTS));

        long handOvers = decider.partitions().stream()
                .filter(PartitionState::isHandingOver)
                .count();
        assertThat(handOvers).isBetween(isSet ? 100L : 101L, isSet ? 100L : 2000L);
    }
}
