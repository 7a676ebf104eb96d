package io.muster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.DataDirectory;
import io.muster.Workloads;
import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReadySet;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.client.follow.RoutesJson;
import io.muster.log.v1.FailurePolicy;
import io.muster.routes.RoutesChange;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Real members with a replicated resource: what the application is told, and what an operator sees. */
@NullUnmarked
@Tag("applications-4")
class ReplicatedClusterTest {
    private final Map<Integer, ReplicaView> views = new ConcurrentHashMap<>();
    private final Map<Integer, Ownership> owned = new ConcurrentHashMap<>();
    private final Map<Integer, List<Partition>> stored = new ConcurrentHashMap<>();
    private final List<String> dropped = new CopyOnWriteArrayList<>();

    @TempDir
    Path dir;

    /** The higher its node id, the longer its log. */
    private final class Work implements Workload {
        private final int node;

        Work(int node) {
            this.node = node;
        }

        @Override
        public void replicasChanged(ReplicaView view) {
            views.put(node, view);
        }

        @Override
        public LogPosition position(Partition partition) {
            return new LogPosition(7, 100L * node);
        }

        @Override
        public void lead(Ownership ownership) {
            owned.put(node, ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}

        @Override
        public void drop(Partition partition) {
            dropped.add(partition + " on " + node);
        }
    }

    private void start(TestCluster cluster, int replicas, int minReady) throws IOException {
        for (int node = 1; node <= 3; node++) {
            Files.createDirectory(dir.resolve("" + node));
        }
        cluster.set("broker.lease.grace.ms", "120000")
                .set("broker.endpoints", "replica=somewhere:1")
                .data(node -> DataDirectory.buffered(dir.resolve("" + node), () -> {})
                        .storedExactly(stored.getOrDefault(node, List.of())))
                .joinAll(node -> Workloads.byResource(Map.of("log", new Work(node))));
        cluster.create("log", ResourceSpec.of(1, replicas).replicated(minReady));
        cluster.await(() -> views.size() == replicas);
    }

    private static String findings(TestCluster cluster) {
        return Answers.await(cluster.admin().describeStatus()).getTroublesList().stream()
                .filter(trouble -> trouble.getCount() > 0)
                .map(trouble -> trouble.getKind().name())
                .collect(Collectors.joining(" "));
    }

    @MusterTest(nodes = 3)
    void replicasRoutesAndOperatorsSeeEvictionsAndAdmissions(TestCluster cluster) throws Exception {
        cluster.set("broker.session.timeout.ms", "120000"); // nobody may be fenced on a busy machine
        start(cluster, 3, 3);
        int leader = cluster.leaderOf("log", 0);
        int follower = leader % 3 + 1;
        ReadySet readySet = owned.get(leader).readySet();
        List<RoutesChange.ReplicasChange> changes = new CopyOnWriteArrayList<>();
        var unused = cluster.member(follower).watch(change -> changes.addAll(change.replicasOf("log")));

        cluster.await(owned.get(leader)::isValid);
        Answers.await(readySet.evict(follower, "its disk is slow"));

        cluster.await(() -> !views.get(follower).ready().contains(follower));
        cluster.await(() ->
                changes.stream().anyMatch(change -> change.after().stream().anyMatch(replica -> !replica.isReady())));
        assertThat(views.get(follower).leaderToFollow().orElseThrow().endpoints())
                .containsEntry("replica", "somewhere:1");
        StringWriter json = new StringWriter();
        RoutesJson.write(cluster.member(follower).routes(), "log", "", json);
        assertThat(json.toString()).contains("{\"node\":" + follower + ",\"ready\":false,");
        cluster.await(() -> findings(cluster).endsWith("UNDER_REPLICATED BELOW_MIN_READY"));
        assertThat(Answers.await(cluster.admin().describePartition("log", 0))
                        .getPartition()
                        .getEligibleList())
                .containsExactly(follower);
        assertThat(Answers.await(cluster.admin()
                                .listPartitions(ListPartitionsRequest.newBuilder()
                                        .setUnderReplicated(true)
                                        .build()))
                        .getPartitionsCount())
                .isEqualTo(1);
        assertThat(Answers.await(cluster.admin().canStop(leader)).getReasonsList())
                .anyMatch(reason -> reason.contains("it needs 3"));
        assertThat(Answers.await(cluster.admin().readRecentHistory(ReadHistoryRequest.getDefaultInstance()))
                        .toString())
                .contains("Broker " + leader + " evicted broker " + follower
                        + " from the ready set of log/0: its disk is slow");

        Answers.await(readySet.admit(views.get(follower).self(), () -> true));

        cluster.await(() -> findings(cluster).isEmpty());
        cluster.await(() -> readySet.mayAcknowledge(Set.of(1, 2, 3)));
    }

    @MusterTest(nodes = 3)
    void afterUncleanShutdownsOfAllReplicasTheLongestLogIsElected(TestCluster cluster) throws Exception {
        start(cluster, 3, 2);
        List.of(1, 2, 3).forEach(cluster::kill);
        owned.clear();
        List.of(1, 2, 3).forEach(cluster::restart);
        cluster.await(() -> !owned.isEmpty());
        var history = Answers.await(cluster.admin().readRecentHistory(ReadHistoryRequest.getDefaultInstance()));
        assertThat(owned).as(history::toString).containsOnlyKeys(3);

        // After a reported loss, the election needs consent.
        List.of(1, 2, 3).forEach(cluster::kill);

        List.of(1, 2, 3)
                .forEach(node -> DataDirectory.buffered(dir.resolve("" + node)).reportLoss());
        List.of(1, 2, 3).forEach(cluster::restart);

        cluster.awaitActive();
        cluster.await(
                () -> Answers.await(cluster.admin().describePartition("log", 0)).getPositionsCount() == 3);

        ChangeReply dryRun = Answers.await(cluster.admin()
                .electLeader(ElectLeaderRequest.newBuilder()
                        .setResource("log")
                        .setUnclean(true)
                        .setOptions(ChangeOptions.newBuilder().setDryRun(true))
                        .build()));

        assertThat(dryRun.getMessage())
                .contains(
                        "candidates for log/0: broker 3 (epoch 7, position 300), broker 2 (epoch 7, position 200), broker 1");
        assertThat(Answers.await(cluster.admin().describePartition("log", 0))
                        .getPartition()
                        .getLeader())
                .isEqualTo(-1);
        Answers.await(cluster.admin()
                .alterResource(AlterResourceRequest.newBuilder()
                        .setName("log")
                        .setFailures(FailurePolicy.newBuilder().setUncleanElection(true))
                        .build()));
        assertThat(cluster.leaderOf("log", 0)).isEqualTo(3);
    }

    @MusterTest(nodes = 3)
    void aPartitionThatWasDeletedWhileItsBrokerWasDownIsDropped(TestCluster cluster) throws Exception {
        start(cluster, 3, 2);
        int away = cluster.controller() % 3 + 1;
        stored.put(away, List.of(views.get(away).partition()));
        cluster.stop(away);
        Answers.await(cluster.admin().deleteResource("log"));

        cluster.restart(away);

        cluster.await(() -> dropped.contains("log/0 on " + away));
    }
}
