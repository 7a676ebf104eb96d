package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.client.locate.NodeQuestions;
import io.muster.client.transport.Channels;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import io.muster.logging.RecentLog;
import io.muster.metadata.storage.FileTree;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that have only a cluster name, the voters, an id and a directory. */
@Timeout(180)
@Tag("applications-4")
class NamedClusterTest implements Workload {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    private final List<Muster> members = new ArrayList<>();
    private final Set<Partition> stored = ConcurrentHashMap.newKeySet();
    private final Set<Partition> led = ConcurrentHashMap.newKeySet();
    private final Set<Partition> dropped = ConcurrentHashMap.newKeySet();

    @AfterEach
    void stop() {
        members.forEach(Muster::kill);
    }

    @Test
    void aWipedVoterIsReadyOnceItHasReplacedItself() throws Exception {
        List<Muster> voters =
                IntStream.rangeClosed(1, 3).mapToObj(id -> join(node(id, 3))).toList();
        assertThat(voters.get(0).awaitBrokers(3, SOON)).isTrue();
        voters.get(2).kill();
        FileTree.delete(dir.resolve("3"));

        Muster wiped = join(node(3, 3));

        await().atMost(SOON).until(() -> wiped.health().problems().isEmpty());
        assertThat(describe(3).getRaftVotersList()).hasSize(3).anyMatch(seat -> seat.startsWith("3-"));
    }

    @Test
    void aForeignDiskStopsOnlyItsOwnNode() throws Exception {
        Muster other = join(node(3, 1)
                .set("controller.quorum.voters", "3@127.0.0.1:" + ports.port(NodeKeys.LISTENER_PORT_DISTANCE + 3)));
        assertThat(other.awaitUnfenced(SOON)).isTrue();
        other.kill();
        Path foreign = Files.move(dir.resolve("3"), dir.resolve("foreign"));
        Files.writeString(foreign.resolve("bootstrapped"), ""); // as before 0.3.0
        List<Muster> voters =
                IntStream.rangeClosed(1, 3).mapToObj(id -> join(node(id, 3))).toList();
        assertThat(voters.get(0).awaitBrokers(3, SOON)).isTrue();
        voters.get(2).kill();

        Muster refused = join(node(3, 3).set("log.dir", foreign.toString()).set("process.roles", "controller"));

        assertThat(refused.awaitExit(SOON).orElseThrow().reason()).contains("another cluster of that name");
        assertThat(join(node(3, 3)).awaitUnfenced(SOON)).isTrue();
        assertThat(voters.get(0).awaitBrokers(3, SOON)).isTrue();
    }

    @Test
    void aSoleVoterWaitsForASilentServerAndFoundsWhenItRefuses() throws Exception {
        Muster sole;
        try (var silent = new ServerSocket(ports.port(2), 50, InetAddress.getLoopbackAddress())) {
            sole = join(node(1, 1).set("controller.quorum.bootstrap.servers", "127.0.0.1:" + silent.getLocalPort()));
            awaitProblem(sole, "cannot reach 127.0.0.1:" + silent.getLocalPort());
        }
        assertThat(sole.awaitUnfenced(SOON)).isTrue();
    }

