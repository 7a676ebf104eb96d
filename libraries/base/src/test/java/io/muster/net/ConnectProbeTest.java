package io.muster.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;

class ConnectProbeTest {
    private static final int TIMEOUT_MS = 800;

    @Test
    void closedPortRefusesAndAnOpenOneDoesNot() throws IOException {
        InetAddress here = InetAddress.getByName("127.0.0.1");
        int port;
        try (ServerSocket listener = new ServerSocket()) {
            listener.bind(new InetSocketAddress(here, 0));
            port = listener.getLocalPort();
            assertThat(ConnectProbe.at(here, port, TIMEOUT_MS)).isEqualTo(ConnectProbe.ACCEPTED);
        }
        assertThat(ConnectProbe.at(here, port, TIMEOUT_MS)).isEqualTo(ConnectProbe.REFUSED);
    }

    @Test
    void onlyTheKindOfTheExceptionTellsARefusal() {
        assertThat(ConnectProbe.isRefusal(new ConnectException("Verbindungsaufbau abgelehnt")))
                .isTrue();
        assertThat(ConnectProbe.isRefusal(new SocketTimeoutException("refused")))
                .isFalse();
        assertThat(ConnectProbe.isRefusal(new NoRouteToHostException("refused")))
                .isFalse();
        assertThat(ConnectProbe.isRefusal(new IOException("Connection refused")))
                .isFalse();
    }
}
