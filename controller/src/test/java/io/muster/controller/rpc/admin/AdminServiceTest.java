package io.muster.controller.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.ErrorStatus;
import io.muster.config.ClusterKeys;
import io.muster.controller.Rig;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.rpc.LocalVoter;
import io.muster.controller.rpc.RpcLimits;
import io.muster.error.ErrorCode;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.DescribeBalanceRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.DescribeResourceRequest;
import io.muster.rpc.v1.EnsureResourcesReply;
import io.muster.rpc.v1.EnsureResourcesRequest;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListCheckpointsRequest;
import io.muster.rpc.v1.ListPartitionsReply;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.ListSettingsRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.rpc.v1.SettingInfo;
import io.muster.rpc.v1.SettingSource;
import io.muster.rpc.v1.StartOperationRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AdminServiceTest {
    private LocalVoter voter;
    private AdminServiceGrpc.AdminServiceBlockingStub admin;

    @BeforeEach
    void start() throws IOException {
        voter = new LocalVoter(1_000_000);
        admin = AdminServiceGrpc.newBlockingStub(voter.channel);
    }

    @AfterEach
    void stop() {
        voter.close();
    }

    private void lead() {
        voter.on(() -> voter.rig.lead());
        voter.on(() -> voter.rig.join(1));
        voter.on(() -> voter.rig.join(2));
    }

    @Test
    void whoDoesNotLeadRefuses() {
        StatusRuntimeException refused = catchThrowableOfType(
                StatusRuntimeException.class, () -> admin.listBrokers(ListBrokersRequest.getDefaultInstance()));

        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(ErrorStatus.codeOf(refused)).isEqualTo(ErrorCode.NOT_CONTROLLER);
    }

    @Test
    void settingsAreListedWithWhereTheyComeFrom() {
        lead();
        admin.setSettings(SetSettingsRequest.newBuilder()
                .addChanges(
                        SettingChange.newBuilder().setKey("moves.in.flight.max").setValue("50"))
                .setReason("night")
                .setOptions(ChangeOptions.newBuilder().setActor("ops"))
                .build());

        List<SettingInfo> all =
                admin.listSettings(ListSettingsRequest.getDefaultInstance()).getSettingsList();
        assertThat(all).hasSize(ClusterKeys.all().size());
        SettingInfo other = all.get(0);
        assertThat(other.getSource()).isEqualTo(SettingSource.SETTING_DEFAULT);
        assertThat(other.getValue()).isEqualTo(other.getDefaultValue()).isNotEmpty();
        SettingInfo set = admin.listSettings(ListSettingsRequest.newBuilder()
                        .setKey("moves.in.flight.max")
                        .build())
                .getSettings(0);
        assertThat(set.getSource()).isEqualTo(SettingSource.SETTING_CLUSTER);
        assertThat(set.getValue()).isEqualTo("50");
        assertThat(set.getOwnValue()).isEqualTo("100");
        assertThat(set.getActor()).isEqualTo("ops");
        assertThat(set.getReason()).isEqualTo("night");
        assertThat(set.getRange()).isEqualTo("1 to 1000000");
        assertThat(admin.describeBalance(DescribeBalanceRequest.getDefaultInstance())
                        .getMovesAtOnce())
                .isEqualTo(50);

        StatusRuntimeException unknown = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> admin.listSettings(
                        ListSettingsRequest.newBuilder().setKey("parking.owner").build()));
        assertThat(unknown).hasMessageContaining("did you mean parking.owners?");
    }

    @Test
    void whatTheClusterHasForgottenMayStop() {
        lead();
        admin.startOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DECOMMISSION)
                .addBrokers(2)
                .build());
        voter.on(() -> voter.rig.ask(new AdvanceOperations()));
        assertThat(admin.listBrokers(ListBrokersRequest.getDefaultInstance()).getBrokersList())
                .hasSize(1);

        assertThat(admin.canStop(CanStopRequest.newBuilder().addBrokers(2).build())
                        .getCanStop())
                .isTrue();
        assertThat(catchThrowableOfType(
                        StatusRuntimeException.class,
                        () -> admin.canStop(
                                CanStopRequest.newBuilder().addBrokers(9).build())))
                .hasMessageContaining("There is no broker 9");
    }

    @Test
    void createListAndDescribe() {
        lead();
        int partitions = 2 * RpcLimits.PARTITIONS_PER_PIECE + 1;
        CreateResourceReply created =
                admin.createResource(request("orders", partitions).build());
        assertThat(created.getOffset()).isPositive();

        ListBrokersReply brokers = admin.listBrokers(ListBrokersRequest.getDefaultInstance());
        assertThat(brokers.getBrokersList()).hasSize(2).allSatisfy(b -> {
            assertThat(b.getReplicas()).isPositive();
            assertThat(b.getLastContactMs()).isEqualTo(-1);
        });
        assertThat(brokers.getBrokers(0).getVoter()).isTrue();
        assertThat(brokers.getBrokers(1).getVoter()).isFalse();

        List<ListPartitionsReply> pieces = new ArrayList<>();
        admin.listPartitions(ListPartitionsRequest.getDefaultInstance()).forEachRemaining(pieces::add);
        assertThat(pieces).hasSize(3);
        assertThat(pieces.stream()
                        .mapToInt(ListPartitionsReply::getPartitionsCount)
                        .sum())
                .isEqualTo(partitions);
        assertThat(pieces.stream().map(ListPartitionsReply::getOffset).distinct())
                .hasSize(1);

        DescribeQuorumReply quorum = admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance());
        assertThat(quorum.getLeaderId()).isEqualTo(1);
        assertThat(quorum.getMetadataOffset()).isEqualTo(voter.rig.log.image().nextOffset());
    }

    @Test
    void aDryRunWritesNothingAndARetryIsAnsweredFromTheLog() {
        lead();
        long before = voter.rig.log.image().nextOffset();
        CreateResourceReply dry = admin.createResource(request("orders", 4)
                .setOptions(ChangeOptions.newBuilder().setDryRun(true))
                .build());
        assertThat(dry.getOffset()).isEqualTo(-1);
        assertThat(voter.rig.log.image().nextOffset()).isEqualTo(before);

        CreateResourceRequest keyed = request("orders", 4)
                .setOptions(ChangeOptions.newBuilder().setRequestId("k1"))
                .build();
        CreateResourceReply first = admin.createResource(keyed);
        assertThat(admin.createResource(keyed)).isEqualTo(first);
        StatusRuntimeException refused = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> admin.createResource(request("orders", 4).build()));
        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.ALREADY_EXISTS);
    }

    @Test
    void aStrictReadWaitsForProofThatTheControllerStillLeads() {
        lead();
        ListBrokersRequest strict =
                ListBrokersRequest.newBuilder().setStrict(true).build();
        long barriers = voter.on(() -> voter.rig.controller.liveness().barriers());
        voter.on(() -> voter.rig.nowNs += 1_000_000);

        assertThat(admin.listBrokers(strict).getBrokersList()).hasSize(2);
        List<ListPartitionsReply> pieces = new ArrayList<>();
        admin.listPartitions(ListPartitionsRequest.newBuilder().setStrict(true).build())
                .forEachRemaining(pieces::add);
        assertThat(pieces).hasSize(1);
        assertThat(voter.rig.controller.liveness().barriers()).isGreaterThan(barriers);
    }

    @Test
    void aDeposedControllerAnswersNoStrictRead() {
        lead();
        // it believes that it leads, and what it appends no longer commits
        voter.on(() -> {
            voter.rig.quorum.hold(1);
            return true;
        });
        voter.on(() -> voter.rig.nowNs += 1_000_000);
        assertThat(admin.listBrokers(ListBrokersRequest.getDefaultInstance()).getBrokersList())
                .hasSize(2);

        StatusRuntimeException refused = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> admin.withDeadlineAfter(300, TimeUnit.MILLISECONDS)
                        .listBrokers(
                                ListBrokersRequest.newBuilder().setStrict(true).build()));

        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void aDeposedControllerDoesNotTellAStrictReadOfCheckpointsThatTheResourceIsAbsent() {
        lead();
        voter.on(() -> {
            voter.rig.quorum.hold(1);
            return true;
        });
        voter.on(() -> voter.rig.nowNs += 1_000_000);
        ListCheckpointsRequest strict = ListCheckpointsRequest.newBuilder()
                .setResource("none")
                .setStrict(true)
                .build();

        StatusRuntimeException silent = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> admin.withDeadlineAfter(300, TimeUnit.MILLISECONDS).listCheckpoints(strict));

        assertThat(silent.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    /** Its successor may have done what it refuses: a deletion that is asked for again finds nothing to delete. */
    @Test
    void aDeposedControllerRefusesNothingFromItsOldImage() {
        lead();
        DeleteResourceRequest unknown =
                DeleteResourceRequest.newBuilder().setName("none").build();
        StatusRuntimeException refused =
                catchThrowableOfType(StatusRuntimeException.class, () -> admin.deleteResource(unknown));
        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);

        voter.on(() -> {
            voter.rig.quorum.hold(1);
            return true;
        });
        voter.on(() -> voter.rig.nowNs += 1_000_000);
        StatusRuntimeException silent = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> admin.withDeadlineAfter(300, TimeUnit.MILLISECONDS).deleteResource(unknown));

        assertThat(silent.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void whatDoesNotExistIsNotFound() {
        lead();
        StatusRuntimeException refused = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> admin.describeResource(
                        DescribeResourceRequest.newBuilder().setName("none").build()));
        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(refused.getStatus().getDescription()).contains("'none'");
    }

    private static CreateResourceRequest.Builder request(String name, int partitions) {
        return CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(2);
    }

    @Test
    void manyResourcesAreEnsuredInOneCallEachWithItsOwnOutcome() {
        lead();
        admin.createResource(resource("old", 5, 1));

        List<EnsureResourcesReply.Outcome> outcomes = admin.ensureResources(EnsureResourcesRequest.newBuilder()
                        .addAllResources(List.of(
                                resource("new", 2, 1),
                                resource("old", 1, 1),
                                resource("wide", 1, 3),
                                resource("empty", 0, 1),
                                resource("new", 3, 1)))
                        .build())
                .getOutcomesList();

        assertThat(outcomes)
                .extracting(
                        outcome -> outcome.getResource().getPartitions(),
                        EnsureResourcesReply.Outcome::getErrorCode,
                        EnsureResourcesReply.Outcome::getBrokerShortage)
                .containsExactly(
                        tuple(2, "", false),
                        tuple(5, "", false),
                        tuple(0, "FAILED_PRECONDITION", true),
                        tuple(0, "INVALID_ARGUMENT", false),
                        tuple(2, "", false));
    }

    @Test
    void ensuringWaitsForTheLastOfTheBrokersThatStartTogether() {
        lead();
        admin.createResource(resource("old", 1, 1));
        registerFenced(3);
        assertThat(ensure("orders").getBrokerShortage()).isTrue();
        assertThat(ensure("old").hasResource()).isTrue();

        voter.on(() ->
                voter.rig.ask(new UnfenceBroker(3, voter.rig.brokerState(3).epoch(), "test")));
        assertThat(ensure("orders").hasResource()).isTrue();
        assertThat(voter.rig.log.image().work(3).leaders()).isPositive();
    }

    @Test
    void ensuringWaitsAtMostASecondForAFencedBroker() {
        lead();
        registerFenced(3);
        pass(900);
        assertThat(ensure("orders").getErrorMessage()).contains("Broker 3 is still joining");

        pass(100);
        registerFenced(4);
        assertThat(ensure("orders").hasResource()).isTrue();
    }

    private void pass(long ms) {
        voter.on(() -> {
            voter.rig.pass(ms);
            return true;
        });
    }

    private void registerFenced(int id) {
        voter.on(() -> voter.rig.ask(new RegisterBroker(Rig.broker(id, "i" + id), false)));
    }

    private EnsureResourcesReply.Outcome ensure(String name) {
        return admin.ensureResources(EnsureResourcesRequest.newBuilder()
                        .addResources(resource(name, 6, 1))
                        .build())
                .getOutcomes(0);
    }

    @Test
    void ensuringRefusesTooManyResourcesAndADryRun() {
        lead();
        EnsureResourcesRequest.Builder request = EnsureResourcesRequest.newBuilder()
                .addResources(resource("orders", 1, 1))
                .setOptions(ChangeOptions.newBuilder().setDryRun(true));
        assertThatThrownBy(() -> admin.ensureResources(request.build())).hasMessageContaining("no option but");

        request.clearOptions().addAllResources(Collections.nCopies(250, resource("orders", 1, 1)));
        assertThatThrownBy(() -> admin.ensureResources(request.build())).hasMessageContaining("the limit is 250");
        assertThat(voter.rig.log.image().resourceCount()).isZero();
    }

    private static CreateResourceRequest resource(String name, int partitions, int replicas) {
        return CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .build();
    }
}
