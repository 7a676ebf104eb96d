package io.muster.task;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PauseDetectorTest {
    private final PauseDetector pauses = new PauseDetector(10);

    @Test
    void aGapBetweenTicksIsAPause() {
        assertThat(pauses.tick(-5)).isTrue();
        assertThat(pauses.tick(5)).isFalse();
        assertThat(pauses.isOverdue(15)).isFalse();
        assertThat(pauses.isOverdue(16)).isTrue();
        assertThat(pauses.tick(16)).isTrue();
        assertThat(pauses.isOverdue(19)).isFalse();
    }

    @Test
    void aLateCheckIsNotExcusedTwiceInARow() {
        assertThat(pauses.excuses(0, 10)).isFalse();
        assertThat(pauses.excuses(20, 31)).isTrue();
        assertThat(pauses.excuses(40, 51)).isFalse();
        assertThat(pauses.excuses(60, 71)).isTrue();
    }
}
