package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.WaitsFor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Node 1 is the voter. Broker 2 has the only replica of a partition, and keeps its data and its {@code log.dir} on one disk. */
@Timeout(180)
@Tag("applications-4")
class RestoredDataTest implements Workload {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    private final List<Muster> members = new ArrayList<>();
    private final Set<Partition> stored = ConcurrentHashMap.newKeySet();
    private final Set<Partition> led = ConcurrentHashMap.newKeySet();

    @AfterEach
    void stop() {
        members.forEach(Muster::kill);
    }

    @Test
    void aMovedDiskLeadsAndARestoredOneWaitsForAnUncleanElectionEvenAfterTheVoterHasRestarted() throws Exception {
        Muster voter = startVoter();
        Muster first = startBroker("disk");
        awaitLeader();
        first.close();

        copy("disk", "moved");
        Muster second = startBroker("moved");
        awaitLeader();

        copy("moved", "backup");
        long copiedMs = System.currentTimeMillis();
        await().atMost(SOON).until(() -> stampKnownToVoter() > copiedMs);
        second.kill();
        voter.kill();

        Muster restarted = startVoter();
        led.clear();
        assertThat(startBroker("backup").awaitUnfenced(SOON)).isTrue();
        PartitionInfo partition = Answers.await(
                        restarted.admin().listPartitions(ListPartitionsRequest.getDefaultInstance()))
                .getPartitions(0);
        assertThat(partition.getWaitsFor()).isEqualTo(WaitsFor.UNCLEAN_ELECTION);
        assertThat(led).isEmpty();

        Answers.await(restarted
                .admin()
                .electLeader(ElectLeaderRequest.newBuilder()
                        .setResource("orders")
                        .setUnclean(true)
                        .build()));
        awaitLeader();
    }

    private void awaitLeader() {
        await().atMost(SOON).until(() -> !led.isEmpty());
    }

    private long stampKnownToVoter() throws IOException {
        Path file = dir.resolve("voter/brokers.stamps");
        return Files.exists(file)
                ? Long.parseLong(Files.readString(file).strip().split(" ", -1)[2])
                : 0;
    }

    /** Skips the temporary files, which may vanish. */
    private void copy(String from, String to) throws IOException {
        for (String part : List.of("data", "log")) {
            Path target = Files.createDirectories(dir.resolve(to).resolve(part));
            try (Stream<Path> files = Files.list(dir.resolve(from).resolve(part))) {
                for (Path file :
                        files.filter(each -> !each.toString().endsWith(".tmp")).toList()) {
                    Files.copy(file, target.resolve(file.getFileName()));
                }
            }
        }
    }

    private Muster startVoter() {
        return join(node(1, "voter").set("process.roles", "controller"));
    }

    private Muster startBroker(String disk) throws IOException {
        Path data = Files.createDirectories(dir.resolve(disk).resolve("data"));
        return join(node(2, disk + "/log")
                .set("listener", "127.0.0.1:" + ports.port(2))
                .data(DataDirectory.forced(data).storedExactly(stored))
                .resource("orders", ResourceSpec.of(1, 1).durable()));
    }

    private Muster.Builder node(int id, String logDir) {
        return Muster.builder()
                .set("cluster.name", "orders")
                .set("node.id", Integer.toString(id))
                .set("log.dir", dir.resolve(logDir).toString())
                .set("controller.quorum.voters", "1@127.0.0.1:" + ports.port(NodeKeys.LISTENER_PORT_DISTANCE + 1))
                .shutdownHook(false)
                .onFailure(exit -> {});
    }

    private Muster join(Muster.Builder builder) {
        Muster member = builder.handles("orders").join(this);
        members.add(member);
        return member;
    }

    @Override
    public void lead(Ownership ownership) {
        stored.add(ownership.partition());
        led.add(ownership.partition());
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        led.remove(ownership.partition());
    }
}
