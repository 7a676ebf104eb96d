package io.muster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.api.Test;

class ConnectionLimiterTest {
    private final EmbeddedChannel listener = new EmbeddedChannel(new ConnectionLimiter(3, 2));

    private static Channel from(String address) {
        return new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(address, 1);
            }
        };
    }

    private boolean admitted(Channel connection) {
        listener.writeInbound(connection);
        boolean through = listener.readInbound() == connection;
        assertThat(connection.isOpen()).isEqualTo(through);
        return through;
    }

    @Test
    void connectionsAreBoundedForOneAddressAndForAll() {
        Channel first = from("10.0.0.1");
        assertThat(admitted(first)).isTrue();
        assertThat(admitted(from("10.0.0.1"))).isTrue();
        assertThat(admitted(from("10.0.0.1"))).as("a third from there").isFalse();
        assertThat(admitted(from("10.0.0.2"))).as("another address").isTrue();
        assertThat(admitted(from("10.0.0.3"))).as("a fourth in all").isFalse();

        first.close().syncUninterruptibly();
        assertThat(admitted(from("10.0.0.1"))).as("room again").isTrue();
    }
}
