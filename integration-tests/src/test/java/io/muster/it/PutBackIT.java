package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.storage.FileTree;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.io.IOException;
import java.io.RandomAccessFile;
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
@Tag("voters")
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

    /** One cluster, one voter, one damage after the other: each told, and the same directory whole again is taken back. */
    @Test
    @Tag("trust-8")
    void damagedRaftFilesAreToldBesideAHealthyMajority() throws IOException {
        try (ProcessCluster cluster = prepare()) {
            startAll(cluster);
            createMany(cluster);
            NodeProcess victim = cluster.node(2);
            refuse(cluster, victim, "term", current -> setTermBack(current));
            refuse(cluster, victim, "the end of the log is lost", current -> cutTail(current));
            refuse(cluster, victim, "Raft log in", current -> Files.delete(openSegment(current)));
            refuse(cluster, victim, "voter 2", current -> {
                Files.delete(victim.dir().resolve("committed"));
                Files.delete(openSegment(current));
            });
            refuse(
                    cluster,
                    victim,
                    "is damaged",
                    current -> Files.write(current.resolve("raft-meta.conf"), new byte[] {(byte) 0xff, 7, 7}));
            refuse(cluster, victim, "has no file raft-meta", current -> {
                try (Stream<Path> files = Files.list(current)) {
                    for (Path file : files.toList()) {
                        Files.delete(file);
                    }
                }
                Files.delete(victim.dir().resolve("bootstrapped"));
            });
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

    private interface Damage {
        void to(Path current) throws IOException;
    }

    private void refuse(ProcessCluster cluster, NodeProcess victim, String word, Damage damage) throws IOException {
        victim.kill();
        // Moved aside and back, not copied: then it is the very directory that the process left.
        Path aside = dir.resolve("aside");
        Path copy = copy(victim.dir(), "damaged");
        Files.move(victim.dir(), aside);
        Files.move(copy, victim.dir());
        try (Stream<Path> files = Files.walk(victim.dir().resolve("raft"))) {
            damage.to(files.filter(path -> path.endsWith("current")).findFirst().orElseThrow());
        }
        victim.start();
        assertRefused(victim, word);
        FileTree.delete(victim.dir());
        Files.move(aside, victim.dir());
        victim.start();
        cluster.awaitUnfenced(1, 2, 3);
    }

    private static void setTermBack(Path current) throws IOException {
        Path file = current.resolve("raft-meta");
        Files.writeString(file, Files.readString(file).replaceAll("term=\\d+", "term=0"));
    }

    /** Cuts half of it: a voter that is killed may not know yet that its very last entries were committed. */
    private static void cutTail(Path current) throws IOException {
        Path segment = openSegment(current);
        byte[] bytes = Files.readAllBytes(segment);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.setLength(end / 2);
        }
    }

    private static Path openSegment(Path current) throws IOException {
        try (Stream<Path> files = Files.list(current)) {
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
