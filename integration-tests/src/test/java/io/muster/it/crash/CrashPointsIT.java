package io.muster.it.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.it.lab.CrashingDisk;
import io.muster.metadata.image.Generation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Wherever a crash or a power cut hits the disks of a quorum, it comes back without help, and nothing that was acknowledged is lost.
 *
 * <p>{@code -Dmuster.crash.seed=} selects a few of the moments. {@code -Dmuster.crash.points=all} takes them all.
 */
class CrashPointsIT {
    private static final int KILLED = 128 + 9;
    private static final int LIMIT_SECONDS = 120;

    @TempDir
    Path dir;

    private final String wanted = System.getProperty("muster.crash.points", "8");
    private final long seed = Long.getLong("muster.crash.seed", 1);

    /** The process ends instead of doing {@code event} for the {@code nth} time. */
    private record Point(String event, int nth, boolean isPowerCut) {
        @Override
        public String toString() {
            return (isPowerCut ? "power cut" : "kill") + " before \"" + event + "\" number " + nth;
        }
    }

    /** What a run has left. */
    private record Remains(int exitCode, List<String> printed) {
        boolean restores() {
            return printed.contains(FragileQuorum.RESTORES);
        }

        /** The next offset after the last change that was acknowledged. */
        long acknowledged() {
            return printed.stream()
                    .filter(line -> line.startsWith(FragileQuorum.ACKNOWLEDGED))
                    .mapToLong(line -> Long.parseLong(line.substring(FragileQuorum.ACKNOWLEDGED.length())) + 1)
                    .max()
                    .orElse(0);
        }
    }

    @Test
    @Tag("storage-1")
    @Tag("trust-7")
    void nothingAcknowledgedIsLostWhereverACrashHits() throws Exception {
        // Named like those of the other runs, because its own sync is an event too.
        CrashingDisk disk = CrashingDisk.prepare(dir, dir.resolve("point-0"));
        Remains whole = run(dir.resolve("point-0"), FragileQuorum.freePorts(), disk.watch());
        assertThat(whole.exitCode()).isZero();
        assertThat(whole.restores()).isTrue();
        List<Point> points = points(disk.events());
        System.out.println("Crash points with seed " + seed + ": " + points.size());
        List<String> failures = new ArrayList<>();
        for (Point point : points) {
            try {
                crash(point, dir.resolve("point-" + (points.indexOf(point) + 1)));
                System.out.println("came back: " + point);
            } catch (Exception | AssertionError e) {
                System.out.println("FAILED: " + point + ": " + e);
                failures.add(point + ": " + e);
            }
        }
        assertThat(failures).as("with -Dmuster.crash.seed=" + seed).isEmpty();
    }

    /** Before and after the new snapshot gets its place. A voter stayed behind for ever after the second. */
    @Test
    @Tag("storage-1")
    void aVoterThatIsKilledWhileItInstallsASnapshotCatchesUp() throws Exception {
        crash(new Point("rename sm.tmp#-#_#", 1, false), dir.resolve("aside"));
        crash(new Point("rename sm", 1, false), dir.resolve("installed"));
    }

    /** Each event at its first time, and at one of the later ones. */
    private List<Point> points(Map<String, Integer> events) {
        List<Point> all = new ArrayList<>();
        events.forEach((event, times) -> {
            for (boolean isPowerCut : new boolean[] {false, true}) {
                all.add(new Point(event, 1, isPowerCut));
                if (times > 2) {
                    all.add(new Point(event, 2 + (int) (draw(event, isPowerCut) * (times - 2)), isPowerCut));
                }
            }
        });
        if (wanted.equals("all")) {
            return all;
        }
        all.sort(Comparator.comparingDouble(point -> draw(point.event(), point.isPowerCut(), point.nth() == 1)));
        return all.subList(0, Math.min(all.size(), Integer.parseInt(wanted)));
    }

    /** A number from 0 to 1 that depends only on the seed and the key, because the number of events varies between runs. */
    private double draw(Object... key) {
        return new SplittableRandom(seed ^ ((long) Arrays.hashCode(key) << 32)).nextDouble();
    }

    private void crash(Point point, Path files) throws Exception {
        int[] ports = FragileQuorum.freePorts();
        Remains left = runUntil(point, files, ports, disk -> {});
        // Later ones need not come again: how often a quorum syncs depends on the moment.
        // Nor need the deletion of an open segment, which depends on when the leader changes.
        boolean mustCome = point.nth() == 1 && !point.event().equals("delete log_inprogress_#");
        assertThat(left.exitCode()).isIn(mustCome ? List.of(KILLED) : List.of(KILLED, 0));
        try (FragileQuorum quorum = new FragileQuorum(files, ports, offset -> {})) {
            assertThat(quorum.goOn()).isGreaterThanOrEqualTo(left.acknowledged());
            if (left.restores()) {
                assertThat(quorum.goOnWithBackup())
                        .isGreaterThanOrEqualTo(Generation.firstOffset(Generation.FIRST + 1));
            }
        }
    }

    /** Proves the judge: disks that forget what was synced are no disks to vote on. */
    @Test
    @Tag("storage-1")
    void aDiskThatForgetsIsNoticed() throws Exception {
        // Until the first segment is closed there is no snapshot either, so every change is in an open segment.
        Point point = new Point("rename log_#-#", 1, true);
        for (int attempt = 1; attempt <= 3; attempt++) {
            int[] ports = FragileQuorum.freePorts();
            Path files = dir.resolve("forgets-" + attempt);
            Remains left = runUntil(point, files, ports, disk -> disk.forget("log_inprogress_"));
            assertThat(left.exitCode()).isEqualTo(KILLED);
            if (left.acknowledged() > 0) { // an early second election closes the segment before any change
                assertThat(isLossNoticed(left, files, ports)).isTrue();
                return;
            }
        }
        throw new AssertionError("No change was acknowledged before the first segment was closed.");
    }

    /** True if acknowledged changes are missing, or a voter refuses its shortened log. Any other failure is thrown. */
    private static boolean isLossNoticed(Remains left, Path files, int[] ports) throws Exception {
        try (FragileQuorum quorum = new FragileQuorum(files, ports, offset -> {})) {
            return quorum.goOn() < left.acknowledged();
        } catch (MusterException refusal) {
            assertThat(refusal.code()).isIn(ErrorCode.CORRUPT, ErrorCode.FAILED_PRECONDITION);
            assertThat(refusal).hasMessageContaining("docs/voter-refused.md");
            return true;
        }
    }

    private interface Harm {
        void to(CrashingDisk disk) throws IOException;
    }

    /** @param harm what happens to the disk while there is no power */
    private Remains runUntil(Point point, Path files, int[] ports, Harm harm) throws Exception {
        CrashingDisk disk = CrashingDisk.prepare(dir, files);
        if (!point.isPowerCut()) {
            return run(files, ports, disk.crashAt(point.event(), point.nth()));
        }
        Remains left = run(files, ports, disk.cutAt(point.event(), point.nth()));
        harm.to(disk);
        disk.losePower();
        return left;
    }

    private static Remains run(Path files, int[] ports, Map<String, String> environment)
            throws IOException, InterruptedException {
        FragileProcess.Result result =
                FragileProcess.run(FragileQuorum.class, files, ports, environment, LIMIT_SECONDS);
        return new Remains(result.exitCode(), result.printed());
    }
}
