package io.muster.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostLookupTest {
    @Test
    void noSpellingRepeatsWhileTheJvmCachesIt() {
        assertThat(LongStream.range(-15, 16).mapToObj(second -> HostLookup.spelling("pod-1.eu", second)))
                .doesNotHaveDuplicates()
                .allMatch("pod-1.eu"::equalsIgnoreCase);
    }

    @Test
    void literalsKeepTheirSpelling() {
        for (String literal : List.of("127.0.0.1", "fe80::1%eth0")) {
            assertThat(HostLookup.spelling(literal, 63)).isEqualTo(literal);
        }
    }

    /** Pins the JDK's behaviour, in a JVM whose cache never expires. */
    @Test
    void aNewAddressIsFoundAlthoughTheJvmCachesTheOldOne(@TempDir Path dir) throws Exception {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djdk.net.hosts.file=" + dir.resolve("hosts"),
                        "-Dsun.net.inetaddr.ttl=-1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Lookups.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .endsWith(
                        "JVM: broker/127.0.0.1",
                        "Muster: broker/127.0.0.2",
                        "one spelling: Exact.Test/127.0.0.3",
                        "tried first: [127.0.0.3, 127.0.0.4]");
    }

    static final class Lookups {
        public static void main(String[] args) throws Exception {
            publish("127.0.0.1");
            InetAddress old = InetAddress.getAllByName("broker")[0];
            assertThat(HostLookup.resolve("broker")).containsExactly(old);
            publish("127.0.0.2");
            InetAddress fresh = await().until(() -> HostLookup.resolve("broker")[0], found -> !found.equals(old));
            System.out.println("JVM: " + InetAddress.getAllByName("broker")[0]);
            System.out.println("Muster: " + fresh);
            System.out.println("one spelling: " + HostLookup.resolve("Exact.Test")[0]);
            Set<String> first = new TreeSet<>();
            for (int i = 0; i < 100; i++) {
                first.add(HostLookup.inConnectOrder(new HostPort("Exact.Test", 1))
                        .get(0)
                        .getAddress()
                        .getHostAddress());
            }
            System.out.println("tried first: " + first);
        }

        /** The JDK's hosts file is case-sensitive, so it needs every spelling to act like DNS. */
        private static void publish(String address) throws IOException {
            String names = LongStream.range(0, 64)
                    .mapToObj(second -> HostLookup.spelling("broker", second))
                    .collect(Collectors.joining(" "));
            Files.writeString(
                    Path.of(System.getProperty("jdk.net.hosts.file")),
                    address + " " + names + "\n127.0.0.3 Exact.Test\n127.0.0.4 Exact.Test\n");
        }
    }
}
