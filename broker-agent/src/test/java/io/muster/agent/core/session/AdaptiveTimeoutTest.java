package io.muster.agent.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
    private final AdaptiveTimeout timeout = new AdaptiveTimeout(500, 4_000, new SplittableRandom(1));

    @Test
    void jitterNeverShortensTheTimeout() {
        timeout.onResponse(20);
        assertThat(LongStream.generate(timeout::nextNs).limit(300).distinct())
                .hasSizeGreaterThan(50)
                .allMatch(ns -> ns >= 500 && ns <= 600);
    }

    @Test
    void risesImmediatelyAndDecaysSlowly() {
        timeout.onResponse(1_000);
        assertThat(timeout.nextNs()).isBetween(2_000L, 2_400L);
        timeout.onResponse(0);
        assertThat(timeout.nextNs()).isBetween(1_500L, 1_800L);
        for (int i = 0; i < 10; i++) {
            timeout.onResponse(0);
        }
        assertThat(timeout.nextNs()).isBetween(500L, 600L);
    }

    @Test
    void backsOffFromTheSecondTimeoutUntilAResponseArrives() {
        timeout.onTimeout();
        assertThat(timeout.nextNs()).isBetween(500L, 600L);
        timeout.onTimeout();
        assertThat(timeout.nextNs()).isBetween(1_000L, 1_200L);
        for (int i = 0; i < 200; i++) {
            timeout.onTimeout();
        }
        assertThat(timeout.nextNs()).isEqualTo(4_000);
        timeout.onResponse(1);
        assertThat(timeout.nextNs()).isBetween(500L, 600L);
    }
}
