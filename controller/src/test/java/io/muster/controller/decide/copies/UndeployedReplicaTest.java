package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.log.v1.FailurePolicy;
import io.muster.metadata.image.DataIds;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.Registration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only broker 1 has the code for a partition with two replicas, and restarts. A minimum of 0 stands for a resource that is not replicated. */
@SuppressWarnings("NullAway.Init") // each test begins with create()
class UndeployedReplicaTest {
    private static final HandledResources OLD_CODE = HandledResources.only(Set.of("other"));

    private DurableCluster cluster;
    private FakeReports reports;
    private int starts;

    private Registration process(int id, HandledResources workload, String dataId) {
        return Decider.record(id, "", 100, "start-" + starts++).toBuilder()
                .setWorkload(workload.toRecord())
                .setDataId(dataId)
                .build();
    }

    private void create(int minReady, HandledResources second) {
        Decider decider = Decider.cluster(0);
        decider.join(process(1, HandledResources.ALL, "data"));
        decider.join(process(2, second, "data"));
        FailurePolicy.Builder failures = FailurePolicy.newBuilder();
        cluster = new DurableCluster(
                decider,
                1,
                2,
                minReady == 0 ? failures : failures.setReplicated(true).setMinReady(minReady));
        reports = new FakeReports(cluster);
    }

    private void restartWithoutFiles() {
        cluster.kill(1);
        cluster.register(process(1, HandledResources.ALL, "data"));
        cluster.report(1, CopyReport.newBuilder().setPresence(Presence.MISSING).setAwaitsCorrection(true));
        reports.has(Presence.MISSING, 1);
        cluster.unfence(1);
        if (cluster.at(0).resource().isReplicated()) {
            reports.opensEmpty(1);
        }
    }

    private void restartUncleanly() {
        cluster.kill(1);
        cluster.decider.join(process(1, HandledResources.ALL, DataIds.afterUncleanStop("data", "1")));
        reports.has(Presence.STORED, 1);
        if (cluster.at(0).resource().isReplicated()) {
            reports.endsAt(1, 5, 10);
        }
    }

    private int leader() {
        cluster.decider.run(new GrantLeaderless());
        return cluster.at(0).leader();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aLeaderThatDiedBeforeItsFirstPrepareLeadsAgain(int minReady) {
        create(minReady, OLD_CODE);
        restartWithoutFiles();

        assertThat(leader()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theOnlyCopyLeadsAfterAnUncleanStop(int minReady) {
        create(minReady, HandledResources.NONE);
        restartUncleanly();

        assertThat(leader()).isEqualTo(1);
    }

    @Test
    void aWrittenPartitionWaitsForItsFiles() {
        create(1, OLD_CODE);
        assertThat(cluster.written(cluster.at(0).leaderEpoch())).isTrue();
        restartWithoutFiles();

        assertThat(leader()).isEqualTo(NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aBrokerThatWasRolledBackMayHaveTheNewestCopy(int minReady) {
        create(minReady, HandledResources.ALL);
        cluster.kill(2);
        cluster.decider.join(process(2, OLD_CODE, "data"));
        restartUncleanly();

        assertThat(leader()).isEqualTo(NONE);
    }

    @Test
    void aRegistrationFromABackupProvesNothing() {
        create(1, OLD_CODE);
        cluster.restore(cluster.decider.image());
        reports = new FakeReports(cluster);
        cluster.unfence(1);
        cluster.elect(DurableCluster.unclean(0).setTo(1));
        cluster.pause(false);
        assertThat(leader()).isEqualTo(1);
        reports.silent.add(2);
        restartUncleanly();

        assertThat(leader()).isEqualTo(NONE);
    }
}
