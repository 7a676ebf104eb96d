package io.muster.it.quorum;

import static io.muster.it.ProcessCluster.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.Credentials;
import io.muster.client.MusterClient;
import io.muster.client.transport.Channels;
import io.muster.it.Certificates;
import io.muster.it.Distribution;
import io.muster.it.ProcessCluster;
import io.muster.it.Witness;
import io.muster.members.LiveMember;
import io.muster.security.Identity;
import io.muster.testkit.process.NodeHosts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One voter becomes three and five, and the first three go. No other node restarts for that, and every config names only voter 1. */
@Tag("quorum-2")
class GrowingQuorumIT {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final int VOTERS = 6;
    private static final int[] BROKERS =
            IntStream.rangeClosed(VOTERS + 1, VOTERS + 10).toArray();

    @TempDir
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    private final List<String> created = new ArrayList<>();
    private Map<String, String> operator = Map.of();
    private String servers = "";

    private String muster(String words) {
        Distribution.Result result =
                Distribution.run(LIMIT, operator, (words + " --bootstrap " + servers + " --timeout 90s").split(" "));
        assertThat(result.exitCode()).as(result.all()).isZero();
        return result.out();
    }

    private void change(ProcessCluster cluster, String words) {
        muster("quorum " + words);
        String name = "after-" + created.size();
        cluster.create(name, 2, 1);
        created.add(name);
    }

    private static String listener(ProcessCluster cluster, int id) {
        return id + " --listener " + cluster.node(id).endpoint();
    }

    private static List<String> lapses(ProcessCluster cluster) {
        return IntStream.of(BROKERS)
                .boxed()
                .flatMap(id -> cluster.node(id).lapses().stream())
                .toList();
    }

    @Test
    void brokersAndAClientFollowTheVotersOnTheirFirstConfig() throws Exception {
        Certificates certificates =
                Certificates.issue(dir.resolve("certificates"), VOTERS + BROKERS.length, NodeHosts.LOOPBACK);
        operator = Map.of("MUSTER_CONFIG", certificates.config(Certificates.ANNA));
        try (Identity anna = certificates.identity(Certificates.ANNA);
                Credentials credentials = Credentials.read(Path.of(certificates.config(Certificates.ANNA)));
                ProcessCluster cluster = ProcessCluster.prepare(
                        dir, 1, VOTERS - 1 + BROKERS.length, witness.nodeArgs(), certificates.required(PATIENT))) {
            cluster.connectWith(Channels.tls(anna));
            cluster.setPatience(LIMIT);
            servers = IntStream.rangeClosed(1, VOTERS)
                    .mapToObj(id -> cluster.node(id).endpoint())
                    .collect(Collectors.joining(","));
            for (int id = 2; id <= VOTERS; id++) {
                VotersIT.configure(
                        cluster.node(id),
                        Map.of("process.roles", "controller", "quorum.listener", "127.0.0.1:" + cluster.freePort()));
            }
            VotersIT.configure(cluster.node(1), Map.of("process.roles", "controller"));
            IntStream.rangeClosed(1, VOTERS).forEach(id -> cluster.node(id).start());
            IntStream.of(BROKERS).forEach(id -> cluster.node(id).start());
            cluster.awaitUnfenced(BROKERS);
            cluster.create("orders", 20, 2);
            try (MusterClient client = MusterClient.connect(cluster.node(1).endpoint(), LIMIT, credentials)) {
                change(cluster, "add-voter " + listener(cluster, 2));
                change(cluster, "add-voter " + listener(cluster, 3));
                List<String> earlierLapses = lapses(cluster);

                change(cluster, "add-voter " + listener(cluster, 4));
                change(cluster, "add-voter " + listener(cluster, 5));
                change(cluster, "replace-voter 1 " + listener(cluster, 6));
                change(cluster, "remove-voter 2");
                change(cluster, "remove-voter 3");

                IntStream.rangeClosed(1, 3).forEach(id -> cluster.node(id).destroy());
                witness.seesAllServedByOneOwner(cluster);
                assertThat(lapses(cluster)).isEqualTo(earlierLapses);
                cluster.awaitThat(
                        "health names the outdated configs",
                        () -> Distribution.run(LIMIT, operator, "health", "--bootstrap", servers)
                                .out()
                                .contains("controller.quorum.bootstrap.servers="));
                List<LiveMember> before = client.membership().members();

                restart(cluster, 4);
                cluster.awaitCanStop(5);
                restart(cluster, BROKERS);

                cluster.awaitUnfenced(BROKERS);
                witness.seesAllServedByOneOwner(cluster);
                cluster.awaitThat(
                        "the client sees the new processes",
                        () -> client.membership().members().stream()
                                        .filter(member -> !before.contains(member))
                                        .count()
                                == BROKERS.length);
                assertThat(client.routes().resources()).containsAll(created);
            }
        }
    }

    private static void restart(ProcessCluster cluster, int... ids) {
        for (int id : ids) {
            cluster.node(id).stop();
            cluster.node(id).start();
        }
    }
}
