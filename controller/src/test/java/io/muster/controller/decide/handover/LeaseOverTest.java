package io.muster.controller.decide.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.PartitionState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The end of a lease is a fact about clocks; what may have happened between it and the decision is seen in the image. */
class LeaseOverTest {
    private final Decider decider = Decider.cluster(3).withLeaseTerms();

    @BeforeEach
    void create() {
        decider.create("orders", 9, 2);
    }

    private long releasing() {
        return decider.partitions().stream()
                .filter(PartitionState::isHandingOver)
                .count();
    }

    @Test
    void theLeaseOfAFencedBrokerIsNotRenewed() {
        decider.fence(1, CauseKind.OPERATOR);
        assertThat(releasing()).isEqualTo(3);
        assertThat(decider.run(new LeaseOver(decider.expiredLease(1), "it ran out")))
                .isTrue();
        assertThat(releasing()).isZero();
    }

    @Test
    void whoIsUnfencedBetweenTheProofAndTheDecisionMayHaveANewLease() {
        decider.fence(1, CauseKind.GRAY_FAILURE);
        ExpiredLease proof = decider.expiredLease(1);
        decider.run(new UnfenceBroker(1, decider.epoch(1), "it is healthy again"));
        assertThat(decider.run(new LeaseOver(proof, "it ran out"))).isFalse();
        assertThat(releasing()).isEqualTo(3);
    }

    @Test
    void aLiveBrokerLosesItsWorkOnlyAfterAWithdrawal() {
        decider.run(new StopBroker(1, decider.epoch(1)));
        assertThat(releasing()).isEqualTo(3);
        assertThat(decider.run(new LeaseOver(decider.expiredLease(1), "it ran out")))
                .isFalse();
        assertThat(decider.run(new LeaseOver(decider.withdrawLease(1), "it ran out")))
                .isTrue();
        assertThat(releasing()).isZero();
    }

    @Test
    void theLeaseOfAnEarlierProcessSaysNothingOfALaterOne() {
        ExpiredLease earlier = decider.withdrawLease(1);
        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        decider.join(Decider.record(1, "", 100, "another"));
        decider.settle();
        decider.run(new StopBroker(1, decider.epoch(1)));
        assertThat(releasing()).isEqualTo(3);
        assertThat(decider.run(new LeaseOver(earlier, "it ran out"))).isFalse();
        assertThat(releasing()).isEqualTo(3);
    }
}
