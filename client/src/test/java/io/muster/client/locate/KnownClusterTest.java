package io.muster.client.locate;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.transport.Channels;
import io.muster.net.HostLookup;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownClusterTest {
    @Test
    @Tag("quorum-7")
    void theFormerAddressOfABootstrapNodeCannotLeadToAnotherCluster(@TempDir Path dir) throws Exception {
        Process child = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-Djdk.net.hosts.file=" + Files.writeString(dir.resolve("hosts"), "127.0.0.1 pod.test\n"),
                        "-Dsun.net.inetaddr.ttl=0",
                        "--class-path=" + System.getProperty("java.class.path"),
                        Client.class.getName())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(child.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(child.inputReader().lines().filter(line -> line.startsWith("member of ")))
                    .containsExactly("member of own: true", "member of other: false", "member of own: true");
        } finally {
            child.destroyForcibly();
        }
    }

    @Test
    void aRetiredVotersAddressCannotLeadToAnotherCluster() {
        HostPort first = new HostPort("127.0.0.1", 1);
        var own = DescribeNodeReply.newBuilder().setClusterId("own").build();
        var other = DescribeNodeReply.newBuilder().setClusterId("other").build();
        try (var client = new KnownCluster(List.of(first), Channels.plain());
                var node = KnownCluster.ofNode("own", new VoterView(List.of(first.toString())), Channels.plain())) {
            assertThat(client.isMember(first, own)).isTrue();
            client.voters().name(List.of("127.0.0.1:1", "127.0.0.1:2"));
            client.voters().name(List.of("127.0.0.1:2"));

            assertThat(client.isMember(first, other)).isFalse();
            assertThat(node.isMember(first, other)).isFalse();
            assertThat(node.isMember(first, own)).isTrue();
        }
    }

    static final class Client {
        private static final HostPort POD = new HostPort("pod.test", 1);

        public static void main(String[] args) throws Exception {
            try (var cluster = new KnownCluster(List.of(POD), Channels.plain())) {
                HostLookup.lastKnown(POD.host());
                answer(cluster, "own");
                Files.writeString(Path.of(System.getProperty("jdk.net.hosts.file")), "");
                while (resolves()) {
                    Thread.onSpinWait();
                }
                answer(cluster, "other");
                answer(cluster, "own");
            }
        }

        private static boolean resolves() throws UnknownHostException {
            HostLookup.lastKnown(POD.host());
            return !HostLookup.isStale(POD.host());
        }

        private static void answer(KnownCluster cluster, String id) {
            var reply = DescribeNodeReply.newBuilder().setClusterId(id).build();
            System.out.println("member of " + id + ": " + cluster.isMember(POD, reply));
        }
    }
}
