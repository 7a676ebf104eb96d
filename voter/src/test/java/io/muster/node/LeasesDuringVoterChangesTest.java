package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.client.locate.NodeQuestions;
import io.muster.client.transport.Channels;
import io.muster.config.ports.FreePorts;
import io.muster.config.ports.PortBlock;
import io.muster.net.HostPort;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node 1 is the initial voter and the only bootstrap server of broker 2. Nodes 3 and 4 become voters without being brokers. */
@Tag("quorum-7")
class LeasesDuringVoterChangesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path dir;

    private final FreePorts ports = new FreePorts(new Random());

    private void startCandidate(LocalCluster cluster, int id) {
        cluster.start(
                id,
                new LedPartitions(),
                exit -> {},
                Map.of("process.roles", "controller", "quorum.listener", PortBlock.HOST + ":" + ports.next()));
        await().atMost(TIMEOUT).until(() -> cluster.describe(id).getVoterWaits().contains("add-voter"));
    }

    private static ChangeVotersRequest add(LocalCluster cluster, int id) {
        return ChangeVotersRequest.newBuilder()
                .setAdd(id)
                .setListener(cluster.address(id))
                .build();
    }

    @Test
    void aBrokerKeepsItsLeaseWhileAllVotersAreReplaced() {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 3, "controller");
                MusterAdmin admin = MusterAdmin.connect(cluster.address(1) + "," + cluster.address(3), TIMEOUT)) {
            cluster.start(1);
            Queue<Ownership> owned = new ConcurrentLinkedQueue<>();
            cluster.start(
                    2,
                    new Workload() {
                        @Override
                        public void lead(Ownership ownership) {
                            owned.add(ownership);
                        }

                        @Override
                        public void release(Ownership ownership, Duration timeout) {}
                    },
                    exit -> {},
                    Map.of());
            startCandidate(cluster, 3);
            startCandidate(cluster, 4);
            Answers.await(admin.ensureResource("orders", ResourceSpec.of(1, 1)));
            await().atMost(TIMEOUT).until(() -> !owned.isEmpty());

            ChangeOptions dryRun = ChangeOptions.newBuilder().setDryRun(true).build();
            Answers.await(admin.changeVoters(
                    add(cluster, 3).toBuilder().setOptions(dryRun).build()));
            assertThat(heardBy(cluster, 3)).as("before the change begins").containsOnlyKeys(2);
            Answers.await(admin.changeVoters(add(cluster, 3)));
            Answers.await(admin.changeVoters(add(cluster, 4)));
            Answers.await(admin.changeVoters(
                    ChangeVotersRequest.newBuilder().setRemove(1).build()));
            cluster.kill(1);

            long twoLeasesLaterNs = leaseUntilNs(cluster) + TimeUnit.SECONDS.toNanos(4);
            await().atMost(TIMEOUT).until(() -> leaseUntilNs(cluster) > twoLeasesLaterNs);
            assertThat(owned).singleElement().matches(Ownership::isValid);

            // Only the reports of both new voters can fence a silent broker.
            cluster.node(2).cut(true);
            await().atMost(TIMEOUT)
                    .until(() -> cluster.image(3).broker(2).orElseThrow().isFenced());
        }
    }

    private static long leaseUntilNs(LocalCluster cluster) {
        return cluster.node(2).broker().orElseThrow().leaseUntilNanos();
    }

    private static Map<Integer, Long> heardBy(LocalCluster cluster, int id) {
        DescribeNodeRequest question =
                DescribeNodeRequest.newBuilder().setWantsLeaseSilence(true).build();
        return new NodeQuestions(Channels.plain())
                .ask(HostPort.parse(cluster.address(id)), TIMEOUT.toMillis(), question)
                .orElseThrow()
                .getLeaseSilenceMsMap();
    }
}
