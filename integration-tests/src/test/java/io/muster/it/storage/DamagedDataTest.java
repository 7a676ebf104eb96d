package io.muster.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.compat.Cli;
import io.muster.it.compat.Nodes;
import io.muster.it.jvm.JvmNode;
import io.muster.rpc.v1.DeleteResourceRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node refuses data that is damaged or from a newer version, with one sentence; with the data mended it starts. */
@Tag("storage-1")
class DamagedDataTest {
    private static final int SNAPSHOT_EVERY = 100;

    @TempDir
    Path dir;

    @Test
    void aTruncatedSnapshotIsRefused() throws IOException {
        assertDamageIsRefused(bytes -> Arrays.copyOf(bytes, bytes.length / 2));
    }

    @Test
    void aSnapshotWithOneBitFlippedIsRefused() throws IOException {
        assertDamageIsRefused(bytes -> {
            byte[] flipped = bytes.clone();
            flipped[flipped.length / 2] ^= 1;
            return flipped;
        });
    }

    private void assertDamageIsRefused(UnaryOperator<byte[]> damage) throws IOException {
        Map<String, String> settings = Map.of("snapshot.interval.batches", Integer.toString(SNAPSHOT_EVERY));
        try (Nodes cluster = Nodes.prepare(dir, 1, 0, settings).startAll()) {
            JvmNode node = cluster.node(1);
            cluster.create("orders", 12, 1);
            change(cluster, SNAPSHOT_EVERY);
            cluster.awaitThat("a snapshot is written", () -> !snapshots(node).isEmpty());
            node.kill();
            List<Path> files = snapshots(node);
            Path newest = files.get(files.size() - 1);
            byte[] whole = Files.readAllBytes(newest);
            Files.write(newest, damage.apply(whole));

            assertThat(node.startAndAwaitFailure())
                    .containsIgnoringCase("snapshot")
                    .contains(String.valueOf(newest.getFileName()));

            Files.write(newest, whole);
            node.start();
            cluster.awaitUnfenced(1);
            assertThat(cluster.partitions()).hasSize(12);
        }
    }

    private static void change(Nodes cluster, int times) {
        for (int i = 0; i < times; i++) {
            cluster.create("passing", 1, 1);
            cluster.controller(admin -> admin.deleteResource(
                    DeleteResourceRequest.newBuilder().setName("passing").build()));
        }
    }

    /** Whole snapshots, oldest first. */
    private static List<Path> snapshots(JvmNode node) throws IOException {
        try (Stream<Path> files = Files.walk(node.dir())) {
            return files.filter(f -> String.valueOf(f.getFileName()).matches("snapshot\\.\\d+_\\d+"))
                    .filter(f -> Files.exists(f.resolveSibling(f.getFileName() + ".md5")))
                    .sorted((a, b) -> Long.compare(index(a), index(b)))
                    .toList();
        }
    }

    private static long index(Path snapshot) {
        String name = String.valueOf(snapshot.getFileName());
        return Long.parseLong(name.substring(name.indexOf('_') + 1));
    }

    @Test
    void aRecordOfAFutureFormatLevelIsRefusedAndNothingIsSkipped() throws IOException {
        try (Nodes cluster = Nodes.prepare(dir, 1, 0).startAll()) {
            JvmNode node = cluster.node(1);
            cluster.create("orders", 12, 1);
            node.kill();
            Path whole = dir.resolve("whole");
            copy(node.dir(), whole);
            Path segment = segment(node);
            Files.write(segment, RaftSegment.raiseFormatLevel(Files.readAllBytes(segment)));

            assertThat(node.startAndAwaitFailure())
                    .containsIgnoringCase("format level")
                    .contains("upgrade this node");
            Cli dump = Cli.of("log", "dump", "-c", node.config().toString());
            assertThat(dump.code()).as(dump.all()).isEqualTo(1);
            assertThat(dump.err()).contains("format level").doesNotContain("Exception");

            // a node that refuses closes the segment under another name first
            Files.move(node.dir(), dir.resolve("newer"));
            Files.move(whole, node.dir());
            node.start();
            cluster.awaitUnfenced(1);
            assertThat(cluster.partitions()).hasSize(12);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static Path segment(JvmNode node) throws IOException {
        try (Stream<Path> files = Files.walk(node.dir())) {
            return files.filter(f -> String.valueOf(f.getFileName()).startsWith("log_inprogress_"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
