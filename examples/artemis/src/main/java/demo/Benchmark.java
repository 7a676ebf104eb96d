package demo;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.log.v1.ProofOfDeath;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ListCheckpointsRequest;
import io.muster.rpc.v1.TransferControllerRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Measures both back ends, one after the other, and prints a table. */
public final class Benchmark {
    private static final int FAULTS = 3;
    /** For a restarted broker. During its first session timeout, its voter must assume that it has just renewed every lease. */
    private static final long SETTLING_MS = 1800;

    private record Result(
            List<Duration> kills, List<Duration> provedKills, List<Duration> stops, Elections elections) {}

    private final Pair pair;
    private int active = 1;

    private Benchmark(Pair pair) {
        this.pair = pair;
    }

    public static void main(String[] args) throws Exception {
        Result muster = onMuster();
        Result zooKeeper = onZooKeeper();
        System.out.println("| minimum / median / maximum, ms | Muster | ZooKeeper | ratio of the medians |");
        System.out.println("|---|---|---|---|");
        printRow("the producer's wait after kill -9", "%,.0f", muster.kills(), zooKeeper.kills());
        printRow("the same with `--proof-of-death always`", "%,.0f", muster.provedKills(), zooKeeper.provedKills());
        printRow("the producer's wait after SIGTERM", "%,.0f", muster.stops(), zooKeeper.stops());
        Elections ours = muster.elections();
        Elections theirs = zooKeeper.elections();
        printRow("winning a free election, new name", "%.1f", ours.newNames(), theirs.newNames());
        printRow("winning a free election, existing name", "%.1f", ours.existingNames(), theirs.existingNames());
    }

    private static Result onMuster() throws Exception {
        try (LocalCluster cluster = cluster(Backend.MUSTER);
                MusterAdmin admin = MusterAdmin.connect(cluster.addresses().bootstrap())) {
            Benchmark benchmark = new Benchmark(cluster.start(false));
            moveControllerToThirdVoter(admin);
            List<Duration> stops = benchmark.failOver("TERM");
            List<Duration> kills = benchmark.failOver("KILL");
            trustProofOfDeath(admin);
            List<Duration> provedKills = benchmark.failOver("KILL");
            benchmark.pair.stopProducers();
            return new Result(kills, provedKills, stops, Elections.onMuster(cluster));
        }
    }

    private static Result onZooKeeper() throws Exception {
        try (LocalCluster cluster = cluster(Backend.ZOOKEEPER)) {
            Benchmark benchmark = new Benchmark(cluster.start(false));
            List<Duration> stops = benchmark.failOver("TERM");
            List<Duration> kills = benchmark.failOver("KILL");
            benchmark.pair.stopProducers();
            return new Result(kills, kills, stops, Elections.onZooKeeper(cluster));
        }
    }

    private static LocalCluster cluster(Backend backend) throws IOException {
        Path directory = Path.of("target", "run", backend.name().toLowerCase(Locale.ROOT));
        System.err.printf("Measuring Artemis on %s. The logs are in %s%n", backend, directory.toAbsolutePath());
        return new LocalCluster(backend, directory);
    }

    /** ZooKeeper's leader does not fail either. */
    private static void moveControllerToThirdVoter(MusterAdmin admin) {
        int controller = Answers.await(admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                .getLeaderId();
        if (controller != Backend.THIRD_VOTER) {
            Answers.await(admin.transferController(TransferControllerRequest.newBuilder()
                    .setTo(Backend.THIRD_VOTER)
                    .build()));
        }
    }

    private static void trustProofOfDeath(MusterAdmin admin) {
        String election = Answers.await(admin.listCheckpoints(ListCheckpointsRequest.getDefaultInstance()))
                .getCheckpoints(0)
                .getResource();
        Answers.await(admin.alterResource(AlterResourceRequest.newBuilder()
                .setName(election)
                .setProofOfDeath(ProofOfDeath.PROOF_OF_DEATH_ALWAYS)
                .build()));
    }

    /** The brokers take turns, so each successor is a new process. */
    private List<Duration> failOver(String signal) throws IOException, InterruptedException {
        List<Duration> waits = new ArrayList<>();
        for (int fault = 0; fault < FAULTS; fault++) {
            Thread.sleep(SETTLING_MS);
            waits.add(pair.failOver(active, signal));
            pair.start(active);
            active = pair.other(active);
            pair.awaitSettled(active);
        }
        pair.check(active);
        return waits;
    }

    private static void printRow(String title, String format, List<Duration> muster, List<Duration> zooKeeper) {
        List<Double> ours = sortedMs(muster);
        List<Double> theirs = sortedMs(zooKeeper);
        System.out.printf(
                Locale.ROOT,
                "| %s | %s | %s | %.2f |%n",
                title,
                spread(format, ours),
                spread(format, theirs),
                median(ours) / median(theirs));
    }

    private static List<Double> sortedMs(List<Duration> times) {
        return times.stream().sorted().map(time -> time.toNanos() / 1e6).toList();
    }

    private static String spread(String format, List<Double> sorted) {
        return String.format(
                Locale.ROOT,
                String.join(" / ", format, format, format),
                sorted.get(0),
                median(sorted),
                sorted.getLast());
    }

    private static double median(List<Double> sorted) {
        return sorted.get(sorted.size() / 2);
    }
}
