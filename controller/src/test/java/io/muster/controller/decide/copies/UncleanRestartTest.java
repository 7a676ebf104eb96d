package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.metadata.image.DataIds;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All brokers of a partition have stopped, the highest id first. With three replicas, 1 and 2 were the last ready ones. */
class UncleanRestartTest {
    private DurableCluster cluster;
    private FakeReports reports;
    private int starts;

    @BeforeEach
    void stopThreeReplicas() {
        stop(DurableCluster.replicated(3, 1));
    }

    private void stop(DurableCluster running) {
        cluster = running;
        reports = new FakeReports(cluster);
        for (int id = cluster.at(0).replicaCount(); id > 0; id--) {
            cluster.decider.storeDataId(id, "data");
            cluster.kill(id);
        }
    }

    private void restart(int id, String dataId) {
        cluster.kill(id);
        cluster.decider.advance(3_600_000);
        cluster.decider.join(Decider.record(id, "", 100, "restart-" + starts++).toBuilder()
                .setDataId(dataId)
                .build());
    }

    private void restartUncleanly(int... brokers) {
        for (int id : brokers) {
            restart(id, DataIds.afterUncleanStop(cluster.decider.broker(id).dataId(), "" + starts));
        }
    }

    private int leader() {
        cluster.decider.run(new GrantLeaderless());
        return cluster.at(0).leader();
    }

    private void reportNewest(int newest) {
        List.of(1, 2, 3).forEach(id -> reports.endsAt(id, 5, id == newest ? 11 : 10));
    }

    @Test
    void theNewestCopyLeadsWhenAllHaveReportedAndTheHistorySaysWhy() {
        restartUncleanly(1, 2, 3);
        reports.endsAt(1, 5, 900);
        reports.endsAt(2, 6, 20);
        reports.has(Presence.ABSENT, 3);
        assertThat(leader()).isEqualTo(NONE);
        reports.endsAt(3, 6, 30);
        assertThat(leader()).isEqualTo(3);
        assertThat(cluster.at(0).readyBrokers()).containsExactly(3);
        assertThat(cluster.decider.sentence())
                .contains("unclean election of d/0", "newest copy", "broker 2 (epoch 6, position 20)");
    }

    @Test
    void aReadyReplicaThatStoppedCleanlyIsAwaitedAndNeedsNoElection() {
        restartUncleanly(1, 3);
        reportNewest(1);
        assertThat(leader()).isEqualTo(NONE);
        restart(2, "data");
        assertThat(leader()).isEqualTo(2);
        assertThat(cluster.decider.sentence()).doesNotContain("unclean");
    }

    @Test
    void aNewestCopyThatCannotLeadIsNotPassedOver() {
        restartUncleanly(1, 2, 3);
        cluster.kill(2);
        reportNewest(2);
        assertThat(leader()).isEqualTo(NONE);
        cluster.unfence(2);
        assertThat(leader()).isEqualTo(2);
    }

    @Test
    void recoverySurvivesFurtherRestartsAndAPause() {
        restartUncleanly(1, 2, 3, 2, 1);
        cluster.pause(true);
        cluster.decider.settle();
        reportNewest(1);
        assertThat(leader()).isEqualTo(NONE);
        cluster.pause(false);
        assertThat(leader()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneReplacedDiskDoesNotPreventRecovery(boolean returnsFirst) {
        if (returnsFirst) {
            restart(2, "blank");
        }
        restartUncleanly(1, 3);
        restart(2, "blank");
        reportNewest(1);
        assertThat(leader()).isEqualTo(1);
    }

    @Test
    void aStaleCopyNeedsConsentIfTheLastReadyDisksWereAllReplaced() {
        restartUncleanly(1);
        restart(1, "blank");
        restart(2, "blank");
        restartUncleanly(1, 2, 3);
        reportNewest(3);
        assertThat(leader()).isEqualTo(NONE);
    }

    @Test
    void anUnwrittenPartitionStartsAfterADoubleRestart() {
        for (int id : List.of(1, 2)) {
            cluster.report(
                    id, CopyReport.newBuilder().setPresence(Presence.MISSING).setAwaitsCorrection(true));
        }
        List.of(1, 2, 3).forEach(id -> restart(id, "data"));
        List.of(1, 2, 3).forEach(id -> reports.endsAt(id, 0, 0));
        reports.has(Presence.ABSENT, 1, 2, 3);
        assertThat(leader()).isNotEqualTo(NONE);
    }

    @Test
    void emptyReplicasDoNotOverruleAnOrphan() {
        restartUncleanly(1, 2, 3);
        List.of(1, 2, 3).forEach(id -> reports.endsAt(id, 0, 0));
        reports.has(Presence.ABSENT, 1, 2, 3);
        reports.has(Presence.STORED, 4);
        assertThat(leader()).isEqualTo(NONE);
    }

    @Test
    void withoutPositionsOnlyASingleCopyIsKnownToBeTheNewest() {
        stop(new DurableCluster(1, 1, 1));
        restartUncleanly(1);
        assertThat(leader()).isEqualTo(1);
        stop(new DurableCluster(2, 1, 2));
        restartUncleanly(1, 2);
        assertThat(leader()).isEqualTo(NONE);
    }

    @ParameterizedTest
    @CsvSource({"60000, 30000", "0, 300000"})
    void aReplicaThatWasNotReadyIsSkippedAfterAGracePeriod(long downEarlierMs, long graceMs) {
        DurableCluster running = DurableCluster.replicated(3, 1);
        running.kill(3);
        running.decider.advance(downEarlierMs);
        stop(running);
        restartUncleanly(1, 2);
        reports.silent.add(3);
        reports.endsAt(1, 5, 11);
        reports.endsAt(2, 5, 10);
        cluster.decider.advance(graceMs - 1000);
        assertThat(leader()).isEqualTo(NONE);
        cluster.decider.advance(1000);
        assertThat(leader()).isEqualTo(1);
        assertThat(cluster.decider.sentence()).contains("broker 3 (down");
    }

    @Test
    void aLastReadyReplicaThatReturnsAndFailsAgainIsAwaited() {
        restartUncleanly(1, 2, 3);
        cluster.kill(1);
        reports.silent.add(1);
        List.of(2, 3).forEach(id -> reports.endsAt(id, cluster.at(0).leaderEpoch(), 10));
        cluster.decider.advance(3_600_000);
        assertThat(leader()).isEqualTo(NONE);
    }

    @Test
    void aStaleCopyNeedsConsentIfTheLastReadyReplicasLackTheirFiles() {
        for (int id : List.of(1, 2)) {
            cluster.report(
                    id, CopyReport.newBuilder().setPresence(Presence.MISSING).setAwaitsCorrection(true));
        }
        List.of(1, 2, 3).forEach(id -> restart(id, "data"));
        reports.endsAt(1, 0, 0);
        reports.endsAt(2, 0, 0);
        reports.endsAt(3, 5, 10);
        assertThat(leader()).isEqualTo(NONE);
    }
}
