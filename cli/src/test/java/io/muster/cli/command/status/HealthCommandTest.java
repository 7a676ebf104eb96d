package io.muster.cli.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.rpc.v1.ClusterStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthCommandTest {
    @ParameterizedTest
    @CsvSource({"7, 0, 0, true", "7, 12, 0, false", "7, 0, 12, false", "5, 0, 12, true", "5, 12, 0, false"})
    void aWaitEndsWhenAllPartitionsAreServed(int formatLevel, int unserved, int unknown, boolean ends) {
        ClusterStatus.Builder cluster = ClusterStatus.newBuilder();
        cluster.getQuorumBuilder().setFormatLevel(formatLevel);
        cluster.getObservedBuilder().setUnserved(unserved).setUnknown(unknown);

        assertThat(HealthCommand.isServed(cluster.build())).isEqualTo(ends);
    }
}
