package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.compat.Nodes;
import io.muster.it.jvm.JvmNode;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.WaitsFor;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Work whose replicas are all gone, and decisions that are larger than a batch may be. */
@Tag("operations-1")
class LostWorkTest {
    private static final String PIECE_BYTES = "muster.decision.piece.bytes";

    @TempDir
    Path dir;

    @AfterEach
    void resetPieceSize() {
        System.clearProperty(PIECE_BYTES);
    }

    private static boolean isOn(PartitionInfo partition, int a, int b) {
        return partition.getReplicasList().contains(a)
                && partition.getReplicasList().contains(b);
    }

    /** The delay of replacement is five minutes here: whoever waited for it would not be done in time. */
    @Test
    void workThatLostBothReplicasIsLedByOthersAndDurableWorkSaysWhomItWaitsFor() {
        try (Nodes cluster = Nodes.prepare(dir, 1, 4).startAll()) {
            cluster.create("jobs", 100, 2);
            cluster.controller(admin -> admin.createResource(CreateResourceRequest.newBuilder()
                    .setName("ledger")
                    .setPartitions(100)
                    .setReplicas(2)
                    .setStateKind(StateKind.STATE_DURABLE)
                    .build()));
            cluster.awaitAllLedBy(1, 2, 3, 4, 5);
            assertThat(cluster.partitions().stream().filter(p -> isOn(p, 2, 3))).isNotEmpty();

            cluster.node(2).kill();
            cluster.node(3).kill();
            cluster.awaitState(BrokerState.FENCED, 2, 3);

            cluster.awaitThat(
                    "brokers 1, 4 and 5 lead all that needs no state",
                    () -> cluster.partitions().stream()
                            .filter(p -> p.getResource().equals("jobs"))
                            .allMatch(p -> List.of(1, 4, 5).contains(p.getLeader())));
            assertThat(cluster.partitions().stream().filter(p -> p.getResource().equals("ledger") && isOn(p, 2, 3)))
                    .isNotEmpty()
                    .allSatisfy(p -> {
                        assertThat(p.getWaitsFor()).isEqualTo(WaitsFor.READY_REPLICA);
                        assertThat(p.getWaitsForBrokersList()).isSubsetOf(2, 3).isNotEmpty();
                    });

            cluster.node(2).start();
            cluster.node(3).start();
            cluster.awaitUnfenced(2, 3);
            cluster.awaitAllLedBy(1, 2, 3, 4, 5);
        }
    }

    /** Each piece holds a few partitions, so that a fencing of a hundred is what one of a million is otherwise. */
    @Test
    void decisionsInPiecesMoveAllWorkThoughTheControllerDiesAndEverybodyDoes() {
        System.setProperty(PIECE_BYTES, "50");
        try (Nodes cluster = Nodes.prepare(dir, 3, 1).startAll()) {
            cluster.create("jobs", 300, 2);
            cluster.create("single", 300, 1);
            cluster.awaitAllLedBy(1, 2, 3, 4);

            long offset = cluster.quorum().getMetadataOffset();
            cluster.node(4).kill();
            cluster.awaitAllLedBy(1, 2, 3);
            assertThat(cluster.historyFrom(offset))
                    .extracting(change -> change.getCause().getKind())
                    .filteredOn(kind -> kind == CauseKind.PROOF_OF_DEATH || kind == CauseKind.SESSION_TIMEOUT)
                    .as("pieces of the fencing")
                    .hasSizeGreaterThan(5);
            cluster.node(4).start();
            cluster.awaitUnfenced(4);

            int controller = cluster.controllerId();
            cluster.node(controller).kill();
            cluster.awaitThat(
                    "the work of the controller's node is led by others",
                    () -> cluster.partitions().stream()
                            .allMatch(p -> p.getLeader() > 0 && p.getLeader() != controller));
            cluster.node(controller).start();
            cluster.awaitUnfenced(controller);

            cluster.nodes().forEach(JvmNode::kill);
            cluster.nodes().forEach(JvmNode::start);
            cluster.awaitUnfenced(1, 2, 3, 4);
            cluster.awaitAllLedBy(1, 2, 3, 4);
        }
    }
}
