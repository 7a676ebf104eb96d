package io.muster.controller.decide.cluster;

import static io.muster.controller.decide.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.membership.AssignNodeId;
import io.muster.controller.decide.membership.ForgetBrokers;
import io.muster.controller.decide.membership.RecordDataId;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.error.ErrorCode;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.Record;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.AssignNodeIdRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.FinalizeFeaturesRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetRevocationRequest;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A cluster that the version before has created; its nodes have been upgraded since, or not. */
class FinalizeLevelTest {
    private static final Set<Integer> VOTERS = Set.of(1, 2, 3);
    private final Decider decider = new Decider();

    FinalizeLevelTest() {
        decider.run(new OldBootstrap());
        for (int id = 1; id <= 4; id++) {
            decider.join(Decider.record(id));
        }
    }

    /** As versions of format level 1 wrote it. */
    private record OldBootstrap() implements Command<Boolean> {
        @Override
        public String name() {
            return "bootstrap";
        }

        @Override
        public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
            return new Decision<>(
                    Decision.cause(CauseKind.BOOTSTRAP, Decision.CONTROLLER, "created"),
                    List.of(Record.newBuilder()
                            .setCluster(ClusterRecord.newBuilder().setClusterId("cluster-a"))
                            .build()),
                    offset -> true);
        }
    }

    private static DescribeNodeReply voter(int id, int max) {
        return DescribeNodeReply.newBuilder()
                .setClusterId("cluster-a")
                .setNodeId(id)
                .setMinFormatLevel(Math.min(max, 1))
                .setMaxFormatLevel(max)
                .build();
    }

    private static FinalizeLevel to(int level, DescribeNodeReply... answers) {
        return new FinalizeLevel(
                FinalizeFeaturesRequest.newBuilder().setFormatLevel(level).build(),
                new ClusterSoftware(VOTERS, List.of(answers)));
    }

    @Test
    void theLevelRisesOnceEveryNodeCanReadIt() {
        assertThat(decider.image().formatLevel()).isEqualTo(1);
        assertThat(decider.run(to(2, voter(1, 2), voter(2, 2), voter(3, 2))).getMessage())
                .startsWith("The format level is 2 (was 1): ");
        assertThat(decider.image().formatLevel()).isEqualTo(2);
        assertThat(decider.run(to(2)).getMessage()).contains("already at format level 2");
        assertRefused(decider, to(1), ErrorCode.FAILED_PRECONDITION, "cannot be downgraded to 1");
        int newest = LogCodec.NEWEST_LEVEL;
        assertThat(decider.run(to(0, voter(1, newest), voter(2, newest), voter(3, newest)))
                        .getMessage())
                .startsWith("The format level is " + newest + " (was 2): ");
    }

    @Test
    void anOldVoterStandsInTheWay() {
        assertRefused(
                decider,
                to(2, voter(1, 2), voter(2, 0), voter(3, 2)),
                ErrorCode.FAILED_PRECONDITION,
                "Node 2 can read format level 1 at most. Upgrade it.");
    }

    @Test
    void anOldBrokerStandsInTheWayEvenWhileItIsAway() {
        decider.fence(4, CauseKind.SESSION_TIMEOUT);
        decider.run(new io.muster.controller.decide.membership.RegisterBroker(
                Decider.record(4, "", 100, "old").toBuilder()
                        .setMaxFormatLevel(1)
                        .setStartNumber(9)
                        .build(),
                false));
        assertRefused(
                decider,
                to(2, voter(1, 2), voter(2, 2), voter(3, 2)),
                ErrorCode.FAILED_PRECONDITION,
                "Node 4 can read format level 1 at most",
                "'muster brokers remove 4'");
    }

    @Test
    void aVoterThatIsNoBrokerMustAnswer() {
        FinalizeLevel asked = new FinalizeLevel(
                FinalizeFeaturesRequest.getDefaultInstance(), new ClusterSoftware(Set.of(1, 9), List.of(voter(1, 2))));
        assertRefused(decider, asked, ErrorCode.FAILED_PRECONDITION, "Voter 9 is not responding");
    }

    @Test
    void aLevelThatNobodyKnowsIsRefused() {
        int unknown = LogCodec.NEWEST_LEVEL + 1;
        assertRefused(decider, to(unknown), ErrorCode.INVALID_ARGUMENT, "no format level " + unknown);
        assertRefused(decider, to(-1), ErrorCode.INVALID_ARGUMENT, "no format level -1");
    }

    @Test
    void theNewFieldsOfAFailurePolicyWaitForLevelThree() {
        decider.run(to(2, voter(1, 2), voter(2, 2), voter(3, 2)));
        CreateResourceRequest.Builder create = CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(1)
                .setReplicas(1)
                .setOwnership(OwnershipMode.TOKEN_FENCED);
        FailurePolicy timeout =
                FailurePolicy.newBuilder().setReleaseTimeoutMs(5000).build();
        assertRefused(
                decider,
                new CreateResource(create.clone().setFailures(timeout).build()),
                ErrorCode.FAILED_PRECONDITION,
                "needs format level 3");
        decider.run(new CreateResource(create.build()));
        var alter = AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("orders")
                .setFailures(FailurePolicy.newBuilder().setServeWithoutQuorum(true))
                .build());
        assertRefused(decider, alter, ErrorCode.FAILED_PRECONDITION, "needs format level 3");

        decider.run(to(3, voter(1, 3), voter(2, 3), voter(3, 3)));

        assertThat(decider.run(alter).getMessage()).endsWith("serving without a quorum on instead of off");
    }

    @Test
    void replicatedResourcesAndDataIdsWaitForLevelFour() {
        decider.run(to(3, voter(1, 4), voter(2, 4), voter(3, 4)));
        CreateResource create = new CreateResource(CreateResourceRequest.newBuilder()
                .setName("log")
                .setPartitions(1)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .setFailures(FailurePolicy.newBuilder().setReplicated(true))
                .build());
        decider.join(Decider.record(9, "", 100, "with-data").toBuilder()
                .setDataId("data")
                .build());
        RecordDataId data = new RecordDataId(9, decider.epoch(9), "data");
        assertRefused(decider, create, ErrorCode.FAILED_PRECONDITION, "needs format level 4");
        assertThat(decider.run(data)).isFalse();
        assertThat(decider.broker(9).dataId()).isEmpty();

        decider.run(to(4, voter(1, 4), voter(2, 4), voter(3, 4)));
        decider.run(create);
        decider.run(data);

        assertThat(decider.partition("log", 0).resource().isReplicated()).isTrue();
        assertThat(decider.broker(9).dataId()).isEqualTo("data");
    }

    @Test
    void whatTheLevelBringsMustWaitForIt() {
        SetRevocation revocation = new SetRevocation(
                SetRevocationRequest.newBuilder()
                        .setSubject("operator/eve")
                        .setRevoked(true)
                        .build(),
                Voters.NONE);
        assertRefused(decider, revocation, ErrorCode.FAILED_PRECONDITION, "needs format level 2");
        decider.run(to(2, voter(1, 2), voter(2, 2), voter(3, 2)));
        assertThat(decider.run(revocation).getMessage()).isEqualTo("All certificates of operator/eve are revoked");
    }

    @Test
    void nothingOfLevelFiveIsWrittenBelowIt() {
        var own = SetBrokerCordonRequest.newBuilder()
                .setId(4)
                .setOptions(ChangeOptions.newBuilder().setByBroker(true));
        decider.run(new SetCordon(own.setCordoned(true).build()));
        assertThat(decider.broker(4).isCordonedByItself()).isFalse();
        decider.run(new SetCordon(own.setCordoned(false).build()));
        decider.fence(4, CauseKind.GRACEFUL_STOP);

        assertThat(decider.run(new ForgetBrokers(List.of(4), 0))).isZero();
        assertThat(decider.image().logId()).isZero();
        assertRefused(
                decider,
                new AssignNodeId(
                        AssignNodeIdRequest.newBuilder()
                                .setClusterId("cluster-a")
                                .build(),
                        VOTERS),
                ErrorCode.FAILED_PRECONDITION,
                "needs format level 5");
    }
}
