package io.muster.bench.cluster;

import io.muster.bench.Table;
import io.muster.bench.cluster.Members.Query;
import io.muster.testkit.process.ManagedProcess;
import io.muster.testkit.process.NetworkLab;
import io.muster.testkit.process.NetworkLab.Direction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** What an application sees of network and disk faults. Each of three zones is a network namespace with one voter and one broker. */
public final class FaultScenes {
    private static final int PARTITIONS = 120;
    private static final int REPLICAS = 2;
    private static final List<String> BROKER_FLAGS = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final Duration SHORT = Duration.ofSeconds(5);
    private static final Duration LONG = Duration.ofSeconds(10);
    /** A scene ends when all partitions have been served for this long after its fault. */
    private static final Duration CALM = Duration.ofSeconds(3);

    private static final Duration BALANCE_SAMPLE = Duration.ofMillis(700);

    private final NetworkLab lab;
    private final BrokerCluster cluster;
    private final LineProcess link;
    private final Path diskDelay;

    private FaultScenes(NetworkLab lab, BrokerCluster cluster, LineProcess link) {
        this.lab = lab;
        this.cluster = cluster;
        this.link = link;
        this.diskDelay = cluster.directory().resolve("disk-delay");
    }

    /** Arguments: the distribution, and the compiled {@code slowlink.c} and {@code slowdisk.c}. */
    public static void main(String[] args) throws IOException, InterruptedException {
        NetworkLab.impossible().ifPresent(why -> {
            throw new IllegalStateException(why);
        });
        try (NetworkLab lab = NetworkLab.create(BrokerCluster.VOTERS.size());
                BrokerCluster cluster = new BrokerCluster(Path.of(args[0]), lab);
                LineProcess link = SlowLink.insert(lab, args[1], cluster.directory())) {
            FaultScenes scenes = new FaultScenes(lab, cluster, link);
            scenes.start(args[2]);
            scenes.playAll();
            cluster.finish();
        }
    }

    private void start(String slowDisk) throws IOException, InterruptedException {
        cluster.startVoters(Map.of(
                "LD_PRELOAD", slowDisk,
                "SLOW_DISK_PATH", cluster.directory().toRealPath().toString(),
                "SLOW_DISK_CONTROL", diskDelay.toString()));
        for (int zone : BrokerCluster.VOTERS) {
            cluster.startBrokers(zone, 1, "broker.rack=zone" + zone, BROKER_FLAGS);
        }
        cluster.brokers().forEach(BrokerJvm::awaitUnfenced);
        cluster.create(PARTITIONS, REPLICAS);
    }

    private void playAll() throws InterruptedException {
        Table.header("fault", "longest gap", "leases that lapsed", "partitions released", "brokers fenced");
        network("round trip of 200 ms for 10 s", 100, 0);
        network("5 % packet loss for 10 s", 1, 5);
        stallDisks();
        freeze("the controller is frozen for 5 s", List.of(cluster.controller()));
        freeze("all voters are frozen for 5 s", cluster.voters());
        network("20 % packet loss for 10 s", 1, 20);
        loseControllersZone();
    }

    private void network(String title, int oneWayMs, int lossPercent) throws InterruptedException {
        play(title, LONG, () -> link.ask(oneWayMs + " " + lossPercent), this::mendNetwork);
    }

    private void mendNetwork() {
        if (Long.parseLong(link.ask("0 0")) == 0) {
            throw new IllegalStateException("No packet passed the slow link, so the scene had no fault.");
        }
    }

    /** An idle cluster writes nothing, so a request makes it use its disks. */
    private void stallDisks() throws InterruptedException {
        AtomicBoolean committed = new AtomicBoolean();
        Runnable stall = () -> {
            delayDisks(BrokerCluster.TIMEOUT);
            cluster.commit().thenRun(() -> committed.set(true));
        };
        Runnable mend = () -> {
            if (committed.get()) {
                throw new IllegalStateException("An entry was committed, so the disks did not stall.");
            }
            delayDisks(Duration.ZERO);
        };
        play("fsync stalls on all voters for 10 s", LONG, stall, mend);
    }

    private void delayDisks(Duration delay) {
        try {
            Files.writeString(diskDelay, Long.toString(delay.toMillis()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void freeze(String title, List<ManagedProcess> voters) throws InterruptedException {
        play(title, SHORT, () -> voters.forEach(ManagedProcess::pause), () -> voters.forEach(ManagedProcess::resume));
    }

    /** Only the other zones count: nobody can reach the lost broker, even while its lease lasts. */
    private void loseControllersZone() throws InterruptedException {
        awaitBalance();
        int lost = cluster.controller().id();
        List<Integer> others =
                BrokerCluster.VOTERS.stream().filter(zone -> zone != lost).toList();
        List<BrokerJvm> survivors = new ArrayList<>(cluster.brokers());
        survivors.remove(lost - 1);
        Runnable cut = () -> Direction.between(List.of(lost), others).forEach(lab::cut);
        measure("the controller's zone is cut off", survivors, Duration.ZERO, cut, () -> {});
    }

    private void play(String title, Duration duration, Runnable begin, Runnable end) throws InterruptedException {
        awaitBalance();
        measure(title, cluster.brokers(), duration, begin, end);
    }

    /** Waits until every broker has work again, and the hand-overs that follow an earlier scene are over. */
    private void awaitBalance() throws InterruptedException {
        List<BitSet> owned = List.of();
        List<BitSet> before;
        do {
            cluster.await(
                    "work for every broker",
                    () -> cluster.brokers().stream().allMatch(jvm -> jvm.valid().cardinality() >= PARTITIONS / 4));
            cluster.awaitServed(PARTITIONS);
            before = owned;
            owned = cluster.brokers().stream().map(BrokerJvm::valid).toList();
            Thread.sleep(BALANCE_SAMPLE.toMillis());
        } while (!owned.equals(before));
    }

    private void measure(String title, List<BrokerJvm> brokers, Duration duration, Runnable begin, Runnable end)
            throws InterruptedException {
        int fencings = cluster.fencings();
        long lapses = BrokerJvm.count(brokers, Query.LAPSES);
        long releases = BrokerJvm.count(brokers, Query.RELEASES);
        long beganNs = System.nanoTime();
        Gaps gaps = new Gaps(PARTITIONS, beganNs);
        begin.run();
        cluster.await("the end of the fault", () -> sample(brokers, gaps) - beganNs >= duration.toNanos());
        end.run();
        awaitCalm(brokers, gaps);
        Table.row(
                title,
                gaps.longestNs() == 0 ? "none" : Table.format("%.1f s", gaps.longestNs() / 1e9),
                BrokerJvm.count(brokers, Query.LAPSES) - lapses,
                BrokerJvm.count(brokers, Query.RELEASES) - releases,
                cluster.fencings() - fencings);
    }

    private void awaitCalm(List<BrokerJvm> brokers, Gaps gaps) throws InterruptedException {
        long[] calmSinceNs = {System.nanoTime()};
        cluster.await("an owner for every partition", () -> {
            long nowNs = sample(brokers, gaps);
            if (!gaps.allServed()) {
                calmSinceNs[0] = nowNs;
            }
            return nowNs - calmSinceNs[0] >= CALM.toNanos();
        });
    }

    /** Returns the time of the sample. */
    private static long sample(List<BrokerJvm> brokers, Gaps gaps) {
        BitSet valid = BrokerJvm.valid(brokers);
        long nowNs = System.nanoTime();
        gaps.sample(valid, nowNs);
        return nowNs;
    }
}
