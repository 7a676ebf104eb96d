package io.muster.controller.duties;

import static io.muster.log.v1.StateKind.STATE_DURABLE;
import static io.muster.log.v1.StateKind.STATE_NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.decide.suspicion.Suspicions;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
class FailingWorkTest {
    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "2, true", "2, false"})
    void eachBrokerIsTriedOnceBeforeTheOnlyGoodOne(int replicas, boolean inPrepare) {
        HealingCluster c = new HealingCluster(5, 1, replicas, STATE_NONE);
        int good = IntStream.rangeClosed(1, 5)
                .filter(id -> !c.first().hasReplica(id))
                .max()
                .orElseThrow();
        IntStream.rangeClosed(1, 5)
                .filter(id -> id != good)
                .forEach((inPrepare ? c.failingPrepare : c.failingLead)::add);
        c.run(20);
        assertThat(c.leaders).doesNotHaveDuplicates().endsWith(good);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOutageOfAllBrokersIsRetriedOnceAMinuteAndParksNothing(boolean inPrepare) {
        HealingCluster c = new HealingCluster(3, 2, 1, STATE_NONE);
        Set<Integer> failing = inPrepare ? c.failingPrepare : c.failingLead;
        failing.addAll(List.of(1, 2, 3));
        c.run(200);
        c.leaders.clear();
        c.run(300);
        assertThat(c.leaders).hasSizeBetween(8, 10);

        failing.remove(2);
        c.run(125);
        assertThat(c.decider.leaders(2)).isEqualTo(2);
    }

    @Test
    void aBadBrokerIsProbedRarelyAndWithFewPartitionsUntilItRestarts() {
        HealingCluster c = new HealingCluster(3, 60, 3, STATE_DURABLE);
        c.failingLead.add(1);
        c.run(3);
        assertThat(c.decider.leaders(1)).isZero();
        c.leaders.clear();
        c.run(300);
        assertThat(c.leaders).filteredOn(id -> id == 1).hasSizeBetween(2, 6);

        c.failingLead.clear();
        c.kill(1);
        c.start(1);
        c.run(5);
        assertThat(c.decider.leaders(1)).isEqualTo(20);
    }

    @Test
    void aLeadThatIsSlowEverywhereCompletes() {
        HealingCluster c = new HealingCluster(10, 1, 1, STATE_NONE);
        c.leadDeadlineSeconds = 30;
        c.leadSeconds = 200;
        c.run(30 + 60 + 120 + 200 + 10);
        assertThat(c.leaders).hasSize(4);
        assertThat(c.isStarting(c.first())).isFalse();
    }

    @Test
    void aReplicaThatKeepsFailingIsReplacedAfterTheDelay() {
        HealingCluster c = new HealingCluster(3, 6, 2, STATE_DURABLE);
        c.delayMs = 50_000;
        c.failingPrepare.add(1);
        c.run(45);
        assertThat(c.copiesStarted).isZero();
        c.run(15);
        assertThat(c.decider.partitions()).allMatch(state -> state.readyCount() == 2 && !state.hasReplica(1));
        assertThat(c.copiesStarted).isEqualTo(4);
    }

    @Test
    void aLeadershipReturnsToABrokerThatWasSlowOnlyAfterTheParkingWindow() {
        HealingCluster c = new HealingCluster(3, 30, 3, STATE_DURABLE);
        c.leadDeadlineSeconds = 20;
        c.hungLead.add(1);
        c.run(25);
        c.hungLead.clear();
        c.succeedLate(1);
        c.run(580);
        assertThat(c.decider.leaders(1)).isZero();
        c.run(30);
        assertThat(c.decider.leaders(1)).isEqualTo(10);
    }

    @Test
    void aBrokerWhoseLeadHangsIsProbedWithFewPartitions() {
        HealingCluster c = new HealingCluster(3, 30, 3, STATE_DURABLE);
        c.leadDeadlineSeconds = 20;
        c.hungLead.add(1);
        c.run(25);
        c.leaders.clear();
        c.run(100);
        assertThat(c.leaders).filteredOn(id -> id == 1).hasSizeBetween(1, 2);

        c.hungLead.clear();
        c.run(130);
        assertThat(c.decider.leaders(1)).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateSuccessEndsTheAvoidanceOnlyForATimeout(boolean isTimeout) {
        HealingCluster c = new HealingCluster(3, 6, 3, STATE_DURABLE);
        c.leadDeadlineSeconds = 20;
        (isTimeout ? c.hungLead : c.failingLead).add(1);
        c.run(25);
        assertThat(c.recentFailures().avoids(1)).isTrue();
        c.succeedLate(1);
        assertThat(c.recentFailures().avoids(1)).isEqualTo(!isTimeout);
    }

    @Test
    void aDrainHandsNoLeadershipToAnAvoidedBroker() {
        HealingCluster c = new HealingCluster(4, 24, 3, STATE_DURABLE);
        c.failingLead.add(1);
        c.run(3);
        c.leaders.clear();
        c.drain(2);
        c.run(10);
        assertThat(c.decider.replicas(2)).isZero();
        assertThat(c.leaders).doesNotContain(1);
    }

    @Test
    void aBrokerThatDiedInLeadCountsAsTried() {
        HealingCluster c = new HealingCluster(3, 1, 2, STATE_NONE);
        int died = c.first().leader();
        int failing = c.first().replica(1);
        long epoch = c.first().leaderEpoch();
        c.kill(died);
        c.start(died);
        c.decider.run(new Command<Boolean>() {
            @Override
            public String name() {
                return "strike";
            }

            @Override
            public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
                Suspicions suspicions = new Suspicions(image, Parking.DEFAULTS, context.clockMs());
                suspicions.strike(c.first(), died, epoch, "its process died", context.brokers(image));
                return new Decision<>(
                        Decision.cause(CauseKind.LEAD_FAILED, Decision.actor(died), suspicions.summary()),
                        suspicions.records(),
                        offset -> true);
            }
        });
        c.failingLead.add(failing);
        c.run(10);
        assertThat(c.leaders).hasSize(3).doesNotHaveDuplicates();
    }
}
