package io.muster.agent.core.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.status.RenewalGap;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RenewalGapsTest {
    private final RenewalGaps gaps = new RenewalGaps();

    private String advice(long lengthMs, int minute) {
        long nowNs = Duration.ofMinutes(minute).toNanos();
        gaps.add(lengthMs, nowNs);
        return new RenewalGap(lengthMs, gaps.recurringMs(nowNs)).describe("Broker 1");
    }

    @Test
    void onlyALengthThatRecursIsAReasonForALongerSession() {
        assertThat(advice(14_268, 0)).isEqualTo("Broker 1 had no lease renewal for 14.3 s, and stopped serving.");
        assertThat(advice(2_400, 30)).contains("Gaps of 2400 ms recur", "broker.session.timeout.ms=5000");
        assertThat(advice(2_400, 100)).doesNotContain("settings set");
    }
}
