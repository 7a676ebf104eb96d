package io.muster.controller.decide.resource;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.decide.suspicion.ReportLeads;
import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.election.DormantSlots;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.controller.placement.rules.Rollout;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.BrokerLimits;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.EntryRef;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The controller's side of docs/elections.md, on three brokers that handle all resources. */
class CandidacyDecisionsTest {
    private static final String NAME = "primary";
    private static final List<String> MANY =
            IntStream.range(0, 9).mapToObj(i -> "role-" + i).toList();

    private Decider decider = Decider.cluster(0);

    @BeforeEach
    void joinBrokers() {
        DormantSlots followed = new DormantSlots(decider.image());
        decider.onApplied(applied -> {
            followed.follow(applied);
            DormantSlots counted = new DormantSlots(applied.after());
            assertThat(List.of(followed.restingCount(), followed.notReadyCount()))
                    .as(
                            "the dormant partitions after: %s",
                            applied.batch().getCause().getSentence())
                    .isEqualTo(List.of(counted.restingCount(), counted.notReadyCount()));
        });
        IntStream.rangeClosed(1, 3).forEach(id -> join(id, "v1"));
    }

    private void join(int id, String version) {
        decider.join(Decider.record(id, "", 100, "i" + decider.image().nextOffset()).toBuilder()
                .setWorkload(HandledResources.ALL.toRecord())
                .setApplicationVersion(version)
                .build());
    }

    private static EntryRef entry(String name, long id) {
        return EntryRef.newBuilder().setName(name).setId(id).build();
    }

    /** Returns the refusal. */
    private String enter(int broker, String name, long id) {
        return decider.run(new EnterElection(broker, decider.epoch(broker), entry(name, id)));
    }

    private void enter(int... brokers) {
        IntStream.of(brokers).forEach(id -> assertThat(enter(id, NAME, 1)).isEmpty());
    }

    private boolean leave(int broker, String name, long id) {
        return decider.run(new LeaveElections(broker, decider.epoch(broker), List.of(entry(name, id))));
    }

    private PartitionState election() {
        return decider.partition(NAME, 0);
    }

    private void cordon(int id) {
        decider.run(new SetCordon(
                SetBrokerCordonRequest.newBuilder().setId(id).setCordoned(true).build()));
    }

    /** An election refuses that change, but a singleton may have had two replicas before its first entry. */
    private void storeTwoReplicas() {
        Resource resource = election().resource();
        Record policy = Record.newBuilder()
                .setResourcePolicy(
                        resource.policy().toRecord(resource.id()).toBuilder().setReplicationFactor(2))
                .build();
        decider.run((image, context) ->
                Decision.of(CauseKind.RESOURCE_CHANGE, Decision.CONTROLLER, "It has two replicas", List.of(policy)));
    }

