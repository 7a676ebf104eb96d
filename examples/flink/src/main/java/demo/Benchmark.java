package demo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Measures both back ends, one after the other, and prints a table. */
public final class Benchmark {
    private static final int WARM_UP_CHECKPOINTS = 10;
    private static final int MEASURED_CHECKPOINTS = 21;
    private static final int KILLS = 3;
    /** After a restart, so that the new process is idle before the next kill. */
    private static final int SETTLING_CHECKPOINTS = 5;

    private record Result(List<Long> restoreMs, List<Long> finalizationMs) {}

    private Benchmark() {}

    public static void main(String[] args) throws InterruptedException {
        try {
            Result muster = measure(Backend.MUSTER);
            Result zooKeeper = measure(Backend.ZOOKEEPER);
            System.out.println("| minimum / median / maximum | Muster | ZooKeeper | ratio of the medians |");
            System.out.println("|---|---|---|---|");
            printRow("kill -9 of the leader: the job has restored, ms", muster.restoreMs(), zooKeeper.restoreMs());
            printRow("finalising a checkpoint, ms", muster.finalizationMs(), zooKeeper.finalizationMs());
        } catch (IOException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static Result measure(Backend backend) throws IOException, InterruptedException {
        Path directory = Path.of("target", "run", backend.name().toLowerCase(Locale.ROOT));
        System.err.printf(
                "Measuring Flink on %s, for over a minute. The logs are in %s%n", backend, directory.toAbsolutePath());
        try (LocalCluster cluster = new LocalCluster(backend, directory)) {
            cluster.start();
            cluster.awaitCheckpoints(WARM_UP_CHECKPOINTS + MEASURED_CHECKPOINTS);
            List<Long> all = cluster.history().finalizationMs();
            List<Long> finalizationMs = all.subList(all.size() - MEASURED_CHECKPOINTS, all.size());

            List<Long> restoreMs = new ArrayList<>();
            for (int kill = 1; kill <= KILLS; kill++) {
                int killed = cluster.failLeader("KILL");
                restoreMs.add(cluster.history().restore().delay().toMillis());
                if (kill < KILLS) {
                    cluster.bringBack(killed);
                    cluster.awaitCheckpoints(SETTLING_CHECKPOINTS);
                }
            }
            List<String> problems = cluster.stopAndCheck();
            if (!problems.isEmpty()) {
                throw new IOException(String.join("\n", problems));
            }
            return new Result(restoreMs, finalizationMs);
        }
    }

    private static void printRow(String title, List<Long> muster, List<Long> zooKeeper) {
        double ratio = (double) median(muster) / median(zooKeeper);
        System.out.printf(Locale.ROOT, "| %s | %s | %s | %.2f |%n", title, spread(muster), spread(zooKeeper), ratio);
    }

    private static String spread(List<Long> values) {
        return String.format(
                Locale.ROOT, "%,d / %,d / %,d", Collections.min(values), median(values), Collections.max(values));
    }

    private static long median(List<Long> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
