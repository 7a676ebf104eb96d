package io.muster.it.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.muster.it.crash.ReplayedDisk.Crash;
import io.muster.it.crash.ReplayedDisk.Image;
import io.muster.it.lab.JournalledDisk;
import io.muster.it.lab.JournalledDisk.Operation;
import io.muster.task.SharedThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A voter starts again without help, wherever a crash or an I/O error hits its files. The file operations of an {@link EventfulLife} are
 * recorded once, and what a crash after each of them leaves is derived from that.
 */
@Tag("storage-2")
@Tag("trust-7")
class CrashImagesIT {
    private static final int LIMIT_SECONDS = 480;

    /** Distinct images for each phase, kind of operation and kind of crash. */
    private static final int IMAGES_OF_A_KIND = Integer.getInteger("muster.crash.images", 2);

    private static final int OPERATIONS_AFTER_ERROR = 2;

    private static final long SEED = Long.getLong("muster.crash.seed", 1);

    @TempDir
    Path dir;

    private final int[] ports = FragileQuorum.freePorts();

    /**
     * What a crash of all voters leaves.
     *
     * @param voter the directory that was changed last
     * @param acknowledged the next offset after the last acknowledged change
     */
    private record Moment(String phase, Crash crash, String operation, Path voter, Image image, long acknowledged) {
        @Override
        public String toString() {
            return phase + ", " + crash + " after \"" + operation + "\" in " + voter;
        }
    }

    private record Life(FragileProcess.Result run, List<Operation> operations) {
        void assertCompleted() {
            assertThat(run.exitCode())
                    .as(() ->
                            "its last line: " + run.printed().get(run.printed().size() - 1))
                    .isZero();
        }
    }

    @Test
    void everyImageOpensAndASampleHasEveryAcknowledgedChange() throws Exception {
        Life life = live(false);
        life.assertCompleted();
        List<Operation> operations = life.operations();
        List<Moment> moments = moments(operations);
        List<Moment> sample = sample(moments);
        System.out.println(operations.size() + " operations, " + moments.size() + " images, " + sample.size()
                + " started as a cluster");

        assertThat(failuresToOpen(moments)).isEmpty();
        for (Moment moment : sample) {
            System.out.println("Starting the cluster: " + moment);
            Path root = Files.createTempDirectory(dir, "cluster");
            moment.image().writeTo(root);
            try (var quorum = new FragileQuorum(root, ports, offset -> {})) {
                assertThat(quorum.goOn())
                        .as("%s, with -Dmuster.crash.seed=%d", moment, SEED)
                        .isGreaterThanOrEqualTo(moment.acknowledged());
            }
        }
        assertThat(moments.stream().map(moment -> moment.phase() + ": " + moment.operation()))
                .contains(
                        "founding: rename meta.properties.tmp",
                        "truncation: rename truncation.tmp",
                        "snapshot: rename snapshot-#",
                        "replaced disk: rename in-progress");
    }

    /** The program itself fails if a voter stays away, or if a leader lacks an acknowledged change. */
    @Test
    void eachKindOfOperationFailsOnceInEachPhase() throws Exception {
        Life life = live(true);
        List<Moment> moments = momentsAfterErrors(life.operations());
        List<String> failed = life.operations().stream()
                .filter(operation -> operation.name().equals("fail"))
                .map(Operation::kind)
                .toList();
        System.out.println(
                failed.size() + " failures of " + Set.copyOf(failed).size() + " kinds, " + moments.size() + " images");

        assertAll(
                life::assertCompleted, () -> assertThat(failuresToOpen(moments)).isEmpty());
        assertThat(moments).extracting(Moment::phase).contains("founding", "writes", "truncation", "snapshot");
        assertThat(failed)
                .contains(
                        "write raft-meta.tmp",
                        "write raft-meta.conf.tmp",
                        "write log_inprogress_#",
                        "rename log_inprogress_#",
                        "delete log_#-#",
                        "rename snapshot-#",
                        "rename in-progress");
    }

    private Life live(boolean withFaults) throws Exception {
        Path files = dir.toRealPath().resolve("life");
        var disk = new JournalledDisk(dir, files);
        FragileProcess.Result run =
                FragileProcess.run(EventfulLife.class, files, ports, disk.environment(withFaults), LIMIT_SECONDS);
        return new Life(run, disk.operations());
    }

