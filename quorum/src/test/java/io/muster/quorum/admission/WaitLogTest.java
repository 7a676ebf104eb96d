package io.muster.quorum.admission;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class WaitLogTest {
    private final WaitLog log = new WaitLog(0);

    @Test
    void votersThatStartSecondsApartCauseNoWarning() {
        assertThat(at(0, "waiting for 2, 3")).isEmpty();
        assertThat(at(1, "waiting for 2, 3")).contains(Level.INFO);
        assertThat(at(2, "waiting for 2, 3")).isEmpty();
        assertThat(at(9, "waiting for 3")).contains(Level.INFO);
    }

    @Test
    void aLongWaitIsAWarningOnceAMinuteAndWhenItsReasonChanges() {
        assertThat(at(1, "waiting for 2, 3")).contains(Level.INFO);
        assertThat(at(10, "waiting for 2, 3")).contains(Level.WARN);
        assertThat(at(69, "waiting for 2, 3")).isEmpty();
        assertThat(at(70, "waiting for 2, 3")).contains(Level.WARN);
        assertThat(at(71, "waiting for 3")).contains(Level.WARN);
    }

    private Optional<Level> at(int second, String reason) {
        return log.levelFor(reason, SECONDS.toNanos(second));
    }
}
