package io.muster.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.lab.SlowDisk;
import io.muster.rpc.v1.ListBrokersRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose disk is slow or hangs, while those of the others are well, hands leadership on by itself. */
@Tag("storage-1")
class SlowDiskIT {
    @TempDir
    Path dir;

    private final Map<Integer, SlowDisk> disks = new HashMap<>();

    private ProcessCluster start() {
        ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 0, List.of(), ProcessCluster.PRODUCTION_TIMEOUTS);
        try {
            cluster.setPatience(Duration.ofMinutes(2));
            for (NodeProcess node : cluster.nodes()) {
                SlowDisk disk = SlowDisk.prepare(dir, node.dir());
                disks.put(node.id(), disk);
                node.setEnvironment(disk.environment());
                node.start();
            }
            cluster.awaitUnfenced(1, 2, 3);
            cluster.create("orders", 24, 2);
            cluster.awaitAllLedBy(1, 2, 3);
            return cluster;
        } catch (Throwable t) {
            cluster.close();
            throw t;
        }
    }

    private SlowDisk disk(int node) {
        return Objects.requireNonNull(disks.get(node));
    }

    private static int[] others(int node) {
        return IntStream.rangeClosed(1, 3).filter(id -> id != node).toArray();
    }

    @Test
    void aLeaderWhoseDiskHangsHandsLeadershipOn() {
        try (ProcessCluster cluster = start()) {
            int leader = cluster.controllerId();
            disk(leader).hang();
            handedOn(cluster, leader);
            write(cluster);
            disk(leader).mend();
            cluster.awaitUnfenced(1, 2, 3);
            assertThat(cluster.nodes()).allMatch(NodeProcess::isAlive);
            printLapses("hangs", cluster);
        }
    }

    @Test
    void aLeaderThatTakesASecondForEachWriteHandsLeadershipOn() {
        try (ProcessCluster cluster = start()) {
            int leader = cluster.controllerId();
            disk(leader).slow(1_000);
            handedOn(cluster, leader);
            cluster.awaitUnfenced(1, 2, 3);
            printLapses("takes 1 s", cluster);
            disk(leader).mend();
        }
    }

    /** A figure, no condition: on a busy machine leases may lapse (docs/benchmarks.md). */
    private static void printLapses(String disk, ProcessCluster cluster) {
        long lapses =
                cluster.nodes().stream().mapToLong(node -> node.lapses().size()).sum();
        System.out.println("The leader's disk " + disk + ": " + lapses + " leases lapsed");
    }

    /** A strict read is answered after an entry that was committed meanwhile. */
    private static void write(ProcessCluster cluster) {
        cluster.controller(stub ->
                stub.listBrokers(ListBrokersRequest.newBuilder().setStrict(true).build()));
    }

    /** How fast is measured elsewhere: here the machine may be busy. */
    private void handedOn(ProcessCluster cluster, int leader) {
        // An idle cluster does not use its disks.
        cluster.tryController(stub ->
                stub.listBrokers(ListBrokersRequest.newBuilder().setStrict(true).build()));
        cluster.awaitThat(
                "voter " + leader + " hands leadership on",
                () -> cluster.node(leader).output().contains("transfers leadership to voter"));
        cluster.awaitThat("another voter leads", () -> {
            int now = cluster.controllerId();
            return now > 0 && now != leader;
        });
        assertThat(cluster.controllerId())
                .isIn(Arrays.stream(others(leader)).boxed().toList());
    }
}
