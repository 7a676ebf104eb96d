package io.muster.it.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Workloads;
import io.muster.it.jvm.CapturedLog;
import io.muster.testkit.Rehearsal;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("applications-4")
class QuietRehearsalTest {
    @Test
    void intendedFaultsAreNotLogged() {
        try (CapturedLog log = new CapturedLog()) {
            var result = Rehearsal.of(broker -> Workloads.periodic(broker.scheduler(), Duration.ofSeconds(5), _ -> {}))
                    .seeds(1, 2)
                    .duration(Duration.ofMinutes(1))
                    .run();

            assertThat(result.faults()).isPositive();
            assertThat(log.containing("")).isEmpty();
        }
    }
}
