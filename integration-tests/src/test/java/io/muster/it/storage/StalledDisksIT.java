package io.muster.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Witness;
import io.muster.it.compat.Cli;
import io.muster.it.lab.SlowDisk;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.ListBrokersRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Work continues while no voter can complete an fsync, with default timeouts. */
@Tag("storage-1")
class StalledDisksIT {
    private static final int PARTITIONS = 24;
    private static final int RENEWALS_IN_20_SECONDS = 40;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    @Test
    void noLeaseLapsesAlthoughNothingCommitsAndNoControllerCanBeElected() throws Exception {
        try (ProcessCluster cluster =
                ProcessCluster.prepare(dir, 3, 1, witness.nodeArgs(), ProcessCluster.PRODUCTION_TIMEOUTS)) {
            List<SlowDisk> disks = start(cluster);
            NodeProcess broker = cluster.node(4);
            NodeProcess controller = cluster.node(cluster.controllerId());

            disks.forEach(SlowDisk::hang);
            ListBrokersRequest strict =
                    ListBrokersRequest.newBuilder().setStrict(true).build();
            assertThat(cluster.tryController(stub -> stub.listBrokers(strict)))
                    .as("a read that needs a commit")
                    .isEmpty();
            cluster.awaitRenewalsWithoutLapse(broker, RENEWALS_IN_20_SECONDS);
            witness.seesAllServedByOneOwner(PARTITIONS);
            assertThat(health(cluster)).contains("Nothing can change or fail over");

            controller.kill();
            cluster.awaitRenewalsWithoutLapse(broker, RENEWALS_IN_20_SECONDS / 4);
            assertThat(health(cluster))
                    .contains("No controller responds", "Work continues under a valid lease on brokers")
                    .doesNotContain("failed the readiness check");

            disks.forEach(SlowDisk::mend);
            cluster.awaitState(BrokerState.FENCED, controller.id());
            witness.seesAllServedByOneOwner(PARTITIONS);
            cluster.awaitRenewalsWithoutLapse(broker, RENEWALS_IN_20_SECONDS / 4);
        }
    }

    private static String health(ProcessCluster cluster) {
        return Cli.of("health", "--timeout", "3s", "--bootstrap", cluster.bootstrap())
                .out();
    }

    private List<SlowDisk> start(ProcessCluster cluster) throws InterruptedException {
        List<SlowDisk> disks = new ArrayList<>();
        for (NodeProcess voter : cluster.voters()) {
            SlowDisk disk = SlowDisk.prepare(dir, voter.dir());
            voter.setEnvironment(disk.environment());
            disks.add(disk);
        }
        cluster.nodes().forEach(NodeProcess::start);
        cluster.awaitUnfenced(1, 2, 3, 4);
        cluster.create("orders", PARTITIONS, 2);
        witness.seesAllServedByOneOwner(PARTITIONS);
        cluster.voters().forEach(voter -> cluster.awaitCanStop(voter.id()));
        return disks;
    }
}
