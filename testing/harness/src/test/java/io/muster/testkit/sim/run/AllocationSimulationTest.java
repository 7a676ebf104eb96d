package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.loop.DecisionMaker;
import io.muster.controller.placement.rules.Answer;
import io.muster.controller.placement.rules.BrokerStanding;
import io.muster.controller.placement.rules.PlacementRule;
import io.muster.controller.placement.rules.PlacementRules;
import io.muster.controller.placement.rules.Question;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.work.SimFeature;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checks of racks, move limits and explanations accept the allocator, and each rejects a planted bug. */
@Tag("gate")
class AllocationSimulationTest {
    private static final long SECOND = 1_000_000_000;

    /** Six brokers in two racks, with a limit of four moves each. One dies, and its replicas are replaced after ten seconds. */
    private static SimCluster loseOne(DecisionMaker maker) {
        PlantedBugs bugs = new PlantedBugs() {
            @Override
            public DecisionMaker maker() {
                return maker;
            }
        };
        SimCluster cluster = new SimCluster(
                new ClusterShape(3, 3, 6, false, 500, 10_000), Set.of(SimFeature.RACKS), bugs, null, null);
        cluster.runFor(8 * SECOND);
        new TruthOracle(cluster).start();
        new Operator(cluster, new SplittableRandom(1))
                .resources()
                .create(new SimSetup.Work("work", 120, 2, StateKind.STATE_NONE, OwnershipMode.LEASED));
        cluster.runFor(5 * SECOND);
        cluster.kill(9);
        cluster.runFor(45 * SECOND);
        return cluster;
    }

    private static void assertCaught(
            String finding, UnaryOperator<Balance> command, UnaryOperator<DecisionContext> view) {
        DecisionMaker maker = new DecisionMaker() {
            @Override
            @SuppressWarnings("unchecked")
            public <R> Decision<R> decide(Command<R> next, MetadataImage image, DecisionContext context) {
                return next instanceof Balance balance
                        ? (Decision<R>) command.apply(balance).decide(image, view.apply(context))
                        : next.decide(image, context);
            }
        };
        assertThatThrownBy(() -> loseOne(maker))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining(finding);
    }

    @Test
    void theAllocatorPasses() {
        assertThat(loseOne(DecisionMaker.HONEST).invariants().image().work(9).replicas())
                .isZero();
    }

    @Test
    void balanceOverlooksARack() {
        PlacementRule blind = new PlacementRule() {
            @Override
            public Answer answer(Question question, BrokerStanding standing) {
                boolean asksForRoom = question == Question.RECEIVE || question == Question.HAVE_SHARE;
                return asksForRoom && standing.broker().rack().equals("rack-1") ? Answer.NO : Answer.YES;
            }

            @Override
            public String sentence(Question question, BrokerStanding standing) {
                return "is overlooked";
            }
        };
        assertCaught(
                "a move crowds a rack",
                balance -> balance,
                context -> context.withRules(
                        new PlacementRules(Stream.concat(context.rules().rules().stream(), Stream.of(blind))
                                .toList())));
    }

    @Test
    void balanceIgnoresTheLimitForEachBroker() {
        assertCaught(
                "moves.per.broker.max is 4",
                balance -> new Balance(100, balance.limits().replacementDelay().ms()),
                context -> context);
    }

    @Test
    void balanceWaitsForAHoldThatTheExplanationLacks() {
        assertCaught(
                "a lasting wait has no true reason",
                balance -> balance,
                context -> context.withHold(new FencingHold("some brokers", Set.of(), Set.of(), true)));
    }
}
