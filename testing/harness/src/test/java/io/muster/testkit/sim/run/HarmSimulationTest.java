package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.GroundTruth.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.SessionDown;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.run.HarmTrial.Event;
import io.muster.testkit.sim.work.SimFeature;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The oracle of invariant 26 accepts today's rules, and rejects each rule of 0.2.0 that they replace. */
@Tag("gate")
class HarmSimulationTest {
    private static final int SUBJECT = 4;

    /** They have the default timeouts. */
    private static final List<Integer> SEEDS = List.of(11, 22, 33, 44, 55, 66, 77, 88);

    private static SimCluster trial(int seed, PlantedBugs bugs, Event event) {
        SimCluster cluster = new SimCluster(
                new ClusterShape(seed, 3, 4, false, 500, 300_000), Set.of(SimFeature.SLOW_CALLS), bugs, null, null);
        cluster.runFor(8 * SECOND);
        Operator operator = new Operator(cluster, new SplittableRandom(1));
        operator.resources().create(new SimSetup.Work("work", 80, 2, StateKind.STATE_NONE, OwnershipMode.LEASED));
        cluster.runFor(10 * SECOND);
        new HarmTrial(cluster, operator, new SplittableRandom(1)).run(SUBJECT, event);
        return cluster;
    }

    /** The harm needs slow work on the subject at the right moment, which not every seed has. */
    private static void assertHarm(PlantedBugs bugs, Event event, String harm) {
        assertThat(SEEDS.stream()
                        .map(seed -> catchThrowableOfType(InvariantBroken.class, () -> trial(seed, bugs, event)))
                        .anyMatch(broken -> broken != null
                                && broken.number() == 26
                                && broken.toString().contains(harm)))
                .as("the oracle reports: %s", harm)
                .isTrue();
    }

    private static PlantedBugs withSettings(UnaryOperator<Settings> change) {
        return new PlantedBugs() {
            @Override
            public Settings agentSettings(Settings declared) {
                return change.apply(declared);
            }
        };
    }

    @ParameterizedTest
    @EnumSource
    void slowWorkIsNotHarmed(Event event) {
        assertThat(trial(SEEDS.get(0), PlantedBugs.NONE, event)
                        .invariants()
                        .checks()
                        .get(26))
                .isGreaterThan(100);
    }

    @Test
    void aDeadlineOfTwentySecondsForLead() {
        assertHarm(
                withSettings(declared -> declared.with(BrokerKeys.LEAD_TIMEOUT_MS, 20_000L)),
                Event.RESTART,
                "counts as failed");
    }

    @Test
    void aRedirectOfASilentCopyAfterTenSeconds() {
        assertHarm(
                withSettings(declared -> declared.with(BrokerKeys.PREPARE_TIMEOUT_MS, 10_000L)),
                Event.DRAIN,
                "a healthy prepare");
    }

    @Test
    void aRevokeWithoutAsking() {
        assertHarm(new HastyOwners(false), Event.RESTART, "stops the service during a guarded action");
    }

    @Test
    void aReleaseThatBalancingCallsAsEarlyAsADrain() {
        PlantedBugs early = new PlantedBugs() {
            @Override
            public SessionDown down(SessionDown honest) {
                if (!honest.hasRenewal()) {
                    return honest;
                }
                SessionDown.Builder planted = honest.toBuilder();
                var releases = planted.getRenewalBuilder().getOptionalReleasesBuilder();
                releases.addAllDraining(releases.getPartitionsList()).clearPartitions();
                return planted.build();
            }
        };
        assertHarm(early, Event.RESTART, "does not wait for a guarded action");
    }

    @Test
    void aStopThatReleasesAtTheReleaseTimeout() {
        PlantedBugs impatient = new PlantedBugs() {
            @Override
            public boolean stopWaitsForActions() {
                return false;
            }
        };
        assertHarm(impatient, Event.RESTART, "overlaps its successor");
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "MAINTENANCE", "LEAVE"})
    void anOperationThatDoesNotWaitForAJob(Event event) {
        PlantedBugs unguarded = new PlantedBugs() {
            @Override
            public boolean leavesGuardAtRevoke() {
                return true;
            }
        };
        assertHarm(unguarded, event, "overlaps its successor");
    }
}
