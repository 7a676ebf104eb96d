package io.muster.agent.core.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Workload;
import io.muster.agent.script.IdleWorkload;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.broker.BrokerLimits;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ElectionEntriesTest {
    private static final long MINUTE_NS = Duration.ofMinutes(1).toNanos();
    private static final Workload UNUSED = new IdleWorkload();

    private final ElectionEntries entries = new ElectionEntries();

    private void assertOverloaded(long nowNs, String message) {
        assertThatThrownBy(() -> entries.open("primary", UNUSED, nowNs))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        MusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED));
    }

    @Test
    void theNumberOfOpenEntriesIsLimited() {
        for (int i = 0; i < BrokerLimits.ENTRIES_MAX; i++) {
            entries.open("role-" + i, UNUSED, 0);
        }
        assertOverloaded(MINUTE_NS, "takes part in 256 elections");

        entries.close(entries.open().get(0));

        assertThat(entries.open("primary", UNUSED, MINUTE_NS)).isIn(entries.open());
    }

    @Test
    void theRateIsLimitedInASlidingMinuteAndRefusalsDoNotCount() {
        for (int i = 0; i < ElectionEntries.PER_MINUTE_MAX; i++) {
            entries.close(entries.open("primary", UNUSED, i));
        }
        assertOverloaded(MINUTE_NS - 1, "600 times in the last minute");

        entries.close(entries.open("primary", UNUSED, MINUTE_NS));

        assertOverloaded(MINUTE_NS, "600 times in the last minute");
    }

    @Test
    void closingAnEntryAgainLeavesItsSuccessorOpen() {
        ElectionEntry first = entries.open("primary", UNUSED, 0);
        entries.close(first);
        ElectionEntry second = entries.open("primary", UNUSED, 0);

        entries.close(first);

        assertThat(entries.open()).containsExactly(second);
        assertThat(second.ref().getId()).isGreaterThan(first.ref().getId());
    }

    @Test
    void anEntryAfterTheEndOfTheAgentHasAlreadyLeft() {
        ElectionEntry earlier = entries.open("primary", UNUSED, 0);

        entries.end();

        assertThat(earlier.left()).isDone();
        assertThat(entries.open("primary", UNUSED, 0).left()).isDone();
    }
}
