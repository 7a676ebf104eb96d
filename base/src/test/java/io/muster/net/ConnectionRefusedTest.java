package io.muster.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ConnectionRefusedTest {
    private static final int TIMEOUT_MS = 800;

    @Test
    void closedPortRefusesAndAnOpenOneDoesNot() throws IOException {
        InetAddress here = InetAddress.getByName("127.0.0.1");
        int port;
        try (ServerSocket listener = new ServerSocket()) {
            listener.bind(new InetSocketAddress(here, 0));
            port = listener.getLocalPort();
            assertThat(ConnectionRefused.isAt(here, port, TIMEOUT_MS)).isFalse();
        }
        assertThat(ConnectionRefused.isAt(here, port, TIMEOUT_MS)).isTrue();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback address 127.0.0.2")
    void oneAddressThatAnswersIsEnoughForNoRefusal() throws IOException {
        InetAddress other = InetAddress.getByName("127.0.0.2");
        int port;
        try (ServerSocket listener = new ServerSocket()) {
            listener.bind(new InetSocketAddress(other, 0));
            port = listener.getLocalPort();
            assertThat(ConnectionRefused.isEverywhere("127.0.0.1", port, List.of(), TIMEOUT_MS))
                    .isTrue();
            assertThat(ConnectionRefused.isEverywhere("127.0.0.1", port, List.of(other), TIMEOUT_MS))
                    .as("it answered at 127.0.0.2, and listens there still")
                    .isFalse();
        }
        assertThat(ConnectionRefused.isEverywhere("127.0.0.1", port, List.of(other), TIMEOUT_MS))
                .isTrue();
    }

    @Test
    void nameThatMeansNothingIsNoRefusal() throws IOException {
        assertThat(ConnectionRefused.resolve("no-such-name.invalid")).isEmpty();
        assertThat(ConnectionRefused.isEverywhere(
                        "no-such-name.invalid", 9, Set.of(InetAddress.getByName("127.0.0.1")), TIMEOUT_MS))
                .isFalse();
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
