package io.muster.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "h:1",
                "node-1.example:9090",
                "[::1]:9090",
                "[2001:db8::7]:7",
                "10.0.0.1:65535",
                "a1.b2.c:80",
                "A:1"
            })
    void readsWhatItPrints(String text) {
        assertThat(HostPort.parse(text)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "h",
                "h:",
                "h:x",
                "h:0",
                "h:65536",
                "h:-1",
                "h:+1",
                "h:99999999999",
                "::1:80",
                "a b:80",
                "http://h:80",
                "my_host:80",
                "h\u00f6st:80",
                "a..b:80",
                "-a:80",
                "a-:80",
                "1.2.3:80",
                "300.1.1.1:80",
                "[h]:80",
                "[300.1.1.1]:80",
                "[]:80",
                "[::1:80",
                "::1]:80",
                "[:::1]:80",
                "[::1]",
                "h#1:80",
                "h?:80",
                "h%41:80",
                "user@h:80",
                "h\u0000:80",
                "${x}:80"
            })
    void refusesWhatALibraryWouldRefuseLater(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> HostPort.parse(text));
    }

    @Test
    void anIpv4AddressMayBeInBrackets() {
        assertThat(HostPort.parse("[10.0.0.1]:9090")).hasToString("10.0.0.1:9090");
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 254})
    void namesThatNoNameServerKnowsAreRefused(int length) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HostPort.parse("a".repeat(length) + ":80"))
                .withMessageContaining("too long");
    }

    @Test
    void allInterfacesClashWithEach() {
        assertThat(HostPort.parse(":80").clashesWith(HostPort.parse("h:80"))).isTrue();
        assertThat(HostPort.parse("g:80").clashesWith(HostPort.parse("h:80"))).isFalse();
        assertThat(HostPort.parse(":80").clashesWith(HostPort.parse("h:81"))).isFalse();
    }
}
