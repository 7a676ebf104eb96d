package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.client.Answers;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.node.http.HealthCheck;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.SetRevocationRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.Supposition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that are voters and brokers, and the commands that take one of them away. */
@Timeout(120)
@Tag("applications-4")
class TakingNodesAwayTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final String NO_MAJORITY = "the quorum would lose its majority: 1 of 3 voters would be left";

    @TempDir
    Path dir;

    /** Starts the nodes, and returns the two that follow. */
    private static List<Integer> start(LocalCluster cluster) throws InterruptedException {
        cluster.start(1, 2, 3);
        cluster.awaitUnfenced();
        await().atMost(SOON).until(() -> failuresLeft(cluster) == 1);
        int controller = cluster.controller();
        return Stream.of(1, 2, 3).filter(id -> id != controller).toList();
    }

    private static int failuresLeft(LocalCluster cluster) {
        return Answers.await(cluster.admin().describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                .getFailuresLeft();
    }

    private static CanStopReply canStop(LocalCluster cluster, int node) {
        return Answers.await(cluster.admin()
                .canStop(CanStopRequest.newBuilder().addBrokers(node).build()));
    }

    private static StartOperationRequest decommission(Integer... ids) {
        return StartOperationRequest.newBuilder()
                .setKind(OperationKind.DECOMMISSION)
                .addAllBrokers(List.of(ids))
                .build();
    }

    private static ForecastReply forecast(LocalCluster cluster, Supposition.Builder... suppositions) {
        ForecastRequest.Builder request = ForecastRequest.newBuilder();
        Stream.of(suppositions).forEach(request::addSuppositions);
        return Answers.await(cluster.admin().forecast(request.build()));
    }

    @Test
    void aVoterCountsAsDownAtOnce() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 0)) {
            List<Integer> followers = start(cluster);
            int gone = followers.get(0);
            int other = followers.get(1);
            await("all brokers have connected to the voters")
                    .atMost(SOON)
                    .until(() -> canStop(cluster, other).getCanStop());

            cluster.stop(gone);
            assertThat(failuresLeft(cluster)).as("after its exit").isZero();
            assertThat(canStop(cluster, other).getReasonsList()).containsExactly(NO_MAJORITY);
            assertThatThrownBy(() -> Answers.await(cluster.admin()
                            .setRevocation(SetRevocationRequest.newBuilder()
                                    .setSubject("node/" + other)
                                    .setRevoked(true)
                                    .build())))
                    .hasMessageContaining(NO_MAJORITY);

            cluster.start(gone);
            await().atMost(Duration.ofSeconds(10))
                    .until(() -> canStop(cluster, other).getCanStop());

            cluster.kill(gone);
            assertThat(canStop(cluster, other).getReasonsList())
                    .as("after a crash")
                    .containsExactly(NO_MAJORITY);
        }
    }

    @Test
    void commandsAndTheirDryRunsRefuseWhatCanStopRefuses() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 0)) {
            int follower = start(cluster).get(0);
            assertThatThrownBy(() -> Answers.await(cluster.admin().startOperation(decommission(2, 3))))
                    .hasMessageContainingAll(NO_MAJORITY, "replace-voter");
            assertThatThrownBy(() -> forecast(cluster, Supposition.newBuilder().setOperation(decommission(2, 3))))
                    .hasMessageContaining(NO_MAJORITY);
            assertThat(forecast(cluster, Supposition.newBuilder().setOperation(decommission(2)))
                            .getNotesList())
                    .anyMatch(note -> note.startsWith("Node 2 remains a voter"));
            assertThat(forecast(
                                    cluster,
                                    Supposition.newBuilder().setLostBroker(2),
                                    Supposition.newBuilder().setLostBroker(3))
                            .getProblemsList())
                    .anyMatch(problem -> problem.contains("lose its majority"));

            Answers.await(cluster.admin()
                    .createResource(CreateResourceRequest.newBuilder()
                            .setName("ledger")
                            .setPartitions(3)
                            .setReplicas(1)
                            .setStateKind(StateKind.STATE_DURABLE)
                            .build()));
            await().atMost(SOON).until(() -> cluster.led(follower) == 1);
            for (boolean isDryRun : new boolean[] {true, false}) {
                assertThatThrownBy(() -> Answers.await(cluster.admin()
                                .changeVoters(ChangeVotersRequest.newBuilder()
                                        .setRemove(follower)
                                        .setOptions(ChangeOptions.newBuilder().setDryRun(isDryRun))
                                        .build())))
                        .hasMessageContainingAll("would have 0 ready replicas", "muster brokers drain " + follower);
            }
        }
    }

    @Test
    void aVoterOutlivesItsBrokerAlsoAfterARestart() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 0)) {
            List<Integer> followers = start(cluster);
            int removed = followers.get(0);
            assertThat(Answers.await(cluster.admin().startOperation(decommission(removed)))
                            .getMessage())
                    .contains("Node " + removed + " remains a voter");
            awaitVoterOnly(cluster, removed);

            cluster.stop(removed);
            cluster.start(removed);
            awaitVoterOnly(cluster, removed);

            cluster.stop(followers.get(1));
            cluster.create("needs-its-vote", 1, 1);
            await().atMost(SOON)
                    .until(() ->
                            cluster.image(removed).resource("needs-its-vote").isPresent());
            assertThat(cluster.failures).isEmpty();
        }
    }

    private static void awaitVoterOnly(LocalCluster cluster, int id) {
        MusterNode node = cluster.node(id);
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(cluster.failures).isEmpty();
            assertThat(node.broker()).isEmpty();
            assertThat(node.readiness())
                    .allMatch(check -> check.isWarning() || check.ask().isEmpty());
        });
        assertThat(node.readiness().stream().map(HealthCheck::ask).flatMap(Optional::stream))
                .anyMatch(warning -> warning.contains("process.roles=controller"))
                .noneMatch(warning -> warning.contains("format"));
    }
}
