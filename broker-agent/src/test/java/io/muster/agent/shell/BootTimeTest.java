package io.muster.agent.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootTimeTest {
    @Test
    void aClockThatTicksInWholeSecondsIsNotUsed(@TempDir Path dir) throws IOException {
        Path uptime = dir.resolve("uptime");
        BootTime clock = new BootTime(uptime);

        Files.writeString(uptime, "100.0 7.0\n");
        assertThat(clock.getAsLong()).isNegative();
        Files.writeString(uptime, "101.00 7.00\n");
        assertThat(clock.getAsLong()).isNegative();

        Files.writeString(uptime, "101.50 7.00\n");
        assertThat(clock.getAsLong()).isEqualTo(101_500_000_000L);
        Files.writeString(uptime, "102.00 7.00\n");
        assertThat(clock.getAsLong()).isEqualTo(102_000_000_000L);
    }
}
