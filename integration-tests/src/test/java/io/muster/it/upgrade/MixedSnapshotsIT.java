package io.muster.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.EarlierVersion;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Witness;
import io.muster.metadata.storage.FileTree;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Voters of the last release and of this build install each other's snapshots. A voter on an empty disk begins with its leader's snapshot. */
@Tag("upgrade-1")
class MixedSnapshotsIT {
    private static final String WROTE = "Wrote the snapshot of offset";
    private static final String LOADED = "Loaded the snapshot of offset";
    private static final int SNAPSHOT_BATCHES = 100;
    /** Random, so that a snapshot takes several chunks. */
    private static final int PROPERTY_BYTES = 4_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    private final Random random = new Random(1);
    private final Map<String, Map<String, String>> created = new HashMap<>();

    @Test
    void snapshotsAreInstalledInBothDirections() throws Exception {
        EarlierVersion release = EarlierVersion.last();
        Path old = release.distributionOrSkip();
        Map<String, String> settings = Map.of("snapshot.interval.batches", "" + SNAPSHOT_BATCHES);
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 0, witness.nodeArgs(), settings)) {
            cluster.setPatience(Duration.ofSeconds(90));
            cluster.nodes().forEach(node -> node.setHome(old));
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3);
            NodeProcess oldLeader = cluster.node(cluster.controllerId());
            NodeProcess upgraded = cluster.node(oldLeader.id() % 3 + 1);
            NodeProcess oldFollower = cluster.node(upgraded.id() % 3 + 1);

            install(cluster, oldLeader, upgraded, Distribution.home(), Distribution.version());
            install(cluster, upgraded, oldFollower, old, release.version());
        }
    }

    /** Afterwards the follower leads, and so shows what it has installed. */
    private void install(ProcessCluster cluster, NodeProcess leader, NodeProcess follower, Path home, String version)
            throws IOException {
        int before = leader.output().length();
        for (int i = 0; i < SNAPSHOT_BATCHES; i++) {
            create(cluster);
        }
        cluster.awaitThat("the leader writes a snapshot", () -> leader.output().indexOf(WROTE, before) >= 0);

        cluster.awaitCanStop(follower.id());
        follower.stop();
        assertThat(follower.output()).doesNotContain(LOADED);
        FileTree.delete(follower.dir());
        cluster.format(follower);
        follower.setHome(home);
        follower.start();

        cluster.awaitThat(
                "the follower installs a snapshot", () -> follower.output().contains(LOADED));
        assertThat(cluster.controllerId()).as("the sender of the snapshot").isEqualTo(leader.id());
        cluster.awaitUnfenced(1, 2, 3);
        cluster.awaitVersion(follower.id(), version);
        cluster.awaitThat("the follower becomes the controller", () -> {
            Distribution.run("quorum", "transfer", "" + follower.id(), "--bootstrap", cluster.bootstrap());
            return cluster.controllerId() == follower.id();
        });
        create(cluster);
        assertThat(resources(cluster)).isEqualTo(created);
    }

    private void create(ProcessCluster cluster) {
        byte[] bytes = new byte[PROPERTY_BYTES];
        random.nextBytes(bytes);
        String name = "resource-" + created.size();
        Map<String, String> properties = Map.of("filler", HexFormat.of().formatHex(bytes));
        cluster.create(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(1)
                .setReplicas(1)
                .putAllProperties(properties));
        created.put(name, properties);
    }

    private static Map<String, Map<String, String>> resources(ProcessCluster cluster) {
        return cluster
                .controller(stub -> stub.listResources(ListResourcesRequest.getDefaultInstance()))
                .getResourcesList()
                .stream()
                .collect(Collectors.toMap(ResourceInfo::getName, ResourceInfo::getPropertiesMap));
    }
}
