package io.muster.cli.command.status;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.StatusReport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthCommandTest {
    @ParameterizedTest
    @CsvSource({"0, 0, true", "12, 0, false", "0, 12, false"})
    void aWaitEndsWhenAllPartitionsAreServed(int unserved, int unknown, boolean ends) {
        StatusReport.Builder report = StatusReport.newBuilder();

        report.getClusterBuilder().getObservedBuilder().setUnserved(unserved).setUnknown(unknown);

        assertThat(new HealthCommand().endsWait(report.build(), 0)).isEqualTo(ends);
    }

    @Test
    void steadyMovesEndAWaitAfterTenHealthySeconds() {
        StatusReport.Builder report = StatusReport.newBuilder();
        report.getClusterBuilder().getObservedBuilder().setUnserved(1);
        StatusReport moving = report.build();
        StatusReport critical = report.setHealth(Finding.Severity.CRITICAL).build();
        HealthCommand command = new HealthCommand();

        assertThat(command.endsWait(moving, 0)).isFalse();
        assertThat(command.endsWait(critical, SECONDS.toNanos(4))).isFalse();
        assertThat(command.endsWait(moving, SECONDS.toNanos(5))).isFalse();
        assertThat(command.endsWait(moving, SECONDS.toNanos(14))).isFalse();
        assertThat(command.endsWait(moving, SECONDS.toNanos(15))).isTrue();
    }
}
