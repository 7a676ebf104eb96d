package io.muster.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OneLineTest {
    @Test
    void ordinaryTextStaysAsItIs() {
        for (String text : new String[] {"", "orders/3", "dätä, 東京 \uD83D\uDE00", "a\\nb"}) {
            assertThat(OneLine.is(text)).as(text).isTrue();
            assertThat(OneLine.of(text)).isSameAs(text);
        }
    }

    @Test
    void lineBreaksTerminalEscapesAndTurnedTextAreEscaped() {
        assertThat(OneLine.of("x\r\n2026 ERROR forged\u001b[31m\u2028\u202e\u0085"))
                .isEqualTo("x\\r\\n2026 ERROR forged\\u001b[31m\\u2028\\u202e\\u0085");
        assertThat(OneLine.of("\n".repeat(100), 5)).hasSize(5);
    }
}
