package io.muster.agent.core.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ApplicationTextTest {
    @Test
    void nothingIsEmpty() {
        assertThat(ApplicationText.line(null)).isEmpty();
        assertThat(ApplicationText.line("")).isEmpty();
    }

    @Test
    void isOneLineThatForgesNoOther() {
        assertThat(ApplicationText.line("disk full\n2026-01-01 INFO all is well\r\u001b[2J\u2028\u202e."))
                .isEqualTo("disk full 2026-01-01 INFO all is well  [2J  .");
    }

    @Test
    void isCutAtTheLimitAndSaysSo() {
        assertThat(ApplicationText.line("x".repeat(300))).isEqualTo("x".repeat(300));
        assertThat(ApplicationText.line("x".repeat(10_000_000)))
                .isEqualTo("x".repeat(299) + "…")
                .hasSize(ApplicationText.MAX_CHARS);
    }

    @Test
    void hasNoSecretEvenIfTheLimitCutsItsUrl() {
        assertThat(ApplicationText.line("no driver for jdbc:x://db?password=s3c"))
                .doesNotContain("s3c");
        assertThat(ApplicationText.line("x".repeat(280) + " pg://app:s3c" + "y".repeat(50) + "@db"))
                .endsWith(" pg://REDACTED@db");
    }

    @Test
    void hasNoHalvesOfCharacters() {
        assertThat(ApplicationText.line("a\ud83dz")).isEqualTo("a z");
        for (int before = 290; before <= 300; before++) {
            String cut = ApplicationText.line("x".repeat(before) + "😀".repeat(10));
            assertThat(cut).hasSizeLessThanOrEqualTo(ApplicationText.MAX_CHARS);
            assertThat(new String(cut.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8))
                    .isEqualTo(cut);
        }
    }
}
