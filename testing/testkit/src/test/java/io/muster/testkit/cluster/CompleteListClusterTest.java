package io.muster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.DataDirectory;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.rpc.v1.ElectLeaderRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** A real member whose store has no positions, and uses {@link DataDirectory#storedExactly}. */
@Tag("applications-4")
class CompleteListClusterTest {
    private final Set<Partition> rightFolder = ConcurrentHashMap.newKeySet();
    private final Set<Partition> wrongFolder = ConcurrentHashMap.newKeySet();
    private final Set<Integer> served = ConcurrentHashMap.newKeySet();
    private volatile Set<Partition> folder = rightFolder;
    private volatile int preparable = 2;

    @TempDir
    Path dir;

    @TempDir
    Path otherDir;

    private final class Store implements Workload {
        @Override
        public void prepare(Partition partition) throws RetryLater {
            if (partition.number() >= preparable) {
                throw new RetryLater(Duration.ofMillis(100));
            }
            folder.add(partition);
        }

        @Override
        public void lead(Ownership ownership) {
            served.add(ownership.partition().number());
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    private void start(TestCluster cluster) {
        cluster.data(node -> DataDirectory.forced(dir).storedExactly(folder))
                .joinAll(node -> Workloads.byResource(Map.of("store", new Store())));
        Answers.await(
                cluster.admin().ensureResource("store", ResourceSpec.of(2, 1).durable()));
        cluster.await(() -> served.size() == preparable);
    }

    private void restart(TestCluster cluster, Set<Partition> next) {
        cluster.stop(1);
        served.clear();
        preparable = 2;
        folder = next;
        cluster.restart(1);
        cluster.awaitActive();
    }

    private static String missingFiles(TestCluster cluster) {
        return Answers.await(cluster.admin().describeStatus()).getMissingFiles();
    }

    /** Partition 1 has a leader in the log from its creation, but has never had files. */
    @MusterTest(nodes = 1)
    void onlyAPartitionThatHasHadFilesWaitsForThem(TestCluster cluster) {
        preparable = 1;
        start(cluster);

        restart(cluster, wrongFolder);
        cluster.await(() -> served.contains(1));
        assertThat(missingFiles(cluster)).contains("files of store/0 are missing on broker 1");
        restart(cluster, wrongFolder);
        cluster.await(() -> served.contains(1));
        assertThat(missingFiles(cluster)).contains("files of store/0 are missing on broker 1");
        assertThat(wrongFolder).extracting(Partition::number).containsExactly(1);

        restart(cluster, rightFolder);
        cluster.await(() -> served.contains(0));
    }

    @MusterTest(nodes = 2)
    void aPartitionWithoutFilesDoesNotWaitForABrokerThatNeverHadItsCode(TestCluster cluster) {
        preparable = 1;
        cluster.data(node -> node == 1
                        ? DataDirectory.forced(dir).storedExactly(folder)
                        : DataDirectory.forced(otherDir).storedExactly(Set.of()))
                .joinAll(node -> Workloads.byResource(Map.of(node == 1 ? "store" : "other", new Store())));
        Answers.await(
                cluster.admin().ensureResource("store", ResourceSpec.of(2, 2).replicated(2)));
        cluster.await(() -> served.contains(0));

        restart(cluster, rightFolder);

        cluster.await(() -> served.size() == 2);
    }

    @MusterTest(nodes = 1)
    void anOperatorGivesUpFilesThatAreLost(TestCluster cluster) {
        start(cluster);
        restart(cluster, wrongFolder);
        cluster.await(() -> missingFiles(cluster).contains("store/0, store/1"));

        for (int partition = 0; partition < 2; partition++) {
            Answers.await(cluster.admin()
                    .electLeader(ElectLeaderRequest.newBuilder()
                            .setResource("store")
                            .setPartition(partition)
                            .setUnclean(true)
                            .build()));
        }
        cluster.await(() -> served.size() == 2);

        restart(cluster, wrongFolder);
        cluster.await(() -> served.size() == 2);
    }
}
