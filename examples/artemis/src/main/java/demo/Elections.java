package demo;

import io.muster.Candidacy;
import io.muster.Muster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.client.FourLetterWordMain;

/** The times from entering a free election to owning it, as a client of a running cluster. */
record Elections(List<Duration> newNames, List<Duration> existingNames) {
    /** Each name is entered twice, and a member may enter 600 times a minute. */
    private static final int WARM_UP_NAMES = 150;

    private static final int MEASURED_NAMES = 51;
    /** For the previous election's end, which both back ends record in the background. */
    private static final long PAUSE_MS = 20;

    private static final int NODE = 9;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private interface Election {
        /** Returns when this process owns the name. Closing the result leaves the election. */
        AutoCloseable win(String name) throws Exception;
    }

    static Elections onMuster(LocalCluster cluster) throws Exception {
        Muster.Builder builder = Muster.builder();
        cluster.properties(NODE).forEach(builder::set);
        try (Muster muster = builder.join()) {
            require(muster.awaitUnfenced(TIMEOUT));
            return measure(name -> {
                Candidacy candidacy = muster.enter(name);
                require(candidacy.awaitOwnership(TIMEOUT).isPresent());
                return candidacy;
            });
        }
    }

    /** The client connects to the ensemble's leader, which saves it a hop. */
    static Elections onZooKeeper(LocalCluster cluster) throws Exception {
        try (CuratorFramework curator = CuratorFrameworkFactory.newClient(
                leader(cluster.addresses()), Backend.SESSION_MS, Backend.SESSION_MS, new RetryOneTime(100))) {
            curator.start();
            require(curator.blockUntilConnected((int) TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            return measure(name -> {
                LeaderLatch latch = new LeaderLatch(curator, "/" + name);
                latch.start();
                require(latch.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
                return latch;
            });
        }
    }

    private static String leader(Addresses at) throws Exception {
        for (int id : Addresses.VOTERS) {
            if (FourLetterWordMain.send4LetterWord(Addresses.HOST, at.clientPort(id), "srvr")
                    .contains("Mode: leader")) {
                return at.bound(at.clientPort(id));
            }
        }
        throw new IOException("The ZooKeeper ensemble has no leader.");
    }

    private static Elections measure(Election election) throws Exception {
        round(election, "warm-up-", WARM_UP_NAMES, 0);
        round(election, "warm-up-", WARM_UP_NAMES, 0);
        return new Elections(
                round(election, "measured-", MEASURED_NAMES, PAUSE_MS),
                round(election, "measured-", MEASURED_NAMES, PAUSE_MS));
    }

    private static List<Duration> round(Election election, String prefix, int names, long pauseMs) throws Exception {
        List<Duration> times = new ArrayList<>();
        for (int i = 0; i < names; i++) {
            Thread.sleep(pauseMs);
            long startNs = System.nanoTime();
            AutoCloseable won = election.win(prefix + i);
            times.add(Duration.ofNanos(System.nanoTime() - startNs));
            won.close();
        }
        return times;
    }

    private static void require(boolean isInTime) throws IOException {
        if (!isInTime) {
            throw new IOException("The cluster did not respond within " + TIMEOUT.toSeconds() + " s.");
        }
    }
}
