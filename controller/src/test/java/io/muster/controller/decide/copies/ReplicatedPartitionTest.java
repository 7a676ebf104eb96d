package io.muster.controller.decide.copies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.handover.ChangeReadySets;
import io.muster.controller.decide.handover.ElectByPosition;
import io.muster.controller.decide.handover.ElectLeader;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.decide.suspicion.ReportLeads;
import io.muster.error.ErrorCode;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.ImageLoader;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AdmittedReplica;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.EvictedReplica;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.ReadyChange;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The controller's rules for a replicated partition with leader {@code a}, followers {@code b} and {@code c}, and a minimum of two. */
class ReplicatedPartitionTest {
    private final DurableCluster cluster =
            new DurableCluster(4, 1, 3, FailurePolicy.newBuilder().setReplicated(true));
    private final int a = state().replica(0);
    private final int b = state().replica(1);
    private final int c = state().replica(2);
    private final int spare = 10 - a - b - c;
    private int starts;

    private PartitionState state() {
        return cluster.at(0);
    }

    private static ReadyChange.Builder change(PartitionState state) {
        return ReadyChange.newBuilder()
                .setResourceId(state.resource().id())
                .setPartition(state.partition())
                .setLeaderEpoch(state.leaderEpoch())
                .setVersion(state.version());
    }

    private ReadyChange.Builder admission(int id) {
        return change(state())
                .addAdmitted(AdmittedReplica.newBuilder().setBrokerId(id).setBrokerEpoch(cluster.decider.epoch(id)));
    }

    private static ReadyChange.Builder eviction(PartitionState state, int id) {
        return change(state)
                .addEvicted(EvictedReplica.newBuilder().setBrokerId(id).setReason("it lags"));
    }

    private List<ErrorCode> send(int from, ReadyChange.Builder... changes) {
        return cluster
                .decider
                .run(new ChangeReadySets(
                        from,
                        cluster.decider.epoch(from),
                        Stream.of(changes).map(ReadyChange.Builder::build).toList()))
                .stream()
                .map(ChangeReadySets.Refusal::code)
                .toList();
    }

    private void evict(int id) {
        assertThat(send(state().leader(), eviction(state(), id))).isEmpty();
    }

    private void admit(int id) {
        assertThat(send(state().leader(), admission(id))).isEmpty();
    }

    private int[] eligible() {
        return state().brokersIn(state().eligibleMask());
    }

    private void restart(int id, String dataId) {
        cluster.kill(id);
        cluster.decider.advance(3_600_000);
        cluster.decider.join(Decider.record(id, "", 100, "with-data-" + starts++).toBuilder()
                .setDataId(dataId)
                .build());
    }

    private void nameData() {
        for (int id : List.of(a, b, c)) {
            cluster.decider.storeDataId(id, "data");
        }
    }

    private ReplicaPosition position(int id, long epoch, long position) {
        return ReplicaPosition.newBuilder()
                .setResourceId(state().resource().id())
                .setBrokerId(id)
                .setLeaderEpoch(state().leaderEpoch())
                .setLastEpoch(epoch)
                .setPosition(position)
                .build();
    }

    @Test
    void onlyTheLeaderAdmits() {
        evict(c);
        assertThat(cluster.decider.sentence())
                .isEqualTo("Broker " + a + " evicted broker " + c + " from the ready set of d/0: it lags");

        assertThat(cluster.ready(c, 0, state().leaderEpoch())).isFalse();
        assertThat(send(b, admission(c))).containsExactly(ErrorCode.STALE_EPOCH);
        admit(c);

        assertThat(state().isFullyReady()).isTrue();
    }

    private void loseData(int id) {
        long offset = cluster.loseData(id);
        assertThat(offset).isEqualTo(cluster.decider.image().nextOffset());
        assertThat(state().isComplete(id)).isFalse();
    }

    @Test
    void aLossVoidsAnAdmissionInFlight() {
        evict(c);
        ReadyChange.Builder inFlight = admission(c);
        loseData(c);

        assertThat(cluster.decider.sentence()).isEqualTo("Broker " + c + " lost its data of d/0 (bad checksum)");
        assertThat(send(a, inFlight)).containsExactly(ErrorCode.STALE_EPOCH);
    }

