package io.muster.controller.decide.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.decide.suspicion.ReportLeads;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.FormatLevelRecord;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The order in which candidates win (docs/elections.md). They enter in another order than that of their ids. */
class ElectionQueueTest {
    private static final String NAME = "primary";

    private Candidates cluster = Candidates.of(4, 10);

    private Decider decider() {
        return cluster.decider;
    }

    /** The owners that follow, if each ends its turn in this way. */
    private List<Integer> turns(int count, IntConsumer end) {
        return Stream.generate(() -> {
                    end.accept(cluster.owner(NAME));
                    decider().settle();
                    return cluster.owner(NAME);
                })
                .limit(count)
                .toList();
    }

    private void yieldName(int owner) {
        cluster.leave(NAME, owner);
        cluster.enter(NAME, owner);
    }

    @Test
    void candidatesThatYieldTakeTurns() {
        cluster.enter(NAME, 2, 4, 1, 3);

        assertThat(turns(8, this::yieldName)).containsExactly(4, 1, 3, 2, 4, 1, 3, 2);
    }

    @Test
    void anEntryThatOvertakesItsLeaveGoesLast() {
        cluster.enter(NAME, 2, 4, 1, 3);

        assertThat(turns(5, owner -> cluster.enter(NAME, owner))).containsExactly(4, 1, 3, 2, 4);
    }

    @Test
    void aSuccessorThatEntersAgainDuringTheHandOverGoesLast() {
        cluster.enter(NAME, 2, 4, 1, 3);

        assertThat(turns(1, owner -> {
                    cluster.leave(NAME, owner);
                    yieldName(4);
                }))
                .containsExactly(1);
    }

    @Test
    void theOrderSurvivesAFailoverOfTheController() {
        cluster.enter(NAME, 2, 4, 1, 3);

        assertThat(turns(5, owner -> {
                    cluster = cluster.afterFailover();
                    yieldName(owner);
                }))
                .containsExactly(4, 1, 3, 2, 4);
    }

    @Test
    void aFencedOwnerThatReturnsGoesLast() {
        cluster.enter(NAME, 2, 4, 1, 3);

        assertThat(turns(5, owner -> {
                    decider().kill(owner);
                    decider().run(new UnfenceBroker(owner, decider().epoch(owner), "it is back"));
                }))
                .containsExactly(4, 1, 3, 2, 4);
    }

    @Test
    void anOwnerThatGivesUpGoesLastAlsoForTheNextController() {
        cluster.enter(NAME, 2, 4, 1, 3);

        assertThat(turns(1, this::giveUp)).containsExactly(4);
        cluster = cluster.afterFailover();

        assertThat(turns(4, this::yieldName)).containsExactly(1, 3, 2, 4);
    }

    private void giveUp(int owner) {
        PartitionState led = decider().partition(NAME, 0);
        LeadReport report = LeadReport.newBuilder()
                .setResourceId(led.resource().id())
                .setLeaderEpoch(led.leaderEpoch())
                .setReason("no")
                .build();
        decider().run(new ReportLeads(owner, decider().epoch(owner), List.of(report), List.of(), Parking.DEFAULTS));
    }

    @Test
    void aCordonedCandidateIsPassedOverAndKeepsItsPlace() {
        cluster.enter(NAME, 2, 4, 1, 3);
        cordon(4, true);
        assertThat(turns(2, this::yieldName)).containsExactly(1, 3);

        cordon(4, false);

        assertThat(turns(2, this::yieldName)).containsExactly(4, 2);
    }

    private void cordon(int id, boolean isCordoned) {
        decider()
                .run(new SetCordon(SetBrokerCordonRequest.newBuilder()
                        .setId(id)
                        .setCordoned(isCordoned)
                        .build()));
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "DRAIN_LEADERS", "DECOMMISSION", "MAINTENANCE"})
    void aDrainFollowsTheQueue(OperationKind kind) {
        cluster.enter(NAME, 2, 4, 1, 3);

        assertThat(turns(
                        2,
                        owner -> decider()
                                .run(new StartOperation(StartOperationRequest.newBuilder()
                                        .setKind(kind)
                                        .addBrokers(owner)
                                        .setDurationMs(60_000)
                                        .build()))))
                .containsExactly(4, 1);
    }

    @Test
    void aLogOfLevel9HasNoQueueUntilItIsFinalized() {
        cluster = Candidates.of(4, 9);
        cluster.enter(NAME, 2, 4, 1, 3);
        assertThat(turns(4, this::yieldName)).containsExactly(1, 2, 1, 2);
        assertThat(decider().image().brokers())
                .allMatch(broker -> broker.entryOffsets().isEmpty());

        decider()
                .run((_, _) -> Decision.of(
                        CauseKind.OPERATOR,
                        Decision.CONTROLLER,
                        "Finalized",
                        List.of(Record.newBuilder()
                                .setFormatLevel(FormatLevelRecord.newBuilder().setLevel(10))
                                .build())));

        assertThat(turns(8, this::yieldName)).containsExactly(1, 3, 4, 2, 1, 3, 4, 2);
    }

    @Test
    void aYieldMovesNoOtherPartition() {
        decider().create("orders", 6, 1);
        decider().create("payments", 1, 1);
        cluster.enter(NAME, 2, 4, 1, 3);
        decider().settle();
        List<Long> before = otherEpochs();

        turns(8, this::yieldName);

        assertThat(otherEpochs()).isEqualTo(before);
    }

    private List<Long> otherEpochs() {
        return decider().partitions().stream()
                .filter(state -> !state.resource().isOptional())
                .map(PartitionState::leaderEpoch)
                .toList();
    }
}
