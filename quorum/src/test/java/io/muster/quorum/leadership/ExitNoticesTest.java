package io.muster.quorum.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ExitNoticesTest {
    private final ExitNotices exits = new ExitNotices();

    @Test
    void onlyANewProcessCancelsANotice() {
        exits.heard("2", "old", true, 0);
        exits.heard("2", "old", false, 1);
        assertThat(exits.isExiting("2", 2)).as("after a late message").isTrue();
        assertThat(exits.isExiting("2-a", 2)).as("its replacement").isFalse();

        exits.heard("2", "new", false, 3);
        assertThat(exits.isExiting("2", 4)).isFalse();
    }

    @Test
    void aNoticeThatIsNotRepeatedExpires() {
        exits.heard("2", "old", true, 0);
        assertThat(exits.isExiting("2", TimeUnit.SECONDS.toNanos(14))).isTrue();
        assertThat(exits.isExiting("2", TimeUnit.SECONDS.toNanos(15))).isFalse();
    }
}
