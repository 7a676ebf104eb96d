package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Ownership;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.BrokerWork;
import io.muster.rpc.v1.SessionDown;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker joins while the only other one runs long guarded actions. */
class LongJobSimulationTest {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1000 * MS;
    private static final int OLD = 4;
    private static final int NEW = 5;
    private static final int JOBS = 8;

    private static SimCluster withOneBroker(OwnershipMode mode, PlantedBugs bugs) {
        return withOneBroker(new SimSetup.Work("jobs", JOBS, 1, StateKind.STATE_NONE, mode), bugs);
    }

    private static SimCluster withOneBroker(SimSetup.Work work, PlantedBugs bugs) {
        SimCluster cluster = new SimCluster(new ClusterShape(1, 3, 2, false, 500, 300_000), bugs);
        cluster.runFor(8 * SECOND);
        cluster.kill(NEW);
        cluster.runFor(8 * SECOND);
        new Operator(cluster, new SplittableRandom(1)).resources().create(work);
        cluster.runFor(10 * SECOND);
        assertThat(old(cluster).leaders()).isEqualTo(JOBS);
        return cluster;
    }

    private static BrokerWork old(SimCluster cluster) {
        return cluster.invariants().image().work(OLD);
    }

    private static SimBroker process(SimCluster cluster) {
        return Objects.requireNonNull(cluster.node(OLD).broker());
    }

    private static List<Ownership.Hold> beginJobs(SimCluster cluster, int count) {
        return process(cluster).core().ownerships().stream()
                .limit(count)
                .map(Ownership::hold)
                .toList();
    }

    /** The jobs begin too late for balancing to avoid them. */
    private static List<Ownership.Hold> moveOntoJobs(SimCluster cluster) {
        cluster.start(NEW);
        for (int ms = 0; ms < 30_000 && cluster.invariants().image().work(NEW).replicas() == 0; ms++) {
            cluster.runFor(MS);
        }
        List<Ownership.Hold> jobs = beginJobs(cluster, JOBS);
        cluster.runFor(50 * SECOND);
        assertThat(old(cluster).releasingCount()).isPositive();
        assertThat(cluster.invariants().image().work(NEW).leaders()).isZero();
        return jobs;
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASED", "TOKEN_FENCED"})
    void aMoveWaitsForTheJob(OwnershipMode mode) {
        SimCluster cluster = withOneBroker(mode, PlantedBugs.NONE);

        moveOntoJobs(cluster).forEach(Ownership.Hold::close);
        cluster.runFor(SECOND);

        assertThat(old(cluster).releasingCount()).isZero();
        assertThat(cluster.invariants().image().work(NEW).leaders()).isPositive();
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASED", "TOKEN_FENCED"})
    void aStopDoesNotWaitForAJobThatHangs(OwnershipMode mode) {
        SimCluster cluster = withOneBroker(mode, PlantedBugs.NONE);
        moveOntoJobs(cluster);

        process(cluster).stop();
        cluster.runFor(20 * SECOND);

        assertThat(cluster.invariants().image().work(NEW).leaders()).isEqualTo(JOBS);
    }

    private static void assertAllServedByOld(SimCluster cluster, int seconds) {
        for (int second = 0; second < seconds; second++) {
            assertThat(process(cluster).core().ownerships())
                    .as("after %d s", second)
                    .hasSize(JOBS)
                    .allMatch(owned -> owned.isValid()
                            && process(cluster).journal().of(owned.partition()).led() == owned);
            cluster.runFor(SECOND);
        }
    }

    private static void killController(SimCluster cluster) {
        int id = Objects.requireNonNull(cluster.controller()).id();
        cluster.kill(id);
        cluster.runFor(5 * SECOND);
        cluster.start(id);
    }

    @ParameterizedTest
    @CsvSource({
        "STATE_NONE,LEASED,false",
        "STATE_NONE,TOKEN_FENCED,false",
        "STATE_DURABLE,LEASED,false",
        "STATE_DURABLE,LEASED,true"
    })
    void aMoveThatMeetsAHungJobIsCancelledUntilTheJobEnds(StateKind state, OwnershipMode mode, boolean isReplicated) {
        FailurePolicy failures = isReplicated
                ? FailurePolicy.newBuilder().setReplicated(true).setMinReady(1).build()
                : FailurePolicy.getDefaultInstance();
        SimCluster cluster = withOneBroker(new SimSetup.Work("jobs", JOBS, 1, state, mode, failures), PlantedBugs.NONE);
        List<Ownership.Hold> jobs = moveOntoJobs(cluster);

        cluster.runFor(20 * SECOND);
        assertAllServedByOld(cluster, 70);

        jobs.forEach(Ownership.Hold::close);
        cluster.runFor(30 * SECOND);
        assertThat(cluster.invariants().image().work(NEW).leaders()).isPositive();
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASED", "TOKEN_FENCED"})
    void aNewControllerCancelsTheMoveAndTheNextDoesNotRepeatIt(OwnershipMode mode) {
        SimCluster cluster = withOneBroker(mode, PlantedBugs.NONE);
        moveOntoJobs(cluster);

        killController(cluster);
        cluster.runFor(65 * SECOND);
        for (int failover = 0; failover < 5; failover++) {
            killController(cluster);
            assertAllServedByOld(cluster, 10);
        }
    }

    @Test
    void balancingLeavesBusyPartitionsServedUntilTheirJobsEnd() {
        SimCluster cluster = withOneBroker(OwnershipMode.LEASED, PlantedBugs.NONE);
        List<Ownership.Hold> jobs = beginJobs(cluster, JOBS - 1);
        cluster.runFor(5 * SECOND);

        cluster.start(NEW);
        cluster.runFor(30 * SECOND);
        assertThat(old(cluster).leaders()).isEqualTo(JOBS - 1);
        assertThat(cluster.invariants().image().work(NEW).leaders()).isEqualTo(1);

        jobs.forEach(Ownership.Hold::close);
        cluster.runFor(30 * SECOND);
        assertThat(cluster.invariants().image().work(NEW).leaders()).isGreaterThan(1);
    }

    @Test
    void theSimulatorCatchesAMoveThatOverridesAGuard() {
        SimCluster cluster = withOneBroker(OwnershipMode.LEASED, new PlantedBugs() {
            @Override
            public SessionDown down(SessionDown message) {
                return message.hasRenewal()
                        ? SessionDown.newBuilder()
                                .setRenewal(message.getRenewal().toBuilder().clearOptionalReleases())
                                .build()
                        : message;
            }
        });

        assertThatThrownBy(() -> moveOntoJobs(cluster))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining("overrode a guarded action");
    }
}
