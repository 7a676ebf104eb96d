package io.muster.client.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.Voter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RestartPlanTest {
    private final ListBrokersReply.Builder cluster = ListBrokersReply.newBuilder();
    private final DescribeQuorumReply.Builder quorum =
            DescribeQuorumReply.newBuilder().setLeaderId(-1);

    private BrokerInfo.Builder broker(int id, String rack) {
        return cluster.addBrokersBuilder()
                .setId(id)
                .setRack(rack)
                .setLeaders(10)
                .setObserved(BrokerStatus.newBuilder().setUp(true))
                .setState(BrokerState.UNFENCED);
    }

    private void voter(int id, String rack) {
        broker(id, rack).setVoter(true);
        quorum.addCurrentVoters(Voter.newBuilder().setNodeId(id));
    }

    private RestartPlan plan(RestartScope scope) {
        return RestartPlan.of(cluster.build(), quorum.build(), scope);
    }

    private static List<List<Integer>> ids(RestartPlan plan) {
        return plan.batches().stream()
                .map(batch -> batch.stream().map(BrokerInfo::getId).toList())
                .toList();
    }

    private static RestartScope atOnce(int count) {
        return new RestartScope(Set.of(), Set.of(), count);
    }

    @Test
    void brokersFollowEachOtherAndTheControllerComesLast() {
        voter(1, "");
        voter(2, "");
        voter(3, "");
        broker(4, "");
        quorum.setLeaderId(1);

        RestartPlan plan = plan(RestartScope.ALL);

        assertThat(ids(plan)).containsExactly(List.of(2), List.of(3), List.of(4), List.of(1));
        assertThat(plan.problems()).isEmpty();
        assertThat(plan.leaderships()).isEqualTo(40);
    }

    @Test
    void racksFollowEachOtherAndThatOfTheControllerComesLast() {
        voter(1, "a");
        voter(2, "b");
        voter(3, "c");
        broker(4, "a");
        broker(5, "b");
        quorum.setLeaderId(1);

        assertThat(ids(plan(atOnce(9)))).containsExactly(List.of(2, 5), List.of(3), List.of(4, 1));
    }

    @Test
    void votersAreNeverStoppedTogether() {
        voter(1, "a");
        voter(2, "a");
        voter(3, "a");
        for (int id = 4; id <= 9; id++) {
            broker(id, "a");
        }
        quorum.setLeaderId(2);

        assertThat(ids(plan(atOnce(3)))).containsExactly(List.of(1, 4, 5), List.of(3, 6, 7), List.of(8, 9, 2));
    }

    @Test
    void brokersThatAreNoVotersFillBatches() {
        for (int id = 1; id <= 5; id++) {
            broker(id, "a");
        }
        quorum.setLeaderId(100); // a controller that is no broker

        assertThat(ids(plan(atOnce(2)))).containsExactly(List.of(1, 2), List.of(3, 4), List.of(5));
    }

    @Test
    void brokersWithoutARackRestartAloneBecauseTheyMayShareAPartition() {
        for (int id = 1; id <= 3; id++) {
            broker(id, "");
        }

        assertThat(ids(plan(atOnce(3)))).containsExactly(List.of(1), List.of(2), List.of(3));
    }

    @Test
    void onlyNamedBrokersAreRestartedAndSkippedOnesAreNot() {
        for (int id = 1; id <= 5; id++) {
            broker(id, "a");
        }

        assertThat(ids(plan(new RestartScope(Set.of(1, 2, 4), Set.of(2, 5), 1))))
                .containsExactly(List.of(1), List.of(4));
        assertThat(ids(plan(new RestartScope(Set.of(1), Set.of(1), 1)))).isEmpty();
    }

    @Test
    void unknownBrokersAreRefusedAlsoIfTheyAreToBeSkipped() {
        broker(1, "a");

        for (RestartScope scope :
                List.of(new RestartScope(Set.of(1, 7), Set.of(), 1), new RestartScope(Set.of(), Set.of(7), 1))) {
            assertThatThrownBy(() -> plan(scope))
                    .hasMessageContaining("no broker 7")
                    .isInstanceOfSatisfying(
                            MusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND));
        }
    }

    @Test
    void atLeastOneBrokerRestartsAtOnce() {
        assertThatThrownBy(() -> atOnce(0))
                .hasMessageContaining("at least 1")
                .isInstanceOfSatisfying(
                        MusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    }

    @Test
    void theOnlyBrokerIsAProblem() {
        voter(1, "");

        assertThat(plan(RestartScope.ALL).problems())
                .singleElement()
                .asString()
                .contains("Broker 1 is the only broker", "manually");
    }

    @Test
    void aQuorumThatCannotMissAVoterIsAProblemForVotersOnly() {
        voter(1, "");
        voter(2, "");
        broker(3, "");

        assertThat(plan(RestartScope.ALL).problems()).singleElement().asString().contains("2 voters");
        assertThat(plan(new RestartScope(Set.of(3), Set.of(), 1)).problems()).isEmpty();
    }

    @Test
    void aBrokerThatIsAwayIsAProblemUnlessItIsSkipped() {
        broker(1, "");
        broker(2, "").setState(BrokerState.FENCED).clearObserved().setReason("its session ended");

        assertThat(plan(RestartScope.ALL).problems())
                .singleElement()
                .asString()
                .contains("Broker 2 is FENCED (its session ended)");
        assertThat(plan(new RestartScope(Set.of(), Set.of(2), 1)).problems()).isEmpty();
    }
}
