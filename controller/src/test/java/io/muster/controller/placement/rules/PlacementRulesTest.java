package io.muster.controller.placement.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.config.Settings;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.PieceLimits;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.explain.PartitionExplanation;
import io.muster.controller.forecast.Forecast;
import io.muster.controller.placement.ReplicaPlacement;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.Supposition;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One set of rules, and every way on which a broker comes to work asks it. */
class PlacementRulesTest {
    private static final int OUT = 3;

    private int asked;

    /** Says no to broker 3, whatever is asked, and counts how often it is asked. */
    private final PlacementRules planted = withRule(new PlacementRule() {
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

    private static PlacementRules withRule(PlacementRule rule) {
        return new PlacementRules(Stream.concat(PlacementRules.STANDARD.rules().stream(), Stream.of(rule))
                .toList());
    }

    private static StartOperationRequest.Builder operation(OperationKind kind, int broker) {
        return StartOperationRequest.newBuilder().setKind(kind).addBrokers(broker);
    }

    /** Broker 3 stays empty, and the rule is in force from then on. */
    private void createWithoutIt(int replicas) {
        decider.rules(planted);
        decider.create("orders", 30, replicas);
        decider.settle();
    }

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
        decider.kill(1);
        decider.advance(Decider.DELAY_MS);
        assertThat(decider.balance()).isPositive();
        assertThat(decider.lastBatch().getCause().getKind()).isEqualTo(CauseKind.REPLACEMENT);
        assertThat(decider.replicas(OUT)).isLessThanOrEqualTo(before);
        decider.settle();
        assertThat(decider.replicas(OUT)).isZero();
    }

    @Test
    void aDrainObeys() {
        createWithoutIt(2);
        decider.run(new StartOperation(operation(OperationKind.DRAIN, 1).build()));
        decider.settle();
        assertThat(List.of(decider.replicas(1), decider.replicas(OUT))).containsOnly(0);
        assertThatThrownBy(() -> decider.run(
                        new StartOperation(operation(OperationKind.DRAIN, 2).build())))
                .hasMessageContaining("only 1 other broker could hold");
    }

    @Test
    void aReplacementObeys() {
        createWithoutIt(2);
        StartOperation replace = new StartOperation(
                operation(OperationKind.REPLACE, 1).setReplacement(OUT).build());
        assertThatThrownBy(() -> decider.run(replace)).hasMessageContaining("broker 3 is out of the question");

        decider.rules(PlacementRules.STANDARD);
        decider.run(replace);
        decider.rules(planted);
        decider.run(new AdvanceOperations());
        assertThat(decider.replicas(OUT)).isZero();
        decider.settle();
        assertThat(List.of(decider.replicas(1), decider.replicas(OUT))).containsOnly(0);
    }

    @Test
    void colocationObeys() {
        createWithoutIt(2);
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("index")
                .setPartitions(30)
                .setReplicas(2)
                .setColocateWith("orders")
                .build()));
        decider.rules(PlacementRules.STANDARD);
        decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource("orders")
                .addReplicas(1)
                .addReplicas(OUT)
                .build()));
        decider.rules(planted);
        decider.settle();

        assertThat(decider.partition("orders", 0).replicas()).contains(OUT);
        assertThat(decider.replicas(OUT)).isOne();
        assertThat(explain("index").reply().getMovement()).contains("broker 3 is out of the question");
    }

    @Test
    void forecastsAndTheStopCheckObey() {
        createWithoutIt(1);
        ForecastRequest lost = ForecastRequest.newBuilder()
                .addSuppositions(Supposition.newBuilder().setLostBroker(1))
                .build();

        assertThat(Forecast.of(decider.image(), Voters.NONE, decider.context(), Settings.DEFAULTS, lost, () -> false)
                        .getMovesList())
                .isNotEmpty()
                .noneMatch(move -> move.getTo() == OUT);
        assertThat(new StopCheck(decider.image(), Voters.NONE, List.of(1, 2, 4), decider.context()).reasons())
                .hasSize(30)
                .allMatch(reason -> reason.contains("no other broker may lead it"));
    }

    @Test
    void explanationsNameIt() {
        createWithoutIt(3);
        assertThat(explain("orders").answer(OUT).getReason()).isEqualTo("Broker 3 is out of the question.");

        decider.kill(1);
        decider.advance(Decider.DELAY_MS);
        decider.settle();
        assertThat(explain("orders").reply().getMovement())
                .startsWith("Its replica on broker 1 needs to be replaced: ")
                .contains("broker 3 is out of the question");
    }

    private PartitionExplanation explain(String resource) {
        return new PartitionExplanation(decider.image(), decider.partition(resource, 0), decider.context());
    }

    @Test
    void promotionObeys() {
        decider.create("orders", 60, 2);
        int before = decider.leaders(OUT);
        assertThat(decider.partitions()).as("it would be the next").anyMatch(s -> s.leader() == 1 && s.isReady(OUT));
        decider.rules(planted);
        decider.kill(1);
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
        decider.kill(2);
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
        decider.kill(1);
        assertThat(asked).isLessThanOrEqualTo(2 * 4);
    }

    @Test
    void eachRuleSaysWhyInASentence() {
        Decider other = Decider.cluster(0);
        other.join(Decider.record(1).toBuilder().putTags("disk", "ssd").build());
        other.create("plain", 1, 1);
        other.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("tagged")
                .setPartitions(1)
                .setReplicas(1)
                .putRequiredTags("disk", "ssd")
                .build()));
        Resource plain = other.image().resource("plain").orElseThrow();
        Resource tagged = other.image().resource("tagged").orElseThrow();
        BrokerIndex brokers = DecisionContext.at(0).withRules(planted).brokers(decider.image());
        assertThat(brokers.objection(Question.RECEIVE, 0, plain)).isEmpty();
        assertThat(brokers.objection(Question.RECEIVE, 0, tagged))
                .isEqualTo("broker 1 does not carry the tags {disk=ssd}");
        assertThat(brokers.objection(Question.LEAD, 0, tagged)).isEmpty();
        assertThat(brokers.objection(Question.LEAD, 2, plain)).isEqualTo("broker 3 is out of the question");
        decider.kill(2);
        BrokerIndex later = DecisionContext.at(0).withRules(planted).brokers(decider.image());
        assertThat(later.mayLead(1, plain)).isFalse();
        assertThat(later.objection(Question.LEAD, 1, plain)).isEqualTo("broker 2 is FENCED");
        later.setLive(2, true);
        assertThat(later.mayLead(1, plain)).as("this decision unfences it").isTrue();
    }

    @Test
    void theOtherReplicasOfAPartitionHaveRulesToo() {
        Decider racks = Decider.cluster(0);
        for (int id = 1; id <= 3; id++) {
            racks.join(Decider.record(id, id == 3 ? "r1" : "r0", 100, "i" + id));
        }
        racks.create("orders", 2, 2);
        PartitionState state = racks.partitions().stream()
                .filter(s -> s.hasReplica(1))
                .findFirst()
                .orElseThrow();
        ReplicaPlacement placement =
                new ReplicaPlacement(racks.image(), racks.context().brokers(racks.image()), state);

        assertThat(placement.objection(1, 3, true)).isEqualTo("broker 1 has a replica of it already");
        assertThat(placement.objection(2, 3, true))
                .isEqualTo("rack r0 of broker 2 would hold 2 of its replicas, the limit is 1");
        assertThat(placement.objection(2, 1, true)).isEmpty();
    }
}
