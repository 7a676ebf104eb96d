package io.muster.it.quorum;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.DataDirectory;
import io.muster.MemberState;
import io.muster.Muster;
import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.config.ports.ClusterLayout;
import io.muster.config.ports.PortBlock;
import io.muster.it.compat.Cli;
import io.muster.log.v1.Batch;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourceSizeRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore from a backup that ends in a growth, at 3 of 6 partitions. Node 1 is the voter, and nodes 2 to 4 are brokers. */
@Tag("quorum-3")
class RestoredGrowthTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    private final PortBlock ports = PortBlock.claim(new Random());
    private final Map<Integer, Muster> members = new HashMap<>();
    private final Map<Integer, Set<Partition>> disks = new ConcurrentHashMap<>();
    private final Map<Integer, Ownership> owners = new ConcurrentHashMap<>();
    private final List<String> touched = new CopyOnWriteArrayList<>();
    private ClusterLayout layout;

    private final class Log implements Workload {
        private final int node;

        Log(int node) {
            this.node = node;
        }

        @Override
        public void prepare(Partition p) {
            disk(node).add(p);
            note("prepare", p);
        }

        @Override
        public void drop(Partition p) {
            disk(node).remove(p);
            note("drop", p);
        }

        @Override
        public LogPosition position(Partition p) {
            return new LogPosition(7, 100);
        }

        @Override
        public void lead(Ownership ownership) {
            owners.put(ownership.partition().number(), ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}

        @Override
        public void replicasChanged(ReplicaView view) {
            Ownership leader = owners.get(view.partition().number());
            if (leader != null && leader.isValid() && !view.ready().contains(node)) {
                var unused = leader.readySet().admit(view.self(), () -> true);
            }
        }

        private void note(String call, Partition p) {
            if (p.number() >= 3) {
                touched.add(call + " " + p + " on " + node);
            }
        }
    }

    private Muster member(int id) {
        return requireNonNull(members.get(id));
    }

    private Set<Partition> disk(int id) {
        return disks.computeIfAbsent(id, unused -> ConcurrentHashMap.newKeySet());
    }

    private void start(int id) throws Exception {
        Muster.Builder builder = Muster.builder(layout.configFile(id))
                .shutdownHook(false)
                .onFailure(exit -> System.out.println("Node " + id + " exited: " + exit.reason()));
        if (id > 1) {
            builder.data(DataDirectory.forced(Files.createDirectories(dir.resolve("disk-" + id)))
                    .storedExactly(disk(id)));
        }
        members.put(id, builder.handlesAll().join(new Log(id)));
    }

    private void kill(int id) throws Exception {
        requireNonNull(members.remove(id)).kill();
    }

    private Cli muster(String words) {
        return Cli.run(words + " --bootstrap " + layout.bootstrap(1));
    }

    private long served() {
        return owners.values().stream().filter(Ownership::isValid).count();
    }

    @BeforeEach
    void startCluster() throws Exception {
        layout = new ClusterLayout(
                dir,
                1,
                4,
                id -> PortBlock.HOST,
                IntStream.rangeClosed(1, PortBlock.SIZE).map(ports::port).iterator()::nextInt);
        String clusterId = UUID.randomUUID().toString();
        for (int id = 1; id <= 4; id++) {
            Map<String, String> settings = layout.settings(id);
            settings.put("process.roles", id == 1 ? "controller" : "broker");
            settings.put("broker.heartbeat.interval.ms", "200");
            settings.put("balance.interval.ms", "200");
            ClusterLayout.write(layout.configFile(id), settings);
            StorageDirectory.format(layout.dataDir(id), clusterId, id, false);
            start(id);
        }
        await().atMost(TIMEOUT)
                .until(() -> IntStream.of(2, 3, 4).allMatch(id -> member(id).state() == MemberState.ACTIVE));
    }

    private void restoreDuringGrowth(List<Integer> gone) throws Exception {
        try (MusterAdmin admin = MusterAdmin.connect(layout.bootstrap(1))) {
            long id = Answers.await(
                            admin.ensureResource("d", ResourceSpec.of(2, 2).replicated(1)))
                    .getResourceId();
            await().atMost(TIMEOUT).until(() -> served() == 2);
            Answers.await(admin.backup(dir.resolve("before")));
            Answers.await(admin.alterResource(AlterResourceRequest.newBuilder()
                    .setName("d")
                    .setPartitions(6)
                    .setAcceptRemap(true)
                    .build()));
            await().atMost(TIMEOUT).until(() -> served() == 6);
            await().atMost(TIMEOUT)
                    .until(() -> disks.values().stream().mapToInt(Set::size).sum() >= 12);
            MetadataImage image = SnapshotFile.read(dir.resolve("before"));
            ResourceSizeRecord.Builder piece = ResourceSizeRecord.newBuilder()
                    .setResourceId(id)
                    .setPartitions(3)
                    .setPlannedPartitions(6)
                    .addAllReplicas(Answers.await(admin.describePartition("d", 2))
                            .getPartition()
                            .getReplicasList());
            SnapshotFile.write(
                    image.apply(Batch.newBuilder()
                                    .setBaseOffset(image.nextOffset())
                                    .setControllerEpoch(image.controllerEpoch())
                                    .setTimestampMs(image.timestampMs())
                                    .setClockMs(image.clockMs())
                                    .addRecords(Record.newBuilder().setResourceSize(piece))
                                    .build())
                            .after(),
                    dir.resolve("backup"));
        }
        kill(1);
        for (int id : gone) {
            kill(id);
        }
        touched.clear();
        Files.move(layout.dataDir(1), dir.resolve("lost"));
        Cli.ok("storage restore -c", layout.configFile(1), "--from", dir.resolve("backup"));
        owners.clear();
        start(1);
        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).until(() -> {
            boolean areBack = members.entrySet().stream()
                    .allMatch(m -> m.getKey() == 1 || m.getValue().state() == MemberState.ACTIVE);
            return areBack
                    && muster("resources resume d" + (gone.isEmpty() ? "" : " --accept-loss"))
                                    .code()
                            == 0;
        });
        await().atMost(TIMEOUT).until(() -> served() == 3);
        await().during(Duration.ofSeconds(2)).until(touched::isEmpty);
    }

    private void moveForgottenCopiesAway(int... brokers) throws Exception {
        for (int id : brokers) {
            requireNonNull(members.remove(id)).close();
            disk(id).removeIf(partition -> partition.number() >= 3);
            start(id);
            await().atMost(TIMEOUT).until(() -> member(id).state() == MemberState.ACTIVE);
        }
    }

    @Test
    void theExistingPartitionsAreServedAndTheForgottenOnesAreKept() throws Exception {
        restoreDuringGrowth(List.of());
        moveForgottenCopiesAway(2, 3);
        assertThat(touched).isEmpty();
        moveForgottenCopiesAway(4);
        await().atMost(TIMEOUT).until(() -> served() == 6);
    }

    @Test
    void aBrokerThatIsGoneCanBeRemoved() throws Exception {
        restoreDuringGrowth(List.of(4));
        moveForgottenCopiesAway(2, 3);
        try (MusterAdmin admin = MusterAdmin.connect(layout.bootstrap(1))) {
            Answers.await(admin.startOperation(StartOperationRequest.newBuilder()
                    .setKind(OperationKind.REMOVE)
                    .addBrokers(4)
                    .setAcceptsLoss(true)
                    .build()));
        }
        await().atMost(TIMEOUT).until(() -> served() == 6);
    }

    @AfterEach
    void end() throws Exception {
        for (int id : List.copyOf(members.keySet())) {
            kill(id);
        }
        ports.close();
    }
}