    private void pin(int broker) {
        decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource(NAME)
                .addReplicas(broker)
                .build()));
    }

    private static StartOperationRequest.Builder operation(OperationKind kind, int broker) {
        return StartOperationRequest.newBuilder().setKind(kind).addBrokers(broker);
    }

    private void start(StartOperationRequest.Builder operation) {
        decider.run(new StartOperation(operation.build()));
    }

    /** Neither the entry nor the fence changes the partition, so the listener above must notice them by the broker. */
    @Test
    void aCandidateThatLacksARequiredTagEndsTheDormancyWhileItRuns() {
        enter(1);
        leave(1, NAME, 1);
        decider.settle();
        Resource resource = election().resource();
        Record policy = Record.newBuilder()
                .setResourcePolicy(
                        resource.policy().toRecord(resource.id()).toBuilder().putRequiredTags("gpu", "yes"))
                .build();
        decider.run((image, context) ->
                Decision.of(CauseKind.RESOURCE_CHANGE, Decision.CONTROLLER, "It needs a tag", List.of(policy)));
        assertThat(new DormantSlots(decider.image()).restingCount()).isOne();

        enter(2);
        assertThat(election().leader()).isEqualTo(PartitionState.NONE);
        assertThat(new DormantSlots(decider.image()).restingCount()).isZero();

        decider.kill(2);
        assertThat(new DormantSlots(decider.image()).restingCount()).isOne();
    }

    /** Broker 1 owns {@link #MANY}, and the others wait for them. */
    private void enterMany() {
        IntStream.rangeClosed(1, 3).forEach(id -> MANY.forEach(name -> enter(id, name, 1)));
    }

    private void assertNoElectionMoves() {
        List<String> before = owners();
        decider.settle();
        assertThat(owners()).isEqualTo(before);
    }

    private List<String> owners() {
        return decider.partitions().stream()
                .filter(state -> state.resource().isOptional())
                .map(state -> state.name() + " on " + state.leader() + " at " + state.leaderEpoch())
                .toList();
    }

    @Test
    void balancingMovesNoElection() {
        enterMany();
        decider.create("orders", 9, 1);

        assertNoElectionMoves();
        assertThat(MANY).allMatch(name -> decider.partition(name, 0).leader() == 1);
    }

    @Test
    void loadBalancingMovesNoElection() {
        enterMany();
        decider.create("orders", 9, 1);
        decider.reportLoads(state -> state.resource().isOptional() ? 800 : 100);

        assertNoElectionMoves();
        assertThat(decider.image()
                        .work(1)
                        .replicasIn(decider.partition("orders", 0).resource()))
                .as("elections do not count")
                .isEqualTo(3);
    }

    @Test
    void aRolloutMovesNoElection() {
        enterMany();
        decider.advance(60_000);
        decider.kill(3);
        join(3, "v2");
        join(4, "v2");
        MANY.forEach(name -> List.of(3, 4).forEach(id -> enter(id, name, 1)));
        assertThat(Rollout.of(decider.image()).isActive()).isTrue();

        assertNoElectionMoves();
    }

    @Test
    void anElectionDoesNotReturnToItsPinnedBroker() {
        enter(1, 2);
        pin(1);
        leave(1, NAME, 1);
        decider.settle();
        enter(1, NAME, 2);

        assertNoElectionMoves();
        assertThat(election().leader()).isEqualTo(2);
    }

    @Test
    void aReassignmentMovesIt() {
        enter(1, 2);
        pin(2);
        decider.settle();

        assertThat(election().leader()).isEqualTo(2);
    }

    @Test
    void anElectionDoesNotReturnToItsPreferredReplica() {
        enter(1, 2);
        storeTwoReplicas();
        decider.settle();
        decider.kill(1);
        decider.run(new UnfenceBroker(1, decider.epoch(1), "it is back"));
        decider.agentsWork();
        assertThat(election().replicas()).containsExactly(1, 2);
        assertThat(election().isReady(1)).isTrue();

        assertNoElectionMoves();
        assertThat(election().leader()).isEqualTo(2);
    }

    @Test
    void aReplacementThatBeganEarlierDoesNotTakeTheNameFromANewOwner() {
        enter(1, 2);
        storeTwoReplicas();
        decider.settle();
        enter(3);
        decider.kill(2);
        decider.advance(Decider.DELAY_MS + 1);
        decider.balance();
        assertThat(election().isRemoving(2)).isTrue();
        decider.run(new UnfenceBroker(2, decider.epoch(2), "it is back"));
        decider.agentsWork(Set.of(new ReplicaId(election().slot(), 3)));
        decider.kill(1);
        assertThat(election().leader()).isEqualTo(2);

        assertNoElectionMoves();
        decider.advance(Decider.DELAY_MS + 1);
        assertNoElectionMoves();
        assertThat(election().readyBrokers()).containsExactlyInAnyOrder(2, 3);
    }

    @Test
    void repeatedAndLateRequestsChangeNothing() {
        enter(1, NAME, 2);
        long offset = decider.image().nextOffset();

        assertThat(enter(1, NAME, 2)).isEmpty();
        assertThat(enter(1, NAME, 1)).isEmpty();
        assertThat(leave(1, NAME, 1)).isFalse();
        assertThat(leave(2, NAME, 2)).isFalse();
        assertThat(decider.image().nextOffset()).isEqualTo(offset);

        assertThat(leave(1, NAME, 2)).isTrue();
        assertThat(leave(1, NAME, 2)).isFalse();
        assertThat(election().releasing()).isEqualTo(1);
    }

    @Test
    void anEntryThatOvertakesTheLeaveRevokesAndYields() {
        enter(1, 2);

        enter(1, NAME, 2);
        assertThat(election().releasing()).isEqualTo(1);
        assertThat(leave(1, NAME, 1)).isFalse();
        decider.settle();

        assertThat(election().leader()).isEqualTo(2);
        assertThat(decider.broker(1).entries()).isEqualTo(Map.of(NAME, 2L));
    }

    @Test
    void theRequestsOfAnEarlierProcessAreRejected() {
        enter(1);
        long oldEpoch = decider.epoch(1);
        decider.kill(1);
        join(1, "v1");
        assertThat(decider.broker(1).entries()).isEmpty();

        assertThatThrownBy(() -> decider.run(new EnterElection(1, oldEpoch, entry(NAME, 2))))
                .hasMessageContaining("epoch");
        assertThat(Dormancy.isDormant(decider.image(), election())).isTrue();
    }

    @Test
    void aBrokerHasALimitedNumberOfEntries() {
        for (int i = 0; i < BrokerLimits.ENTRIES_MAX; i++) {
            assertThat(enter(1, "role-" + i, 1)).isEmpty();
        }

        assertThat(enter(1, NAME, 1)).contains("cannot enter the election primary", "256 elections");
        assertThat(enter(1, "role-0", 2)).as("it replaces an entry").isEmpty();
        leave(1, "role-1", 1);
        assertThat(enter(1, NAME, 1)).isEmpty();
    }

    private void delete(String name) {
        decider.run(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName(name).build()));
    }

    @Test
    void aDeletionEndsTheEntriesOfAFencedBroker() {
        enter(1);
        enter(1, "other", 2);
        assertThatThrownBy(() -> delete(NAME)).hasMessageContaining("an election that broker 1 entered");
        decider.kill(1);
        decider.reports(new Silence(), CopyReports.ASSUMED);

        delete(NAME);

        assertThat(decider.broker(1).entries()).isEqualTo(Map.of("other", 2L));
    }

    private static final class Silence implements Evidence {
        @Override
        public boolean isResponding(int broker) {
            return false;
        }

        @Override
        public boolean confirmsCopy(PartitionState partition, int broker) {
            return false;
        }
    }

    @Test
    void aSnapshotKeepsTheEntries() {
        enter(1, NAME, 7);
        enter(2, NAME, 3);
        decider.kill(2);

        assertThat(decider.reloaded().brokerStream().map(broker -> broker.entries()))
                .containsExactly(Map.of(NAME, 7L), Map.of(NAME, 3L), Map.of());
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "DRAIN_LEADERS", "DECOMMISSION"})
    void aDrainNeedsAnotherOpenCandidate(OperationKind kind) {
        enter(1, 2);
        cordon(2);
        assertThatThrownBy(() -> start(operation(kind, 1)))
                .hasMessageContainingAll("broker 1 owns the election primary", "--as-far-as-possible");

        enter(3);
        start(operation(kind, 1));
        decider.settle();

        assertThat(election().leader()).isEqualTo(3);
        assertThat(decider.image().operations().open()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "DRAIN_LEADERS", "DECOMMISSION", "MAINTENANCE"})
    void aSoleCandidateKeepsTheNameThroughAPartialDrain(OperationKind kind) {
        enter(1);
        start(operation(kind, 1).setDurationMs(60_000).setAsFarAsPossible(kind != OperationKind.MAINTENANCE));

        assertNoElectionMoves();
        assertThat(new StopCheck(decider.image(), Voters.NONE, Set.of(1), decider.context()).reasons())
                .isEmpty();
    }

    @Test
    void aCordonedBrokerIsTheLastChoice() {
        cordon(1);
        enter(1);
        assertThat(election().leader()).as("it creates the name").isEqualTo(1);
        enter(2, 3);
        assertNoElectionMoves();

        leave(1, NAME, 1);
        decider.settle();
        enter(1, NAME, 2);
        for (int left = 0; left < 2; left++) {
            assertThat(election().leader()).isIn(2, 3);
            leave(election().leader(), NAME, 1);
            decider.settle();
        }
        assertThat(election().leader()).as("it is the only candidate").isEqualTo(1);

        leave(1, NAME, 2);
        decider.settle();
        assertThat(election().leader()).isEqualTo(NONE);
    }

    @Test
    void aCordonedCandidateTakesOverWhenAllOpenOnesHaveFailed() {
        enter(1, 2, 3);
        cordon(3);

        failLeader(List.of(1));
        assertThat(election().leader()).isEqualTo(2);
        failLeader(List.of(1, 2));

        assertThat(election().leader()).isEqualTo(3);
    }

    /** @param failed all leaders that have failed so far */
    private void failLeader(List<Integer> failed) {
        PartitionState led = election();
        long resourceId = led.resource().id();
        Map<Integer, RecentFailures.LeadFailures> leads =
                Map.of(led.slot(), new RecentFailures.LeadFailures(resourceId, failed, led.leaderEpoch(), true, "no"));
        decider.reports(
                Evidence.assuming(
                        new RecentFailures(1, Map.of(), Map.of(), leads, Map.of(), Set.of(), Set.of(), Map.of())),
                CopyReports.ASSUMED);
        LeadReport report = LeadReport.newBuilder()
                .setResourceId(resourceId)
                .setLeaderEpoch(led.leaderEpoch())
                .setReason("no")
                .build();
        decider.run(new ReportLeads(
                led.leader(), decider.epoch(led.leader()), List.of(report), List.of(), Parking.DEFAULTS));
        decider.agentsWork();
    }
}
