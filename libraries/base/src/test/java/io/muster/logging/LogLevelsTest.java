package io.muster.logging;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogLevelsTest {
    @Test
    void aDefaultDoesNotReplaceALevelThatIsSet() {
        LogLevels.adjust(levels -> {
            levels.setDefault("levels.library.chosen", "WARN");
            levels.setDefault("levels.library", "OFF");
            levels.setDefault("levels.library.chosen", "OFF");
        });

        assertThat(LoggerFactory.getLogger("levels.library.other").isErrorEnabled())
                .isFalse();
        assertThat(LoggerFactory.getLogger("levels.library.chosen").isWarnEnabled())
                .isTrue();
    }
}
