package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.compat.Cli;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.PartitionInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A busy cluster changes from leases of the controller to leases of a majority, with default timeouts. */
@Tag("upgrade")
class LeaseUpgradeIT {
    private static final int PARTITIONS = 60;
    private static final int RENEWALS_IN_TWO_SESSIONS = 12;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();

    private final AtomicInteger changes = new AtomicInteger();

    @Test
    void noLeaseLapsesAndNothingOverlaps() throws Exception {
        Path old = EarlierVersion.LEVEL_5.distributionOrSkip();
        try (ProcessCluster cluster =
                ProcessCluster.prepare(dir, 3, 1, witness.nodeArgs(), ProcessCluster.PRODUCTION_TIMEOUTS)) {
            cluster.nodes().forEach(node -> node.setHome(old));
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3, 4);
            cluster.create("orders", PARTITIONS, 3);
            witness.seesAllServedByOneOwner(PARTITIONS);
            var moves = load.scheduleWithFixedDelay(() -> moveALeader(cluster), 0, 300, TimeUnit.MILLISECONDS);

            cluster.nodes().forEach(node -> upgrade(cluster, node));
            NodeProcess follower = cluster.node(cluster.controllerId() % 3 + 1);
            assertThat(Cli.ok("features finalize --bootstrap " + cluster.bootstrap()))
                    .contains("(was 5)");
            double granted = follower.metric("muster_lease_renewals_total");
            int moved = changes.get();
            cluster.awaitRenewalsWithoutLapse(cluster.node(4), RENEWALS_IN_TWO_SESSIONS);
            assertThat(follower.metric("muster_lease_renewals_total"))
                    .as("leases that a follower granted")
                    .isGreaterThan(granted);
            assertThat(changes).as("hand-overs before and after the switch").hasValueGreaterThan(moved);
            assertThat(moved).isPositive();
            assertThat(moves.cancel(false)).as("the load was still running").isTrue();
            witness.seesAllServedByOneOwner(PARTITIONS);

            // A silent broker fails over under the new protocol, and its lapse is visible to this test.
            cluster.awaitLeads(4);
            cluster.node(4).pause();
            cluster.awaitAllLedByAsking(1, 2, 3);
            cluster.node(4).resume();
            cluster.awaitThat(
                    "broker 4 logs its lapse", () -> !cluster.node(4).lapses().isEmpty());
            witness.seesAllServedByOneOwner(PARTITIONS);
            assertThat(cluster.voters()).flatMap(NodeProcess::lapses).isEmpty();
        }
    }

    private static void upgrade(ProcessCluster cluster, NodeProcess node) {
        cluster.awaitCanStop(node.id());
        node.stop();
        node.setHome(Distribution.home());
        node.start();
        cluster.awaitUnfenced(1, 2, 3, 4);
    }

    /** The controller refuses a move to a broker that is restarting. */
    private void moveALeader(ProcessCluster cluster) {
        cluster.tryController(stub -> {
                    PartitionInfo partition = ProcessCluster.allPartitions(stub).get(changes.get() % PARTITIONS);
                    List<Integer> replicas = partition.getReplicasList();
                    return stub.movePartition(MovePartitionRequest.newBuilder()
                            .setResource("orders")
                            .setPartition(partition.getPartition())
                            .setTo(replicas.get((replicas.indexOf(partition.getLeader()) + 1) % replicas.size()))
                            .build());
                })
                .ifPresent(reply -> changes.incrementAndGet());
    }
}
