package io.muster.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallerTest {
    @ParameterizedTest
    @CsvSource({"100000, true, true", "auto, true, false", "7, false, false"})
    void theSharedCertificateSpeaksOnlyForBrokers(String name, boolean asBroker, boolean asVoter) {
        Caller.in(Context.ROOT, new Principal("test", Principal.Kind.NODE, name))
                .run(() -> {
                    assertThat(Caller.maySpeakFor(100_000)).isEqualTo(asBroker);
                    assertThat(Caller.maySpeakForVoter(100_000)).isEqualTo(asVoter);
                });
    }
}