    @Test
    void aLeaderThatLosesItsDataHandsOverToAnEligibleReplica() {
        evict(c);
        evict(b);
        loseData(a);

        assertThat(state().releasing()).isEqualTo(a);
        assertThat(state().readyBrokers()).containsExactly(b);
    }

    @Test
    void aLossCountsForAFencedBrokerAndForTheLastCopy() {
        evict(c);
        cluster.kill(b);
        assertThat(eligible()).containsExactly(b);
        loseData(b);
        loseData(a);
        loseData(spare);

        assertThat(state().readyBrokers()).isEmpty();
        assertThat(state().leader()).isEqualTo(PartitionState.NONE);
    }

    @Test
    void aStaleOrMalformedChangeIsRefusedAndChangesNothing() {
        ReadyChange.Builder overtaken = eviction(state(), b);
        evict(c);
        ReadyChange.Builder beforeRestart = admission(c);
        restart(c, "");
        cluster.decider.create("plain", 1, 4);
        PartitionState plain = cluster.decider.partition("plain", 0);
        MetadataImage before = cluster.decider.image();

        assertThat(send(
                        a,
                        overtaken,
                        beforeRestart,
                        admission(c).setLeaderEpoch(1),
                        admission(c).setPartition(-1),
                        admission(c).setResourceId(999)))
                .hasSize(5)
                .containsOnly(ErrorCode.STALE_EPOCH);
        assertThat(send(
                        a,
                        eviction(state(), a),
                        admission(spare),
                        admission(c).mergeFrom(eviction(state(), c).build())))
                .hasSize(3)
                .containsOnly(ErrorCode.INVALID_ARGUMENT);
        assertThat(send(plain.leader(), change(plain))).containsExactly(ErrorCode.FAILED_PRECONDITION);
        assertThat(cluster.decider.image()).isSameAs(before);
    }

    @Test
    void aFencedFollowerIsNotAdmittedAndAnEmptyChangeCancelsTheAttempt() {
        cluster.kill(c);
        ReadyChange.Builder admission = admission(c);
        assertThat(send(a, admission)).containsExactly(ErrorCode.STALE_EPOCH);
        cluster.unfence(c);

        assertThat(send(a, change(state()), admission, admission.clone().setVersion(-1)))
                .hasSize(2);

        assertThat(send(a, admission)).containsExactly(ErrorCode.STALE_EPOCH);
        assertThat(state().isReady(c)).isFalse();
    }

    @Test
    void aReplicaThatLeavesBelowTheMinimumIsEligibleUntilWritesResume() {
        evict(c);
        assertThat(eligible()).isEmpty();
        evict(b);
        assertThat(eligible()).containsExactly(b);
        assertThat(cluster.decider.image().sets().belowMinReadyCount()).isEqualTo(1);

        admit(c);

        assertThat(eligible()).isEmpty();
        assertThat(cluster.decider.image().sets().belowMinReadyCount()).isZero();
        assertThat(cluster.decider.image().sets().underReplicatedCount()).isEqualTo(1);
    }

    @Test
    void aLowerMinimumEndsEligibilityInTheSameBatch() {
        evict(c);
        evict(b);

        cluster.alter(AlterResourceRequest.newBuilder()
                .setFailures(FailurePolicy.newBuilder().setMinReady(1)));

        assertThat(eligible()).isEmpty();
    }

    @Test
    void anEligibleReplicaSucceedsAFencedLeaderAtOnce() {
        evict(c);
        evict(b);

        cluster.kill(a);

        assertThat(state().leader()).isEqualTo(b);
        assertThat(eligible()).containsExactly(a);
        assertThat(cluster.decider.sentence()).doesNotContain("unclean");
    }

    @Test
    void aLeaderThatCannotOpenItsDataHandsOverToAnEligibleReplica() {
        evict(c);
        evict(b);

        cluster.prepareFails(a, 0);
        cluster.decider.agentsWork();

        assertThat(state().leader()).isEqualTo(b);
    }

    @Test
    void afterAllHaveStoppedEitherOfTheLastTwoLeads() {
        cluster.kill(c, b, a);
        assertThat(state().readyBrokers()).containsExactly(a, b);

        cluster.restart(c);
        assertThat(state().leader()).isEqualTo(PartitionState.NONE);
        cluster.restart(b);

        assertThat(state().leader()).isEqualTo(b);
        assertThat(eligible()).containsExactly(a);
    }

