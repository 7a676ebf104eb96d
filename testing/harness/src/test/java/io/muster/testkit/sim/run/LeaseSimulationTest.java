package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.membership.SetFence;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.nemesis.Nemesis;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cases of ADR 12 that random faults rarely arrange. A planted bug shows that a case can fail. */
@Tag("gate")
class LeaseSimulationTest {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1000 * MS;

    /** A converged cluster with dedicated voters and six brokers. */
    private static final class Scene {
        final SimCluster cluster;
        final Operator operator;
        final ContainmentTrials trials;
        final int leader;
        final List<Integer> followers;
        final int broker;

        Scene(int voters, PlantedBugs bugs) {
            SplittableRandom random = new SplittableRandom(1);
            cluster = new SimCluster(new ClusterShape(1, voters, 6, false, 500, 300_000), Set.of(), bugs, null, null);
            cluster.world().network().slow(0, 1);
            operator = new Operator(cluster, random);
            trials = new ContainmentTrials(cluster, new Nemesis(cluster, Set.of(), 1, random), random);
            cluster.runFor(4 * SECOND);
            operator.resources().create("orders", 12, 2, false);
            cluster.runFor(8 * SECOND);
            leader = cluster.quorum().leader();
            followers = cluster.voterIds().stream().filter(id -> id != leader).toList();
            broker = voters + 1;
            assertThat(leads(broker)).isPositive();
        }

        int leads(int id) {
            return cluster.invariants().image().work(id).leaders();
        }

        Runnable cut(int id, List<Integer> others) {
            return cluster.world().network().separate(List.of(id), others);
        }

        /** Only the other voters have a promise to the broker afterwards. */
        void renewWithout(Integer... voters) {
            cut(broker, List.of(voters));
            cluster.runFor(3 * SECOND);
        }

        void restart(int id) {
            cluster.kill(id);
            cluster.start(id);
        }

        void removeTwoVoters() {
            followers
                    .subList(2, 4)
                    .forEach(id -> assertThat(cluster.quorum().removeVoter(id)).isTrue());
        }

        /** A fence by an operator waits for the promises, but not for the session timeout. */
        void reassign() {
            var fenced = Objects.requireNonNull(cluster.controller())
                    .unit()
                    .submit(new SetFence(SetBrokerFenceRequest.newBuilder()
                            .setId(broker)
                            .setFenced(true)
                            .setReason("test")
                            .build()));
            cluster.runFor(5 * SECOND);
            assertThat(fenced).isCompleted();
            assertThat(cluster.invariants().image().hasNothing(broker)).isTrue();
        }

        void drain() {
            operator.orders().ownDrain(cluster.invariants().image(), broker);
        }

        void isolateBroker() {
            cut(broker, cluster.voterIds());
        }
    }

    private static void hasTwoOwnersOnlyWith(PlantedBugs bug, int voters, Consumer<Scene> steps) {
        steps.accept(new Scene(voters, PlantedBugs.NONE));
        Scene faulty = new Scene(voters, LeaseBugs.withoutCoverageCheck(bug));
        assertThatThrownBy(() -> steps.accept(faulty)).hasMessageContaining("invariant 5");
    }

    @Test
    void aGrantWaitsForTheReportedPromises() {
        hasTwoOwnersOnlyWith(LeaseBugs.IGNORES_REPORTED_PROMISES, 3, scene -> {
            scene.isolateBroker();
            scene.reassign();
        });
    }

    @Test
    void aLeaseAfterAGapWaitsForTheImage() {
        Consumer<Scene> steps = scene -> {
            Objects.requireNonNull(scene.cluster.node(scene.broker).broker()).applyLate(60 * SECOND);
            scene.drain();
            scene.cluster.runFor(8_700 * SECOND / 1_000); // until its lease is over, but before the lag fences it
            // The next controller does not know which revokes the broker has missed.
            scene.cluster.quorum().elect(scene.followers.get(0), 0);
            scene.cluster.runFor(3 * SECOND);
        };
        hasTwoOwnersOnlyWith(LeaseBugs.IGNORES_OFFSET, 3, steps);
    }

    @Test
    void aRestartedVoterAssumesAPromise() {
        hasTwoOwnersOnlyWith(LeaseBugs.RESTART_FORGETS_PROMISES, 3, scene -> {
            scene.renewWithout(scene.leader);
            scene.isolateBroker();
            scene.restart(scene.followers.get(0));
            scene.reassign();
        });
    }

