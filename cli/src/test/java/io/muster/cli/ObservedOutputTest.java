package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionStatus;
import io.muster.rpc.v1.ReplicaStatus.State;
import org.junit.jupiter.api.Test;

/** Unless a test adds an observed status, the controller replies like one of an earlier release. */
class ObservedOutputTest extends ControllerCommandTest {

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