    @Test
    void aBrokerWithAnotherDataIdLeavesBothSetsAndKeepsItsReplica() {
        nameData();
        cluster.kill(c, b);

        restart(b, "");
        assertThat(eligible()).containsExactly(b);
        restart(b, "other");
        assertThat(eligible()).isEmpty();
        restart(a, "other");

        assertThat(state().readyCount()).isZero();
        assertThat(state().leader()).isEqualTo(PartitionState.NONE);
        assertThat(state().replicas()).containsExactly(a, b, c);
    }

    @Test
    void anUncleanElectionPrefersTheEpochThenThePosition() {
        nameData();
        cluster.kill(a, b, c);
        List.of(a, b, c).forEach(id -> restart(id, "other"));
        List<ReplicaPosition> positions = List.of(
                position(a, 5, 900),
                position(b, 6, 20),
                position(c, 6, 30),
                position(a, 9, 9).toBuilder().setLeaderEpoch(1).build());
        assertThat(cluster.decider.run(new ElectByPosition(positions)))
                .as("nobody has allowed it")
                .isFalse();

        String message = cluster.decider
                .run(new ElectLeader(DurableCluster.unclean(0).build(), positions))
                .getMessage();

        assertThat(state().leader()).isEqualTo(c);
        assertThat(eligible()).isEmpty();
        assertThat(message)
                .endsWith("broker " + b + " (epoch 6, position 20), broker " + a + " (epoch 5, position 900)");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anElectionThatWasAllowedInAdvanceWaitsForPositions(boolean byRemoval) {
        cluster.alter(AlterResourceRequest.newBuilder()
                .setFailures(FailurePolicy.newBuilder().setMinReady(1).setUncleanElection(!byRemoval)));
        evict(b);
        evict(c);
        cluster.kill(a);
        if (byRemoval) {
            cluster.start(OperationKind.REMOVE, a, true);
        }
        cluster.decider.settle();
        assertThat(state().leader()).isEqualTo(PartitionState.NONE);

        cluster.decider.run(new ElectByPosition(List.of(position(b, 5, 10), position(c, 5, 11))));

        assertThat(state().leader()).isEqualTo(c);
        assertThat(cluster.decider.sentence()).contains("unclean election of d/0");
    }

    @Test
    void aMoveKeepsItsOldReplicaWhileTheMinimumNeedsIt() {
        cluster.alter(AlterResourceRequest.newBuilder()
                .setFailures(FailurePolicy.newBuilder().setMinReady(3)));
        evict(c);
        cluster.reassign(0, a, spare, c);

        admit(spare);
        assertThat(state().hasReplica(b)).isTrue();
        admit(c);

        assertThat(state().replicas()).containsExactly(a, spare, c);
    }

    @Test
    void aRestartOfTheOnlySurvivorOfAMoveKeepsItsCopy() {
        DurableCluster six =
                new DurableCluster(6, 1, 3, FailurePolicy.newBuilder().setReplicated(true));
        int[] old = six.at(0).replicas();
        Integer[] next = Stream.of(1, 2, 3, 4, 5, 6)
                .filter(id -> !six.at(0).hasReplica(id))
                .toArray(Integer[]::new);
        six.reassign(0, next);
        ReadyChange admission = change(six.at(0))
                .addAdmitted(
                        AdmittedReplica.newBuilder().setBrokerId(next[0]).setBrokerEpoch(six.decider.epoch(next[0])))
                .build();
        six.decider.run(new ChangeReadySets(old[0], six.decider.epoch(old[0]), List.of(admission)));
        six.kill(old);

        six.kill(next[0]);
        assertThat(six.at(0).isReady(next[0])).isTrue();
        six.restart(next[0]);

        assertThat(six.at(0).leader()).isEqualTo(next[0]);
    }

    @Test
    void withoutALeaderNoReplicaIsDropped() {
        cluster.pause(true);
        cluster.decider.settle();
        cluster.kill(b, c);

        cluster.alter(AlterResourceRequest.newBuilder()
                .setReplicas(1)
                .setFailures(FailurePolicy.newBuilder().setMinReady(1)));

        cluster.decider.settle();
        assertThat(state().replicas()).contains(a, b, c);

        cluster.pause(false);
        cluster.decider.settle();
        assertThat(state().leader()).isEqualTo(a);
    }

    @Test
    void aStaleReplicaIsDroppedBeforeAnEligibleOne() {
        evict(c);
        evict(b);

        cluster.alter(AlterResourceRequest.newBuilder().setReplicas(2));
        cluster.decider.settle();

        assertThat(state().replicas()).containsExactly(a, b);
    }

    @Test
    void aLeaderThatGivesUpMorePartitionsThanCanBeSuspectedHandsOverAll() {
        DurableCluster large = new DurableCluster(
                2,
                4 * Parking.MAX_SUSPECTS,
                2,
                FailurePolicy.newBuilder().setReplicated(true).setMinReady(2));
        List<LeadReport> reports = large.decider.partitions().stream()
                .filter(state -> state.leader() == 1)
                .map(state -> LeadReport.newBuilder()
                        .setResourceId(state.resource().id())
                        .setPartition(state.partition())
                        .setLeaderEpoch(state.leaderEpoch())
                        .build())
                .toList();

        for (List<LeadReport> some : List.of(reports.subList(0, Parking.MAX_SUSPECTS), reports)) {
            large.decider.run(new ReportLeads(1, large.decider.epoch(1), some, List.of(), Parking.DEFAULTS));
        }

        assertThat(large.decider.partitions()).noneMatch(state -> state.leader() == 1);
    }

    @Test
    void afterARestoreNothingIsEligible() {
        evict(c);
        evict(b);
        cluster.restore(cluster.decider.image());
        List.of(a, b, c).forEach(cluster::unfence);

        cluster.pause(false);
        cluster.decider.settle();

        assertThat(state().leader()).isEqualTo(a);
        assertThat(eligible()).isEmpty();
    }

    @Test
    void aSnapshotKeepsEligibleReplicasVersionsAndDataIdsBesideOtherResources() {
        nameData();
        cluster.decider.create("plain", 2, 2);
        evict(c);
        evict(b);
        MetadataImage image = cluster.decider.image();

        ImageLoader loader = new ImageLoader(ImageWriter.header(image));
        ImageWriter.write(image, loader::add);
        MetadataImage loaded = loader.finish();

        assertThat(loaded.partitionAt(state().slot())).isEqualTo(state());
        assertThat(state().version()).isEqualTo(image.nextOffset() - 1);
        assertThat(loaded.brokers()).containsExactlyElementsOf(image.brokers());
    }

    @Test
    void manyChangesAreDecidedInPiecesAndSummarized() {
        DurableCluster large = new DurableCluster(
                2, 2000, 2, FailurePolicy.newBuilder().setReplicated(true).setMinReady(2));
        List<ReadyChange> changes = large.decider.partitions().stream()
                .filter(state -> state.leader() == 1)
                .map(state -> eviction(state, 2).build())
                .toList();
        large.decider.pieceBytes(4000);

        assertThat(large.decider.run(new ChangeReadySets(1, large.decider.epoch(1), changes)))
                .isEmpty();

        assertThat(large.decider.pieces()).isGreaterThan(1);
        assertThat(large.decider.sentence()).endsWith(" more: it lags").hasSizeLessThan(200);
        assertThat(large.decider.partitions())
                .filteredOn(state -> state.eligibleMask() != 0)
                .hasSameSizeAs(changes);
    }

    @Test
    void aPolicyThatCannotWorkIsRefused() {
        cluster.decider.create("plain", 1, 1);
        FailurePolicy.Builder replicated = FailurePolicy.newBuilder().setReplicated(true);

        assertThatThrownBy(() -> cluster.alter(AlterResourceRequest.newBuilder()
                        .setFailures(FailurePolicy.newBuilder().setReplicated(false))))
                .hasMessageContaining("fixed when it is created");
        assertThatThrownBy(() -> cluster.alter(AlterResourceRequest.newBuilder()
                        .setFailures(FailurePolicy.newBuilder().setMinReady(0))))
                .hasMessageContaining("choose 1 to 3");
        assertThatThrownBy(() -> cluster.alter(AlterResourceRequest.newBuilder().setReplicas(1)))
                .hasMessageContaining("choose 1 to 1");
        assertThatThrownBy(() -> cluster.decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                        .setName("e")
                        .setPartitions(1)
                        .setReplicas(1)
                        .setFailures(replicated)
                        .build())))
                .hasMessageContaining("only durable state can be replicated");
    }
}
