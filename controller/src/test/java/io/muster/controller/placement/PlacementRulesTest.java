package io.muster.controller.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.PieceLimits;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.PartitionState;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** One set of rules, and every way on which a broker comes to work asks it. */
class PlacementRulesTest {
    private static final int OUT = 3;

    private int asked;

    /** Says no to broker 3, whatever is asked, and counts how often it is asked. */
    private final PlacementRules planted = PlacementRules.STANDARD.with(new PlacementRule() {
        @Override
        public Answer answer(Question question, BrokerStanding standing) {
            asked++;
            return standing.broker().id() == OUT && question != Question.GIVE ? Answer.NO : Answer.YES;
        }

        @Override
        public String sentence(Question question, BrokerStanding standing) {
            return "is out of the question";
        }
    });

    private final Decider decider = Decider.cluster(4);

    @Test
    void theCreationOfAResourceObeys() {
        decider.rules(planted);
        decider.create("orders", 60, 2);
        assertThat(decider.replicas(OUT)).isZero();
        assertThat(decider.replicas(1)).isEqualTo(40);
    }

    @Test
    void replicaMovesObey() {
        decider.create("orders", 60, 2);
        decider.rules(planted);
        int before = decider.replicas(OUT);
        decider.fence(1, CauseKind.PROOF_OF_DEATH);
        decider.advance(Decider.DELAY_MS);
        assertThat(decider.balance()).isPositive();
        assertThat(decider.lastBatch().getCause().getKind()).isEqualTo(CauseKind.REPLACEMENT);
        assertThat(decider.replicas(OUT)).isLessThanOrEqualTo(before);
        decider.settle();
        assertThat(decider.replicas(OUT)).isZero();
    }

    @Test
    void promotionObeys() {
        decider.create("orders", 60, 2);
        int before = decider.leaders(OUT);
        assertThat(decider.partitions()).as("it would be the next").anyMatch(s -> s.leader() == 1 && s.isReady(OUT));
        decider.rules(planted);
        decider.fence(1, CauseKind.PROOF_OF_DEATH);
        assertThat(decider.leaders(OUT)).isEqualTo(before);
        assertThat(decider.image().sets().leaderlessCount()).isZero();
    }

    @Test
    void theMovesOfExclusivePartitionsObey() {
        decider.create("jobs", 40, 1);
        int before = decider.leaders(OUT);
        decider.rules(planted);
        for (int round = 0; round < 10; round++) {
            decider.run(new StopBroker(1, decider.epoch(1)));
            decider.agentsWork();
        }
        assertThat(decider.leaders(1)).isZero();
        assertThat(decider.leaders(OUT)).isEqualTo(before);
        decider.fence(2, CauseKind.PROOF_OF_DEATH);
        assertThat(decider.leaders(OUT)).isEqualTo(before);
    }

    @Test
    void sharesObey() {
        decider.create("orders", 60, 2);
        assertThat(decider.replicas(OUT)).isEqualTo(30);
        decider.rules(planted);
        decider.settle();
        assertThat(decider.replicas(OUT))
                .as("who has no share gives away what it holds")
                .isZero();
        assertThat(decider.partitions()).allMatch(s -> s.replicaCount() == 2 && s.leader() != PartitionState.NONE);
    }

    @Test
    void aBrokerIsLookedAtOnceInADecisionHoweverManyPartitionsThereAre() {
        decider.rules(planted);
        decider.pieceBytes(PieceLimits.MOST_BYTES);
        decider.create("orders", 100_000, 2);
        assertThat(asked).isLessThanOrEqualTo(2 * 4);
        asked = 0;
        decider.fence(1, CauseKind.PROOF_OF_DEATH);
        assertThat(asked).isLessThanOrEqualTo(2 * 4);
    }

    @Test
    void eachRuleSaysWhyInASentence() {
        BrokerIndex brokers = DecisionContext.at(0).withRules(planted).brokers(decider.image());
        assertThat(brokers.objection(Question.RECEIVE, 0, Map.of())).isEmpty();
        assertThat(brokers.objection(Question.RECEIVE, 0, Map.of("disk", "ssd")))
                .isEqualTo("broker 1 does not carry the tags {disk=ssd}");
        assertThat(brokers.objection(Question.LEAD, 0, Map.of("disk", "ssd"))).isEmpty();
        assertThat(brokers.objection(Question.LEAD, 2, Map.of())).isEqualTo("broker 3 is out of the question");
        decider.fence(2, CauseKind.PROOF_OF_DEATH);
        BrokerIndex later = DecisionContext.at(0).withRules(planted).brokers(decider.image());
        assertThat(later.mayLead(1, Map.of())).isFalse();
        assertThat(later.objection(Question.LEAD, 1, Map.of()))
                .isEqualTo("broker 2 is FENCED (no heartbeat for 3000 ms)");
        later.setLive(2, true);
        assertThat(later.mayLead(1, Map.of())).as("this decision unfences it").isTrue();
    }

    @Test
    void theOtherReplicasOfAPartitionHaveRulesToo() {
        Decider oneRack = Decider.cluster(0);
        for (int id = 1; id <= 3; id++) {
            oneRack.join(Decider.record(id, "r0", 100, "i" + id));
        }
        BrokerIndex brokers = DecisionContext.at(0).brokers(oneRack.image());
        Candidate seated = new Candidate(brokers, new int[] {0}, 0, 1, -1, 0, 1, new int[0]);
        assertThat(ReplicaRule.ONE_REPLICA.answer(seated)).isEqualTo(Answer.NO);
        assertThat(ReplicaRule.ONE_REPLICA.sentence(seated)).isEqualTo("broker 1 has a replica of it already");
        Candidate near = new Candidate(brokers, new int[] {0}, 0, 1, -1, 1, 1, new int[0]);
        assertThat(ReplicaRule.RACK.answer(near)).isEqualTo(Answer.NO);
        assertThat(ReplicaRule.RACK.sentence(near))
                .isEqualTo("rack r0 of broker 2 would hold 2 of its replicas, the limit is 1");
        assertThat(ReplicaRule.allAllow(near)).isFalse();
    }
}