    @Test
    void aRestartedVoterReplaysAWithdrawalBeforeItAnswers() {
        hasTwoOwnersOnlyWith(LeaseBugs.PROMISES_BEFORE_REPLAY, 3, scene -> {
            int restarted = scene.followers.get(0);
            scene.cluster.quorum().memory().takeSnapshot(restarted);
            scene.cut(scene.leader, List.of(scene.followers.get(1), scene.broker));
            Runnable repair = scene.cut(scene.broker, List.of(restarted));
            scene.reassign();
            scene.cluster.quorum().lag(restarted);
            scene.restart(restarted);
            repair.run();
            scene.cluster.runFor(3 * SECOND);
        });
    }

    @Test
    void theVotersAssumeAPromiseAtAVoterChange() {
        hasTwoOwnersOnlyWith(LeaseBugs.VOTER_CHANGE_ASSUMES_NO_PROMISE, 5, scene -> {
            scene.renewWithout(scene.leader, scene.followers.get(0));
            scene.isolateBroker();
            scene.removeTwoVoters();
            scene.reassign();
        });
    }

    @Test
    void aVoterChangeWithoutAnAssumedPromiseUncoversALease() {
        Scene scene = new Scene(5, LeaseBugs.VOTER_CHANGE_ASSUMES_NO_PROMISE);
        scene.renewWithout(scene.leader, scene.followers.get(0));
        scene.removeTwoVoters();
        assertThatThrownBy(() -> scene.cluster.runFor(SECOND)).hasMessageContaining("invariant 24");
    }

    @Test
    void removedVotersAndALaggingOneRenewNothing() {
        hasTwoOwnersOnlyWith(LeaseBugs.OMITS_UNAPPLIED_VOTER_SETS, 5, scene -> {
            scene.renewWithout(scene.leader, scene.followers.get(0));
            scene.cluster.quorum().lag(scene.followers.get(1));
            scene.removeTwoVoters();
            scene.reassign();
        });
    }

    @Test
    void stalledDisksCostNoLease() {
        new Scene(3, PlantedBugs.NONE).trials.stallDisks(20);
    }

    @Test
    void aLaggingFollowerCostsNoLease() {
        Scene scene = new Scene(3, PlantedBugs.NONE);
        scene.followers.forEach(scene.trials::lagFollower);
        assertThat(scene.cluster.trace()).noneMatch(line -> line.contains("LEASE_WITHDRAWAL"));
    }

    @Test
    void aLostControllerCostsNoLeaseHoweverLongTheElectionTakes() {
        Scene scene = new Scene(3, PlantedBugs.NONE);
        scene.cluster.quorum().stallDisks(true);
        scene.cluster.queue().after(4 * SECOND, () -> scene.cluster.quorum().stallDisks(false));
        scene.trials.isolateController();
    }

    @Test
    void aControllerThatHearsNoBrokerTransfersTheLeadership() {
        Scene scene = new Scene(3, PlantedBugs.NONE);
        scene.trials.cut(FaultKind.CONTROLLER_CUT, scene.leader, List.copyOf(scene.cluster.liveBrokers()));
        assertThat(scene.cluster.quorum().leader()).isIn(scene.followers);
    }

    @Test
    void leasesNeedNoWrites() {
        Scene scene = new Scene(3, PlantedBugs.NONE);
        scene.cluster.runFor(20 * SECOND);
        assertThat(entriesWithin(scene.cluster, 120)).isZero();
    }

    private static int entriesWithin(SimCluster cluster, long seconds) {
        int before = cluster.quorum().memory().committed().size();
        cluster.runFor(seconds * SECOND);
        return cluster.quorum().memory().committed().size() - before;
    }

    @Test
    void aZoneThatIsLostWithTheControllerIsReassignedAsFastAsAnother() {
        long limitMs = zoneFailoverMs(false) + 100;
        assertThat(zoneFailoverMs(true)).isLessThanOrEqualTo(limitMs);
    }

    /** In simulated time. The zone has one voter and two brokers. */
    private static long zoneFailoverMs(boolean hasController) {
        Scene scene = new Scene(3, PlantedBugs.NONE);
        int voter = hasController ? scene.leader : scene.followers.get(0);
        List.of(voter, scene.broker, scene.broker + 1).forEach(id -> scene.cut(id, scene.cluster.nodeIds()));
        long ms = 0;
        for (; scene.leads(scene.broker) + scene.leads(scene.broker + 1) > 0; ms += 10) {
            assertThat(ms).isLessThan(10_000);
            scene.cluster.runFor(10 * MS);
        }
        return ms;
    }
}
