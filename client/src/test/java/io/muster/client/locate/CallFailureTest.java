package io.muster.client.locate;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.Channels;
import java.net.SocketException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallFailureTest {
    @ParameterizedTest
    @ValueSource(strings = {"certificate_unknown", "bad_certificate", "certificate_expired", "unknown_ca"})
    void anAlertAboutTheCertificateIsARefusal(String alert) {
        assertThat(CallFailure.isRefusedCertificate(broken("Received fatal alert: " + alert)))
                .isTrue();
    }

    @Test
    void otherFailuresOfTlsAreNot() {
        assertThat(CallFailure.isRefusedCertificate(broken("Received fatal alert: protocol_version")))
                .isFalse();
        assertThat(CallFailure.isRefusedCertificate(Status.UNAVAILABLE.asRuntimeException()))
                .isFalse();
    }

    private static StatusRuntimeException broken(String message) {
        return Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(new SSLHandshakeException(message))
                .asRuntimeException();
    }

    @Test
    void aMissingRouteIsAConnectFailureAndAResetIsNot() {
        ManagedChannel channel = Channels.plain().to("127.0.0.1:1").build();
        try {
            assertThat(CallFailure.isConnectFailure(unavailable("Network is unreachable"), channel))
                    .isTrue();
            assertThat(CallFailure.isConnectFailure(unavailable("Connection reset"), channel))
                    .isFalse();
        } finally {
            channel.shutdownNow();
        }
    }

    private static StatusRuntimeException unavailable(String socketError) {
        return Status.UNAVAILABLE.withCause(new SocketException(socketError)).asRuntimeException();
    }
}
