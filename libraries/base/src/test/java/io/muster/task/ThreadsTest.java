package io.muster.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;

class ThreadsTest {
    @Test
    void daemonsHaveTheNameThatWasAskedFor() {
        ThreadFactory same = Threads.daemons("x");
        ThreadFactory numbered = Threads.numberedDaemons("x-");
        assertThat(same.newThread(() -> {}))
                .matches(Thread::isDaemon)
                .extracting(Thread::getName)
                .isEqualTo("x");
        assertThat(same.newThread(() -> {}).getName()).isEqualTo("x");
        assertThat(numbered.newThread(() -> {}).getName()).isEqualTo("x-1");
        assertThat(numbered.newThread(() -> {}))
                .matches(Thread::isDaemon)
                .extracting(Thread::getName)
                .isEqualTo("x-2");
    }
}
