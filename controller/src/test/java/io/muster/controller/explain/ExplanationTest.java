package io.muster.controller.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ExplainPartitionReply;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExplanationTest {
    private final Decider decider = new Decider();

    /** Brokers 1 and 2 are in rack a, 3 in b, 4 in c. */
    @BeforeEach
    void start() {
        decider.run(new Bootstrap("cluster-a"));
        String[] racks = {"a", "a", "b", "c"};
        for (int id = 1; id <= racks.length; id++) {
            decider.join(Decider.record(id, racks[id - 1], 100, "incarnation-" + id));
        }
        decider.create("orders", 12, 2);
        decider.settle();
    }

    private PartitionExplanation of(int partition) {
        return new PartitionExplanation(decider.image(), decider.partition("orders", partition), decider.context());
    }

    /** A partition with a replica on broker 1 that leads it. */
    private int ledByFirst() {
        for (int p = 0; p < 12; p++) {
            if (decider.partition("orders", p).leader() == 1) {
                return p;
            }
        }
        throw new AssertionError("broker 1 leads nothing");
    }

    @Test
    void aSettledPartitionIsExplainedByShares() {
        int p = ledByFirst();
        ExplainPartitionReply reply = of(p).reply().build();
        assertThat(reply.getLeaderReason()).isEqualTo("Broker 1 leads it, and is now its first replica.");
        assertThat(reply.getMovement()).isEqualTo("It does not move: all brokers have their fair share of orders.");
        assertThat(of(p).answer(1).getReason()).isEqualTo("It has 6 replicas of orders, and its fair share is 6.");
    }

    @Test
    void sharesCountPartitionsThatCameLater() {
        decider.run(new AlterResource(AlterResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(24)
                .setAcceptRemap(true)
                .build()));
        decider.settle();
        assertThat(of(0).answer(3).getReason()).contains("It has 12 replicas of orders, and its fair share is 12");
    }

    @Test
    void theRuleThatForbidsABrokerIsNamed() {
        int p = ledByFirst();
        decider.run(new SetCordon(
                SetBrokerCordonRequest.newBuilder().setId(2).setCordoned(true).build()));
        assertThat(of(p).answer(2).getReason()).isEqualTo("Broker 2 is cordoned.");
        assertThat(BrokerExplanation.reasons(decider.image(), decider.broker(2), decider.context()))
                .first()
                .isEqualTo("It is cordoned: it gets no new partitions until 'muster brokers uncordon 2'.");
    }

    @Test
    void aPreferredLeaderThatIsAwayIsNamed() {
        int p = ledByFirst();
        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        assertThat(of(p).reply().getLeaderReason()).contains("broker 1 is the preferred leader: broker 1 is FENCED.");
        List<String> reasons = BrokerExplanation.reasons(decider.image(), decider.broker(1), decider.context());
        assertThat(reasons).first().isEqualTo("It is FENCED, so it leads nothing: no heartbeat for 3000 ms.");
    }

    @Test
    void anOperationIsNamedWithWhatItWaitsFor() {
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(2)
                .build()));
        assertThat(BrokerExplanation.reasons(decider.image(), decider.broker(2), decider.context()))
                .first()
                .asString()
                .matches("It is part of operation \\d+ \\(DRAIN, 0 of 9 moved\\)\\. Waiting for orders/\\d+: .*");
    }
}
