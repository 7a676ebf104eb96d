package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.placement.rules.Blocker;
import io.muster.metadata.image.DataIds;
import io.muster.rpc.v1.Registration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The only replica of a partition restarts. Its last process has reported the stamp 100. */
class OlderCopyTest {
    private final DurableCluster cluster = new DurableCluster(1, 1, 1);
    private int starts;

    @BeforeEach
    void nameTheData() {
        restart(process("data"));
        assertThat(leader()).isEqualTo(1);
    }

    private Registration.Builder process(String dataId) {
        return Decider.record(1, "", 100, "restart-" + starts++).toBuilder().setDataId(dataId);
    }

    /** Returns the sentence of the registration. */
    private String restart(Registration.Builder process) {
        cluster.kill(1);
        cluster.decider.advance(3_600_000);
        long epoch = cluster.decider.run(
                new RegisterBroker(process.build(), false, Long.MAX_VALUE, 100, List.of(), Parking.DEFAULTS, false));
        String sentence = cluster.decider.sentence();
        cluster.decider.run(new UnfenceBroker(1, epoch, "it is ready"));
        return sentence;
    }

    private int leader() {
        cluster.decider.run(new GrantLeaderless());
        return cluster.at(0).leader();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 99})
    void anOlderCopyWaitsForAnUncleanElection(long stamp) {
        assertThat(restart(process("data").setDataStamp(stamp))).contains("older copy");
        assertThat(leader()).isEqualTo(NONE);
        assertThat(Blocker.of(cluster.decider.image(), cluster.at(0)).explain(cluster.at(0)))
                .contains("restore from a backup", "muster partitions elect d/0 --unclean --to BROKER");
    }

    @Test
    void anOlderCopyIsNoUncleanStop() {
        new FakeReports(cluster).endsAt(1, 1, 10);
        restart(process(DataIds.afterUncleanStop("data", "1")).setDataStamp(100));
        assertThat(leader()).isEqualTo(1);

        restart(process(DataIds.afterUncleanStop("data", "2")).setDataStamp(99));
        assertThat(leader()).isEqualTo(NONE);
        assertThat(cluster.at(0).unflushedMask()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 101})
    void anIntactDirectoryLeads(long stamp) {
        restart(process("data").setDataStamp(stamp));
        assertThat(leader()).isEqualTo(1);
    }

    @Test
    void aProcessOfAnEarlierReleaseLeads() {
        restart(process("data"));
        assertThat(leader()).isEqualTo(1);
    }
}
