package io.muster.controller.rpc.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.controller.decide.balance.ReportLoads;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.WithdrawLeases;
import io.muster.controller.rpc.LocalVoter;
import io.muster.controller.rpc.RpcLimits;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OwnershipMode;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.DescribePartitionReply;
import io.muster.rpc.v1.DescribePartitionRequest;
import io.muster.rpc.v1.HistoryChange;
import io.muster.rpc.v1.LoadReport;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.NewLeader;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.rpc.v1.StartOperationRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private LocalVoter voter;
    private AdminServiceBlockingStub admin;

    @BeforeEach
    void start() throws IOException {
        voter = new LocalVoter(1_000_000);
        admin = AdminServiceGrpc.newBlockingStub(voter.channel);
        voter.on(() -> voter.rig.lead());
        voter.on(() -> voter.rig.join(1));
        voter.on(() -> voter.rig.join(2));
        create("orders", 4);
    }

    @AfterEach
    void stop() {
        voter.close();
    }

    private void create(String name, int partitions) {
        create(name, partitions, OwnershipMode.LEASED);
    }

    private void create(String name, int partitions, OwnershipMode mode) {
        admin.createResource(CreateResourceRequest.newBuilder()
                .setOwnership(mode)
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(2)
                .setOptions(ChangeOptions.newBuilder().setActor("ada"))
                .build());
    }

    private void fence(int broker, boolean fenced) {
        admin.setBrokerFence(SetBrokerFenceRequest.newBuilder()
                .setId(broker)
                .setFenced(fenced)
                .setReason("the disk is being replaced")
                .setOptions(ChangeOptions.newBuilder().setActor("ada"))
                .build());
    }

    private List<HistoryChange> read(ReadHistoryRequest.Builder request) {
        List<HistoryChange> all = new ArrayList<>();
        pieces(request).forEach(piece -> all.addAll(piece.getChangesList()));
        return all;
    }

    private List<ReadHistoryReply> pieces(ReadHistoryRequest.Builder request) {
        return voter.still(() -> {
            List<ReadHistoryReply> pieces = new ArrayList<>();
            admin.readHistory(request.build()).forEachRemaining(pieces::add);
            return pieces;
        });
    }

    private StatusRuntimeException refused(ReadHistoryRequest.Builder request) {
        return catchThrowableOfType(StatusRuntimeException.class, () -> read(request));
    }

    private static ReadHistoryRequest.Builder all() {
        return ReadHistoryRequest.newBuilder();
    }

    @Test
    void everyDecisionIsToldWithItsCause() {
        long next = voter.rig.log.image().nextOffset();
        List<HistoryChange> changes = read(all());

        assertThat(changes).hasSize((int) next);
        assertThat(changes.get(0).getCause().getKind()).isEqualTo(CauseKind.BOOTSTRAP);
        HistoryChange created = changes.get(changes.size() - 1);
        assertThat(created.getCause().getActor()).isEqualTo("ada");
        assertThat(created.getCause().getSentence()).contains("orders");
        assertThat(created.getPartitionsChanged()).isEqualTo(4);
        assertThat(created.getEffectsList()).isEmpty();
    }

    @Test
    void aBrokersHistoryIsItsStateAndTheWorkThatItGainedAndLost() {
        fence(2, true);
        List<HistoryChange> changes = read(all().setBroker(2));

        assertThat(changes.get(0).getEffects(0)).startsWith("registered with broker epoch");
        assertThat(changes.get(1).getEffectsList()).containsExactly("FENCED -> UNFENCED");
        assertThat(changes.get(2).getEffectsList())
                .contains("leads 2 more partitions", "holds replicas of 4 more partitions");
        assertThat(changes.get(3).getEffectsList()).contains("UNFENCED -> FENCED", "leads 2 fewer partitions");
        assertThat(read(all().setBroker(1)))
                .as("broker 1 gained what broker 2 lost")
                .last()
                .satisfies(change -> assertThat(change.getEffectsList()).anyMatch(e -> e.startsWith("leads ")));
    }

    @Test
    void aChangeOfAFewPartitionsNamesThemAndTheirTarget() {
        int target = 3 - voter.rig.log.image().partitionAt(0).leader();
        long from = voter.rig.log.image().nextOffset();
        admin.movePartition(MovePartitionRequest.newBuilder()
                .setResource("orders")
                .setPartition(0)
                .setTo(target)
                .build());

        for (var request : List.of(all(), all().setResource("orders"))) {
            assertThat(read(request.setFromOffset(from)))
                    .flatExtracting(HistoryChange::getEffectsList)
                    .containsAnyOf("orders/0 moves to broker " + target, "orders/0 is led by broker " + target);
        }
    }

    @Test
    void aChangeOfManyPartitionsNamesNone() {
        create("many", 12);
        long from = voter.rig.log.image().nextOffset();
        fence(2, true);

        HistoryChange fenced = read(all().setFromOffset(from)).get(0);
        assertThat(fenced.getPartitionsChanged()).isGreaterThan(5);
        assertThat(fenced.getEffectsList()).isEmpty();
    }

    @Test
    void aBrokersHistorySaysWhereItsPartitionsWentAfterItsLease() {
        create("many", 40);
        List<String> led = voter.rig
                .log
                .image()
                .partitionsOn(2)
                .filter(state -> state.leader() == 2)
                .map(PartitionState::name)
                .toList();
        long epoch = voter.rig.log.image().broker(2).orElseThrow().epoch();
        fence(2, true);
        assertThat(read(all().setBroker(2))).allMatch(change -> change.getNewLeadersCount() == 0);
        voter.on(() -> voter.rig.ask(new FenceBroker(2, epoch, CauseKind.SESSION_TIMEOUT, "it is silent")));

        assertThat(read(all().setBroker(2)))
                .flatExtracting(HistoryChange::getNewLeadersList)
                .containsExactly(NewLeader.newBuilder()
                        .setBroker(1)
                        .setCount(22)
                        .addAllPartitions(led)
                        .build());
        assertThat(read(all().setResource("many")))
                .flatExtracting(HistoryChange::getNewLeadersList)
                .extracting(NewLeader::getCount)
                .containsExactly(20);
    }

    @Test
    void aPartitionsHistoryMarksEachChangeOfItsLeader() {
        int leader = voter.rig.log.image().partitionAt(0).leader();
        long epoch = voter.rig.log.image().broker(leader).orElseThrow().epoch();
        voter.on(() -> voter.rig.ask(new FenceBroker(leader, epoch, CauseKind.SESSION_TIMEOUT, "it is silent")));

        assertThat(read(all().setResource("orders").setPartition(0)))
                .filteredOn(HistoryChange::getChangesLeader)
                .extracting(change -> change.getCause().getKind())
                .containsExactly(CauseKind.RESOURCE_CHANGE, CauseKind.SESSION_TIMEOUT);
    }

    @Test
    void whatOperatorsOrderedForABrokerIsInItsHistory() {
        admin.setBrokerCordon(
                SetBrokerCordonRequest.newBuilder().setId(2).setCordoned(true).build());
        admin.setBrokerTraits(SetBrokerTraitsRequest.newBuilder()
                .setTraits(BrokerTraitsRecord.newBuilder().setBrokerId(2).setCapacity(300))
                .build());
        admin.startOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.MAINTENANCE)
                .addBrokers(2)
                .setDurationMs(60_000)
                .build());
        assertThat(read(all().setBroker(2)).stream().flatMap(c -> c.getEffectsList().stream()))
                .containsSubsequence("is cordoned", "has capacity 300", "MAINTENANCE is RUNNING");
    }

    @Test
    void policiesAndLoadsAreInTheHistoryOfAResource() {
        admin.alterResource(AlterResourceRequest.newBuilder()
                .setName("orders")
                .setWeight(300)
                .build());
        MetadataImage image = voter.rig.log.image();
        Resource orders = image.resource("orders").orElseThrow();
        int leader = image.partitionAt(orders.slotOf(0)).leader();
        PartitionRefs first = PartitionRefs.newBuilder()
                .setResourceId(orders.id())
                .addPartitions(0)
                .build();
        voter.on(() -> voter.rig.ask(new ReportLoads(
                leader,
                image.broker(leader).orElseThrow().epoch(),
                List.of(LoadReport.newBuilder()
                        .setPartitions(first)
                        .setLoad(800)
                        .build()))));

        assertThat(read(all().setResource("orders")).stream().flatMap(c -> c.getEffectsList().stream()))
                .endsWith("now has weight 300 instead of 100", "1 partition changed load");
        assertThat(read(all().setResource("orders").setPartition(0)))
                .last()
                .satisfies(change -> assertThat(change.getEffectsList()).containsExactly("load 100 -> 800"));
    }

    @Test
    void aPartitionsHistorySaysWhatChanged() {
        int led = voter.rig.log.image().resource("orders").orElseThrow().slots().first();
        int leader = voter.rig.log.image().partitionAt(led).leader();
        fence(leader, true);
        List<HistoryChange> changes = read(all().setResource("orders").setPartition(0));

        assertThat(changes.get(0).getEffectsList()).contains("created", "leader " + leader);
        assertThat(String.join(", ", changes.get(1).getEffectsList()))
                .contains("leader " + leader + " -> ")
                .contains("ready ");
    }

    @Test
    void aResourceThatWasCreatedAgainShowsBothItsLives() {
        create("ledger", 4, OwnershipMode.TOKEN_FENCED);
        admin.deleteResource(
                DeleteResourceRequest.newBuilder().setName("ledger").build());
        create("ledger", 6);

        List<HistoryChange> whole = read(all().setResource("ledger"));
        assertThat(whole.stream().flatMap(c -> c.getEffectsList().stream()))
                .containsSubsequence(
                        "created with 4 partitions of 2 replicas",
                        "deleted with 4 partitions",
                        "created with 6 partitions of 2 replicas");
        assertThat(read(all().setResource("ledger").setPartition(3)).stream().map(c -> c.getEffects(0)))
                .contains("created", "deleted")
                .endsWith("created");
        assertThat(read(all().setResource("ledger").setPartition(5))).hasSize(1);
    }

    @Test
    void aDeletionThatWaitsIsNoPause() {
        assertThat(catchThrowableOfType(
                        StatusRuntimeException.class,
                        () -> admin.deleteResource(DeleteResourceRequest.newBuilder()
                                .setName("orders")
                                .build())))
                .hasMessageContaining("still being deleted");

        assertThat(read(all().setResource("orders")).getLast().getEffectsList())
                .contains("is being deleted")
                .noneMatch(effect -> effect.contains("paused"));
    }

    @Test
    void theNewestAreKeptWhenThereIsALimit() {
        List<HistoryChange> everything = read(all());
        assertThat(read(all().setLimit(2))).isEqualTo(everything.subList(everything.size() - 2, everything.size()));
        assertThat(read(all().setFromOffset(everything.size() - 1))).hasSize(1);
        assertThat(read(all().setSinceMs(Long.MAX_VALUE))).isEmpty();
    }

    @Test
    void aLongHistoryComesInPieces() {
        for (int i = 0; i < 150; i++) {
            fence(2, true);
            fence(2, false);
            voter.on(() -> voter.rig.join(2));
        }
        List<ReadHistoryReply> pieces = pieces(all());
        assertThat(pieces).hasSizeGreaterThan(1).allSatisfy(piece -> {
            assertThat(piece.getChangesCount()).isBetween(1, RpcLimits.CHANGES_PER_PIECE);
            assertThat(piece.getOffset()).isEqualTo(voter.rig.log.image().nextOffset());
        });
        assertThat(pieces.stream().mapToInt(ReadHistoryReply::getChangesCount).sum())
                .isEqualTo((int) voter.rig.log.image().nextOffset());
    }

    @Test
    void thePastIsReplayedWithOtherSettings() {
        fence(2, true);
        ReplayHistoryReply reply = voter.still(() -> admin.replayHistory(supposing("replacement.delay.ms")));
        assertThat(reply.getWas().getFencings()).isEqualTo(1);
        assertThat(reply.getOffset()).isEqualTo(voter.rig.log.image().nextOffset());

        StatusRuntimeException refused = catchThrowableOfType(
                StatusRuntimeException.class, () -> admin.replayHistory(supposing("balance.interval.ms")));
        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refused.getStatus().getDescription()).contains("a replay supports broker.session.timeout.ms");
    }

    private static ReplayHistoryRequest supposing(String key) {
        return ReplayHistoryRequest.newBuilder()
                .addSettings(SettingChange.newBuilder().setKey(key).setValue("60000"))
                .build();
    }

    @Test
    void aNameThatNobodyKnowsIsNotAnEmptyAnswer() {
        assertThat(refused(all().setBroker(9)).getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(refused(all().setResource("none")).getStatus().getDescription())
                .contains("There is no resource 'none'")
                .contains("kept from offset 0");
        assertThat(refused(all().setResource("orders").setPartition(4))
                        .getStatus()
                        .getDescription())
                .isEqualTo("There is no partition orders/4; orders has partitions 0 to 3.");
    }

    @Test
    void whatMakesNoSenseIsRefused() {
        assertThat(refused(all().setPartition(1)).getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refused(all().setFromOffset(-1)).getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refused(all().setLimit(10_001)).getStatus().getDescription()).contains("10000");
    }

    @Test
    void aDescribedPartitionCarriesItsLastChanges() {
        int leader = describe(1, 5).getLeader().getId();
        assertThat(describe(1, 5).getPartition().getLeader()).isEqualTo(leader);
        assertThat(describe(1, 5).getPartition().getReplicasList()).containsExactlyInAnyOrder(1, 2);
        fence(leader, true);

        List<HistoryChange> every = read(all().setResource("orders").setPartition(1));
        assertThat(every).hasSizeGreaterThan(1);
        assertThat(describe(1, 1).getChangesList()).isEqualTo(every.subList(every.size() - 1, every.size()));
        assertThat(describe(1, 5).getChangesList()).isEqualTo(every);
        assertThat(describe(1, 0).getChangesList()).isEmpty();
    }

    private DescribePartitionReply describe(int partition, int changes) {
        return voter.still(() -> admin.describePartition(DescribePartitionRequest.newBuilder()
                .setResource("orders")
                .setPartition(partition)
                .setChanges(changes)
                .build()));
    }

    @Test
    void aWithdrawalIsInTheHistoryOfItsBroker() {
        long epoch = voter.rig.log.image().broker(2).orElseThrow().epoch();
        var change = new WithdrawLeases.Change(2, epoch, WithdrawLeases.Reason.SILENT);
        voter.on(() -> voter.rig.controller.submit(new WithdrawLeases(List.of(change))))
                .toCompletableFuture()
                .join();

        assertThat(read(all().setBroker(2).addKinds(CauseKind.LEASE_WITHDRAWAL)))
                .flatExtracting(HistoryChange::getEffectsList)
                .startsWith("lease renewal stopped");
        assertThat(read(all().setBroker(1).addKinds(CauseKind.LEASE_WITHDRAWAL)))
                .isEmpty();
    }
}
