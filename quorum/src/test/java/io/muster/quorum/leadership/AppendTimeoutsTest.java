package io.muster.quorum.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;

class AppendTimeoutsTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 1);
    private final AppendTimeouts timeouts = new AppendTimeouts(clock::get);
    private final List<Object> events = new ArrayList<>();

    @Test
    void aTaskRunsOnceWhenItIsDue() {
        timeouts.onTimeout(TimeDuration.ONE_SECOND, () -> events.add("first"), events::add);
        timeouts.runDue();
        clock.addAndGet(SECOND_NS - 1);
        timeouts.onTimeout(TimeDuration.ONE_SECOND, () -> events.add("second"), events::add);
        timeouts.runDue();
        assertThat(events).isEmpty();

        clock.incrementAndGet();
        timeouts.runDue();
        timeouts.runDue();

        assertThat(events).containsExactly("first");
        assertThat(timeouts.getTaskCount()).isEqualTo(1);
    }

    @Test
    void aFailureIsReportedAndDelaysNoOtherTask() {
        var failure = new IOException("planted");
        timeouts.onTimeout(
                TimeDuration.ONE_SECOND,
                () -> {
                    throw failure;
                },
                events::add);
        timeouts.onTimeout(TimeDuration.ONE_SECOND, () -> events.add("second"), events::add);
        clock.addAndGet(SECOND_NS);

        timeouts.runDue();

        assertThat(events).containsExactly(failure, "second");
    }
}