    @Test
    void twoWipedVotersWaitForTheThirdUntilItIsWipedToo() throws Exception {
        List<Muster> voters =
                IntStream.rangeClosed(1, 3).mapToObj(id -> join(node(id, 3))).toList();
        assertThat(voters.get(0).awaitBrokers(3, SOON)).isTrue();
        voters.forEach(Muster::kill);
        FileTree.delete(dir.resolve("1"));
        FileTree.delete(dir.resolve("2"));

        List<Muster> wiped = List.of(join(node(1, 3)), join(node(2, 3)));
        for (Muster voter : wiped) {
            awaitProblem(voter, "waiting for 3@");
        }
        Muster survivor = join(node(3, 3));
        wiped.forEach(voter -> awaitProblem(voter, "nodes with a log: 3"));
        awaitProblem(survivor, "lost-majority.md");

        survivor.kill();
        FileTree.delete(dir.resolve("3"));
        assertThat(join(node(3, 3)).awaitBrokers(3, SOON)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aBrokerKeepsItsDataWhileAllVotersAreBlank(int count) throws Exception {
        Supplier<List<Muster>> startVoters = () -> IntStream.rangeClosed(1, count)
                .mapToObj(id -> join(node(id, count).set("process.roles", "controller")))
                .toList();
        Path store = Files.createDirectory(dir.resolve("store"));
        Supplier<Muster> startBroker = () -> join(node(4, count)
                .data(DataDirectory.forced(store).storedExactly(stored))
                .resource("orders", ResourceSpec.of(2, 1).durable()));
        List<Muster> voters = startVoters.get();
        Muster broker = startBroker.get();
        await().atMost(SOON).until(() -> led.size() == 2);
        voters.forEach(Muster::kill);
        await().atMost(SOON).until(led::isEmpty);
        for (int id = 1; id <= count; id++) {
            Files.move(dir.resolve("" + id), dir.resolve("unmounted-" + id));
        }

        voters = startVoters.get();
        MusterAdmin admin = voters.get(0).admin();
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(Answers.await(admin.listBrokers()).getRefusedBrokersList())
                                .anyMatch(refused -> refused.getReason().contains("the voters were formatted again")));
        broker.kill();
        assertThat(startBroker.get().awaitExit(SOON).orElseThrow().reason())
                .contains("the voters were formatted again");
        assertThat(led).isEmpty();

        voters.forEach(Muster::kill);
        for (int id = 1; id <= count; id++) {
            FileTree.delete(dir.resolve("" + id));
            Files.move(dir.resolve("unmounted-" + id), dir.resolve("" + id));
        }
        var unusedVoters = startVoters.get();
        var unusedBroker = startBroker.get();
        await().atMost(SOON).until(() -> led.size() == 2);
        assertThat(dropped).isEmpty();
    }

    @Test
    void aLongerListOfVotersDoesNotStartASecondQuorum() throws Exception {
        Muster sole = join(node(1, 1));
        assertThat(sole.awaitUnfenced(SOON)).isTrue();
        sole.close();
        sole = join(node(1, 3));

        join(node(2, 3));
        join(node(3, 3).set("controller.quorum.auto.join.enable", "true"));

        assertThat(sole.awaitBrokers(3, SOON)).isTrue();
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(describe(2).getVoterWaits()).contains("add-voter 2");
            assertThat(describe(1).getRaftVotersList()).hasSize(2).anyMatch(seat -> seat.startsWith("3-"));
        });
    }

    @Test
    void aFounderGetsASecondVoterOnlyWhenItsConfigNamesIt() throws Exception {
        ChangeVotersRequest add = ChangeVotersRequest.newBuilder().setAdd(2).build();
        Muster founder = join(node(1, 1));
        assertThat(founder.awaitUnfenced(SOON)).isTrue();
        Muster second = join(node(2, 2));
        assertThat(second.awaitUnfenced(SOON)).isTrue();
        await().atMost(SOON).until(() -> describe(2).getAwaitsAddition());

        assertThatThrownBy(() -> Answers.await(second.admin().changeVoters(add)))
                .hasMessageContainingAll("second cluster", "controller.quorum.voters=1@127.0.0.1:", ",2@127.0.0.1:");
        assertThat(describe(1).getRaftVotersList()).hasSize(1);

        founder.close();
        Muster listing = join(node(1, 2));
        assertThat(listing.awaitUnfenced(SOON)).isTrue();
        Answers.await(listing.admin().changeVoters(add));
        await().atMost(SOON).until(() -> describe(2).getControllerId() == 1);
        listing.kill();
        FileTree.delete(dir.resolve("1"));
        // Before that, the blank node would ask the dead leader to add it.
        await().atMost(SOON).until(() -> describe(2).getControllerId() < 0);
        join(node(1, 2));

        await().atMost(SOON).until(() -> describe(1).getVoterWaits().contains("exists"));
        assertThat(describe(1).getRaftLogBlank()).isTrue();
    }

    @Test
    void aNewVoterThatListsOnlyItselfIsRefused() throws Exception {
        Muster first = join(node(1, 2));
        join(node(2, 2));
        assertThat(first.awaitUnfenced(SOON)).isTrue();
        Muster third = join(node(3, 0)
                .set("controller.quorum.voters", "3@127.0.0.1:" + ports.port(NodeKeys.LISTENER_PORT_DISTANCE + 3))
                .set(
                        "controller.quorum.bootstrap.servers",
                        "127.0.0.1:" + ports.port(1) + ",127.0.0.1:" + ports.port(2)));
        assertThat(third.awaitUnfenced(SOON)).isTrue();
        await().atMost(SOON).until(() -> describe(3).getAwaitsAddition());

        assertThatThrownBy(() -> Answers.await(first.admin()
                        .changeVoters(ChangeVotersRequest.newBuilder().setAdd(3).build())))
                .hasMessageContainingAll("Voter 3 lists only itself");
    }

    @Test
    void aWipedFounderDoesNotStartASecondQuorum() throws Exception {
        String second = "127.0.0.1:" + ports.port(2);
        Muster founder = join(node(1, 1).set("controller.quorum.bootstrap.servers", second));
        Muster added = join(node(2, 0)
                .set("process.roles", "controller,broker")
                .set("listener", second)
                .set("quorum.listener", "127.0.0.1:" + ports.port(NodeKeys.LISTENER_PORT_DISTANCE + 2))
                .set("controller.quorum.bootstrap.servers", "127.0.0.1:" + ports.port(1)));
        assertThat(added.awaitUnfenced(SOON)).isTrue();
        founder.close();
        Muster listing = join(node(1, 2));
        assertThat(listing.awaitUnfenced(SOON)).isTrue();
        Answers.await(listing.admin()
                .changeVoters(ChangeVotersRequest.newBuilder().setAdd(2).build()));
        listing.kill();
        FileTree.delete(dir.resolve("1"));

        Muster wiped = join(node(1, 1).set("controller.quorum.bootstrap.servers", second));

        await().atMost(SOON).until(() -> describe(1).getAwaitsAddition());
        assertThat(describe(1).getRaftLogBlank()).isTrue();
        assertThat(wiped.health().problems()).isNotEmpty();
    }

    @Test
    void aDirectoryKeepsItsCluster() throws Exception {
        Muster first = join(node(1, 1));
        assertThat(first.awaitUnfenced(SOON)).isTrue();
        first.kill();
        String id = StorageDirectory.read(dir.resolve("1")).clusterId();

        assertThatThrownBy(() -> join(node(1, 1).set("cluster.name", "other")))
                .hasMessageContainingAll("belongs to cluster " + id, "cannot be renamed");
        assertThat(join(node(1, 1).set("cluster.name", id)).awaitUnfenced(SOON)).isTrue();
    }

    @Test
    void formatsOnlyABlankDirectoryAndOnlyWithTheIdOfTheName() throws Exception {
        assertThatThrownBy(() -> join(node(1, 1).formatIfBlank(UUID.randomUUID().toString())))
                .hasMessageContaining("contradicts cluster.name");
        Path foreign = Files.createFile(Files.createDirectory(dir.resolve("1")).resolve("photo.jpg"));
        assertThatThrownBy(() -> join(node(1, 1))).hasMessageContaining("photo.jpg");
        Path mark = Files.move(foreign, foreign.resolveSibling("format.underway"));
        for (String remains : List.of("format.underway.tmp", "committed")) { // of a restore, and of a forced format
            Path file = Files.createFile(mark.resolveSibling(remains));
            assertThatThrownBy(() -> join(node(1, 1))).hasMessageContaining("only partly formatted");
            Files.delete(file);
        }
        Files.writeString(mark, "+");
        assertThatThrownBy(() -> join(node(1, 1))).hasMessageContaining("only partly formatted");
    }

    @Test
    void anInterruptedFirstStartIsFinished() throws IOException {
        Path directory = dir.resolve("1");
        Files.createDirectories(directory.resolve("raft"));
        Files.createFile(directory.resolve("format.underway"));
        Files.createFile(directory.resolve("meta.properties.tmp"));

        Muster node = join(node(1, 1));

        await().atMost(SOON).until(() -> node.health().isReady());
    }

    @Test
    void declaredResourcesWaitForBrokersAndShowRefusals() {
        Muster voter = join(node(1, 1)
                .resource("wide", ResourceSpec.of(2, 2))
                .resource("beside", ResourceSpec.of(2, 2).colocatedWith("wide"))
                .resource("empty", ResourceSpec.of(0, 1))
                .resource("narrow", ResourceSpec.of(2, 1)));
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(voter.health().warnings())
                        .anyMatch(warning -> warning.matches("resource wide: still waiting.*requires 2 replicas.*"))
                        .anyMatch(warning -> warning.matches("resource empty: refused.*0 partitions.*"))
                        .noneMatch(warning -> warning.startsWith("resource narrow")));
        assertThat(RecentLog.text()).contains("The declared resource empty was refused");

        join(node(2, 1));

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(voter.health().warnings())
                        .filteredOn(warning -> warning.startsWith("resource "))
                        .singleElement()
                        .asString()
                        .startsWith("resource empty"));
        assertThat(Answers.await(voter.admin().listResources()).getResourcesList())
                .extracting(resource -> resource.getName())
                .containsExactlyInAnyOrder("wide", "beside", "narrow");
    }

    @Test
    void aResourceIsDeclaredOnce() {
        Muster.Builder builder = Muster.builder().resource("orders", ResourceSpec.of(1, 1));
        assertThatThrownBy(() -> builder.resource("orders", ResourceSpec.of(2, 1)))
                .hasMessageContaining("declared twice");
    }

    private static void awaitProblem(Muster member, String problem) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(member.health().problems()).anyMatch(why -> why.contains(problem)));
    }

    private DescribeNodeReply describe(int id) {
        return new NodeQuestions(Channels.plain())
                .ask(new HostPort(PortBlock.HOST, ports.port(id)), SOON.toMillis())
                .orElseThrow();
    }

    private Muster.Builder node(int id, int voters) {
        return Muster.builder()
                .set("cluster.name", "orders")
                .set("node.id", Integer.toString(id))
                .set("log.dir", dir.resolve(Integer.toString(id)).toString())
                .set(
                        "controller.quorum.voters",
                        IntStream.rangeClosed(1, voters)
                                .mapToObj(n -> n + "@127.0.0.1:" + ports.port(NodeKeys.LISTENER_PORT_DISTANCE + n))
                                .collect(Collectors.joining(",")))
                .shutdownHook(false)
                .onFailure(exit -> {});
    }

    private Muster join(Muster.Builder builder) {
        Muster member = builder.handlesAll().join(this);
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

    @Override
    public void drop(Partition partition) {
        dropped.add(partition);
    }
}
