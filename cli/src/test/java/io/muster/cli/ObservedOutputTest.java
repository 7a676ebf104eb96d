package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionStatus;
import io.muster.rpc.v1.ReplicaStatus.State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unless a test adds an observed status, the controller replies like one of an earlier release. */
class ObservedOutputTest extends ControllerCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"unserved", "failing", "under-replicated"})
    void anIgnoredFilterIsAnError(String filter) {
        Outcome outcome = muster("partitions list --" + filter);

        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.err()).contains("cannot list " + filter + " partitions");
        assertThat(outcome.code()).isEqualTo(1);
    }

    @Test
    void anEarlierControllerStillListsUnderReplicatedPartitionsOfReplicatedResources() {
        controller.partitions.add(
                PartitionInfo.newBuilder().setResource("stream").setMinReady(2).build());

        assertThat(muster("partitions list --under-replicated -o name").out()).isEqualTo("stream/0\n");
    }

    @Test
    void aMissingStatusIsNeitherServedNorZero() {
        assertThat(muster("partitions list").out()).contains("unknown").doesNotContain("served");
        assertThat(muster("resources list").out()).containsPattern("whole( +\\d+){4} +- +- +durable");
    }

    @Test
    void aPartitionShowsItsErrorsAndProgressOnOneLine() {
        PartitionInfo.Builder partition = PartitionInfo.newBuilder().setResource("orders");
        PartitionStatus.Builder status = partition.getObservedBuilder();
        status.setService(PartitionStatus.Service.UNSERVED).setUnderReplicated(true);
        status.addReplicasBuilder().setBrokerId(1).setState(State.FAILING).setError("disk full\n\033[2J");
        status.addReplicasBuilder()
                .setBrokerId(2)
                .setState(State.PREPARING)
                .setPreparedPercent(0)
                .setLag(70);
        status.addReplicasBuilder().setBrokerId(3).setState(State.STANDBY);
        controller.partitions.add(partition.build());

        assertThat(muster("partitions list --failing").out())
                .hasLineCount(2)
                .contains("unserved", "failing on 1: disk full", "preparing on 2 (0 %, lag 70); under-replicated")
                .doesNotContain("\033", "standby");
    }

    @Test
    void aBrokerShowsItsSilenceAndItsReport() {
        BrokerInfo.Builder broker =
                BrokerInfo.newBuilder().setId(1).setState(BrokerState.UNFENCED).setCordoned(true);
        broker.getObservedBuilder()
                .setSilent(true)
                .getVitalsBuilder()
                .setRecentLapses(8)
                .setRecentOverlaps(1)
                .setDataFreeBytes(1_500_000_000L)
                .setDataTotalBytes(20_000_000_000L);
        controller.brokers.add(broker.build());

        assertThat(muster("brokers list -o wide").out())
                .contains("UNFENCED, silent, cordoned", "8 lapses, 1 overlap", "1.5 of 20.0 GB");
    }
}
