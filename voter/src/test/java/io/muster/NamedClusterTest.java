package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import io.muster.logging.RecentLog;
import io.muster.metadata.storage.FileTree;
import io.muster.metadata.storage.StorageDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that have only a cluster name, the voters, an id and a directory. */
@Timeout(180)
@Tag("gate")
class NamedClusterTest implements Workload {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    private final List<Muster> members = new ArrayList<>();

    @AfterEach
    void stop() {
        members.forEach(Muster::kill);
    }

    @Test
    void aWipedVoterIsFormattedAgainButRefused() throws Exception {
        List<Muster> voters =
                IntStream.rangeClosed(1, 3).mapToObj(id -> join(node(id, 3))).toList();
        assertThat(voters.get(0).awaitBrokers(3, SOON)).isTrue();
        voters.get(2).kill();
        FileTree.delete(dir.resolve("3"));

        assertThat(join(node(3, 3)).awaitExit(SOON).orElseThrow().reason())
                .contains("The log of voter 3 is blank", "has recorded that it participated");
    }

    @Test
    void aLongerListOfVotersDoesNotStartASecondQuorum() throws Exception {
        Muster sole = join(node(1, 1));
        assertThat(sole.awaitUnfenced(SOON)).isTrue();

        for (Muster added : List.of(join(node(2, 3)), join(node(3, 3)))) {
            assertThat(added.awaitExit(SOON).orElseThrow().reason()).contains("add-voter");
        }
    }

    @Test
    void aDirectoryKeepsItsCluster() throws Exception {
        join(node(1, 1)).kill();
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
        Files.move(foreign, foreign.resolveSibling("format.underway"));
        assertThatThrownBy(() -> join(node(1, 1))).hasMessageContaining("only partly formatted");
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
        Muster member = builder.join(this);
        members.add(member);
        return member;
    }

    @Override
    public void lead(Ownership ownership) {}

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}
}