    /** A voter that keeps running may overwrite the damage of an error, so it is killed after each further change to the failed file. */
    private static List<Moment> momentsAfterErrors(List<Operation> operations) {
        var disk = new ReplayedDisk();
        List<Moment> moments = new ArrayList<>();
        Set<Image> seen = new HashSet<>();
        Map<Path, Integer> remaining = new HashMap<>();
        String phase = "";
        for (Operation operation : operations) {
            Path top = operation.path().getName(0);
            if (operation.name().equals("fail")) {
                remaining.put(operation.path(), OPERATIONS_AFTER_ERROR);
                continue;
            }
            disk.apply(operation);
            if (top.equals(EventfulLife.PHASE)) {
                phase = new String(operation.data(), StandardCharsets.ISO_8859_1);
            } else if (remaining.merge(operation.path(), -1, Integer::sum) >= 0) {
                Image image = disk.after(operation, Crash.KILL).orElseThrow();
                if (seen.add(image.below(top))) {
                    moments.add(new Moment(phase, Crash.KILL, operation.kind(), top, image, 0));
                }
            }
        }
        return moments;
    }

    private List<Moment> moments(List<Operation> operations) throws IOException {
        var disk = new ReplayedDisk();
        List<Moment> moments = new ArrayList<>();
        Set<Image> seen = new HashSet<>();
        Map<List<Object>, Integer> counts = new HashMap<>();
        String phase = "";
        long acknowledged = 0;
        for (Operation operation : operations) {
            disk.apply(operation);
            Path top = operation.path().getName(0);
            String text = new String(operation.data(), StandardCharsets.ISO_8859_1);
            if (top.equals(EventfulLife.PHASE)) {
                phase = text;
            } else if (top.equals(EventfulLife.ACKNOWLEDGED) && !text.isEmpty()) {
                acknowledged = Long.parseLong(text) + 1;
            } else if (top.toString().startsWith("node-")) {
                for (Crash crash : Crash.values()) {
                    List<Object> kind = List.of(phase, operation.kind(), crash);
                    Image image = counts.getOrDefault(kind, 0) < IMAGES_OF_A_KIND
                            ? disk.after(operation, crash).orElse(null)
                            : null;
                    if (image != null && seen.add(image.below(top))) {
                        counts.merge(kind, 1, Integer::sum);
                        moments.add(new Moment(phase, crash, operation.kind(), top, image, acknowledged));
                    }
                }
            }
        }
        assertComplete(disk.after(operations.get(0), Crash.KILL).orElseThrow());
        return moments;
    }

    /** Proves that the journal has missed no operation. */
    private void assertComplete(Image last) throws IOException {
        Path life = dir.resolve("life");
        try (Stream<Path> files = Files.walk(life)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(last.files().get(life.relativize(file)))
                        .as("%s", file)
                        .isEqualTo(ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
    }

    /** One moment of each phase, and one of each kind of crash. */
    private static List<Moment> sample(List<Moment> moments) {
        List<Moment> shuffled = new ArrayList<>(moments);
        Collections.shuffle(shuffled, new Random(SEED));
        Set<Object> covered = new HashSet<>();
        return shuffled.stream()
                .filter(moment -> covered.add(moment.phase()) || covered.add(moment.crash()))
                .toList();
    }

    /** The moments that fail, by message. */
    private Map<String, List<Moment>> failuresToOpen(List<Moment> moments) throws IOException {
        Map<String, List<Moment>> failures = new HashMap<>();
        List<CompletableFuture<?>> closing = new ArrayList<>();
        for (Moment moment : moments) {
            Path root = Files.createTempDirectory(dir, "image");
            moment.image().below(moment.voter()).writeTo(root);
            try {
                FragileVoter voter = new FragileQuorum(root, ports, offset -> {})
                        .openAlone(Integer.parseInt(moment.voter().toString().substring("node-".length())));
                closing.add(CompletableFuture.runAsync(voter::close, SharedThreads.BLOCKING)); // takes a second
            } catch (RuntimeException e) {
                failures.computeIfAbsent(
                                e.toString().replaceAll("/\\S+|\\d[0-9A-F]*", "#"), message -> new ArrayList<>())
                        .add(moment);
            }
        }
        closing.forEach(CompletableFuture::join);
        return failures;
    }
}
