package io.muster.security;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class RefusalsTest {
    @Test
    void handshakeThatTheClientCancelsIsNotARefusal() {
        assertThat(
                        Refusals.ofHandshake(
                                new SSLHandshakeException(
                                        "Insufficient buffer remaining for AEAD cipher fragment (2). Needs to be more than tag size (16)")))
                .isEmpty();
        assertThat(Refusals.ofHandshake(new SSLHandshakeException("expired"))).contains("expired");
    }
}
