package io.muster.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class SocketPairTest {
    private static final InetSocketAddress SERVER = new InetSocketAddress("127.0.0.1", 9090);

    private static String from(InetAddress client, int port) {
        return SocketPair.format(new InetSocketAddress(client, port), SERVER).orElseThrow();
    }

    private static InetAddress ipv6(String hex, int scope) throws Exception {
        return Inet6Address.getByAddress("host" + scope, HexFormat.of().parseHex(hex), scope);
    }

    @Test
    void anIpv4AddressEqualsItsMappedForm() throws Exception {
        assertThat(from(SERVER.getAddress(), 7))
                .isEqualTo(from(ipv6("00000000000000000000ffff7f000001", 0), 7))
                .as("nodes of different versions compare this text")
                .isEqualTo("00000000000000000000ffff7f000001:7,00000000000000000000ffff7f000001:9090");
    }

    @Test
    void portsCountButScopesAndNamesDoNot() throws Exception {
        String linkLocal = "fe800000000000000000000000000001";
        assertThat(from(ipv6(linkLocal, 1), 7))
                .isEqualTo(from(ipv6(linkLocal, 2), 7))
                .isNotEqualTo(from(ipv6(linkLocal, 1), 8));
    }

    @Test
    void unknownAddressesMatchNothing() {
        assertThat(SocketPair.format(null, SERVER)).isEmpty();
        assertThat(SocketPair.format(SERVER, InetSocketAddress.createUnresolved("localhost", 1)))
                .isEmpty();
    }
}
