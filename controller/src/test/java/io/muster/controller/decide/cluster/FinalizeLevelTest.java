package io.muster.controller.decide.cluster;

import static io.muster.controller.decide.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.error.ErrorCode;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.FinalizeFeaturesRequest;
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
                to(2, voter(1, 2), voter(2, 1), voter(3, 2)),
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
}
