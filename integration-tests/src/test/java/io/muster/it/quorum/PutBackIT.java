package io.muster.it.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Script;
import io.muster.metadata.storage.FileTree;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter that returns with less than it had is refused with a sentence, and no acknowledged change is gone. */
@Tag("quorum-3")
class PutBackIT {
    @TempDir
    Path dir;

    /**
     * 3 is away while 1 and 2 acknowledge changes; then 1 comes back as it was before, 3 comes back, and 2 is down. Without the guard 1
     * and 3 are a majority that has never heard of those changes.
     */
    @Test
    @Tag("trust-8")
    void olderCopyWithOneVoterDownLosesNothing() throws IOException {
        try (ProcessCluster cluster = prepare()) {
            startAll(cluster);
            cluster.create("before", 1, 1);
            cluster.node(1).stop();
            Path copy = copy(cluster.node(1).dir(), "older");
            cluster.node(1).start();
            cluster.awaitUnfenced(1, 2, 3);
            // Voter 1 needs only one other voter to record its start.
            Path recorded = cluster.node(3).dir().resolve("voters.seen");
            cluster.awaitThat(
                    "voter 3 has recorded the second start of voter 1",
                    () -> Script.found("(?m)^1 \\S+ (\\d+) ", Files.readString(recorded))
                            .contains("2"));
            cluster.node(3).kill();
            createMany(cluster);
            cluster.node(1).kill();
            Path newest = putBack(copy, cluster.node(1));
            cluster.node(2).kill();
            cluster.node(3).start();

            cluster.node(1).start();

            assertRefused(cluster.node(1), "process start");
            Files.move(cluster.node(1).dir(), dir.resolve("refused"));
            Files.move(newest, cluster.node(1).dir());
            cluster.node(1).start();
            assertNothingIsGone(cluster);
        }
    }

    /** The same, but the newer self of the directory ran only while 3 was away: nobody who answers can know. */
    @Test
    void olderCopyThatTheOnlyOtherVoterCannotKnowWaitsForTheThird() throws IOException {
        try (ProcessCluster cluster = prepare()) {
            startAll(cluster);
            cluster.create("before", 1, 1);
            cluster.node(3).kill();
            cluster.node(1).stop();
            Path copy = copy(cluster.node(1).dir(), "older");
            cluster.node(1).start();
            cluster.awaitUnfenced(1, 2);
            createMany(cluster);
            cluster.node(1).kill();
            Path newest = putBack(copy, cluster.node(1));
            cluster.node(2).kill();
            cluster.node(3).start();

            cluster.node(1).start();

            cluster.awaitThat(
                    "voter 1 waits for voter 2", () -> cluster.node(1).output().contains("copied, moved or restored"));
            cluster.node(2).start();
            assertRefused(cluster.node(1), "process start");
            assertNothingIsGone(cluster);
            Files.move(cluster.node(1).dir(), dir.resolve("refused"));
            Files.move(newest, cluster.node(1).dir());
            cluster.node(1).start();
            cluster.awaitUnfenced(1, 2, 3);
        }
    }

    @Test
    void copyFromJustAfterTheFormatIsRefusedBesideAHealthyMajority() throws IOException {
        try (ProcessCluster cluster = prepare()) {
            Path copy = copy(cluster.node(2).dir(), "formatted");
            startAll(cluster);
            cluster.node(2).kill();
            putBack(copy, cluster.node(2));
            cluster.node(2).start();
            assertRefused(cluster.node(2), "participated with the same directory");
            cluster.awaitUnfenced(1, 3);
        }
    }

    /** The loss of the mark hides the loss of the log from the local checks, which {@code StartChecksTest} covers. */
    @Test
    @Tag("trust-8")
    void logThatIsLostWithItsMarkIsRefusedBesideAHealthyMajority() throws IOException {
        try (ProcessCluster cluster = prepare()) {
            startAll(cluster);
            createMany(cluster);
            NodeProcess victim = cluster.node(2);
            long epoch = cluster.broker(2).getBrokerEpoch();
            victim.kill();
            // Moved aside and back, not copied: then it is the very directory that the process left.
            Path intact = putBack(copy(victim.dir(), "damaged"), victim);
            Files.delete(victim.dir().resolve("committed"));
            Files.delete(openSegment(victim));

            victim.start();
            assertRefused(victim, "voter 2");

            FileTree.delete(victim.dir());
            Files.move(intact, victim.dir());
            cluster.create("after-the-refusal", 1, 1); // commits behind any registration of the copy
            if (cluster.broker(2).getBrokerEpoch() != epoch) {
                // The copy's broker registered before its voter was refused, and used up this start number.
                victim.start();
                assertThat(victim.awaitExit(120)).isEqualTo(1);
                assertThat(victim.tail()).contains("the same process start", "restart this one");
            }
            victim.start();
            cluster.awaitUnfenced(1, 2, 3);
            assertNothingIsGone(cluster);
        }
    }

    private ProcessCluster prepare() {
        ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 0, List.of(), Map.of());
        cluster.setPatience(Duration.ofMinutes(4));
        return cluster;
    }

    private static void startAll(ProcessCluster cluster) {
        cluster.nodes().forEach(NodeProcess::start);
        cluster.awaitUnfenced(1, 2, 3);
    }

    private static Path openSegment(NodeProcess voter) throws IOException {
        try (Stream<Path> files = Files.walk(voter.dir().resolve("raft"))) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith("log_inprogress"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static final int MANY = 20;

    private static void createMany(ProcessCluster cluster) {
        for (int i = 0; i < MANY; i++) {
            cluster.create("r" + i, 1, 1);
        }
    }

    private static void assertNothingIsGone(ProcessCluster cluster) {
        Set<String> names = cluster
                .controller(stub -> stub.listResources(ListResourcesRequest.getDefaultInstance()))
                .getResourcesList()
                .stream()
                .map(ResourceInfo::getName)
                .collect(Collectors.toSet());
        for (int i = 0; i < MANY; i++) {
            assertThat(names).contains("r" + i);
        }
    }

    private static void assertRefused(NodeProcess node, String word) {
        int exit = node.awaitExit(120);
        assertThat(exit).as(node.tail()).isEqualTo(1);
        List<String> said = node.output()
                .lines()
                .filter(line -> line.startsWith("muster: "))
                .toList();
        assertThat(said).as(node.tail()).isNotEmpty();
        assertThat(said.get(said.size() - 1)).contains(word).contains("Restore the directory of voter");
    }

    private Path copy(Path from, String name) throws IOException {
        Path to = dir.resolve(name);
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return to;
    }

    /** Puts a copy in place of the directory; returns where the newest now is. */
    private Path putBack(Path copy, NodeProcess node) throws IOException {
        Path aside = dir.resolve("newest-" + node.id());
        Files.move(node.dir(), aside);
        Files.move(copy, node.dir());
        return aside;
    }
}
