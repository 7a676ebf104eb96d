package io.muster.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErrorStatusTest {
    @ParameterizedTest
    @ValueSource(strings = {"x", "%", "€", "😀"})
    void anErrorThatQuotesHugeInputFitsTheTrailers(String character) {
        var error =
                new MusterException(ErrorCode.NOT_FOUND, "There is no " + character.repeat(10_000) + "; list them.");
        String sent = String.valueOf(ErrorStatus.of(error, "").getStatus().getDescription());
        assertThat(sent).startsWith("There is no ").endsWith("; list them.");
        assertThat(3 * sent.getBytes(StandardCharsets.UTF_8).length).isLessThan(7_000);
        assertThat(StandardCharsets.UTF_8.newEncoder().canEncode(sent)).isTrue();
    }
}
