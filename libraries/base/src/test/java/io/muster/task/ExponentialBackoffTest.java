package io.muster.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExponentialBackoffTest {
    @Test
    void doublesUpToTheLimit() {
        assertThat(IntStream.rangeClosed(-1, 5).mapToLong(new ExponentialBackoff(3, 13)::delay))
                .containsExactly(0L, 0L, 3L, 6L, 12L, 13L, 13L);
        assertThat(new ExponentialBackoff(5, 2).delay(1)).isEqualTo(2);
    }

    @Test
    void doesNotOverflow() {
        for (int failures : new int[] {63, 64, 65, Integer.MAX_VALUE}) {
            assertThat(new ExponentialBackoff(2, Long.MAX_VALUE).delay(failures))
                    .isEqualTo(Long.MAX_VALUE);
            assertThat(new ExponentialBackoff(0, 10).delay(failures)).isZero();
        }
    }

    @Test
    void jitterSpreadsTheDelaysEvenAtTheLimit() {
        var backoff = new ExponentialBackoff(1, 6);
        var random = new SplittableRandom(1);

        assertThat(Stream.generate(() -> backoff.delay(9, random)).limit(100)).containsOnly(3L, 4L, 5L, 6L);
        assertThat(backoff.delay(0, random)).isZero();
    }

    @Test
    void rejectsNegativeDelays() {
        assertThatIllegalArgumentException().isThrownBy(() -> new ExponentialBackoff(-1, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> new ExponentialBackoff(1, -1));
    }
}
