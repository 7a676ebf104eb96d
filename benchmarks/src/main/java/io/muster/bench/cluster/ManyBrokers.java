package io.muster.bench.cluster;

import io.muster.bench.Table;
import io.muster.bench.cluster.Members.Query;
import io.muster.testkit.process.ManagedProcess;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Many real brokers in one JVM join three voters, get work, idle, and lose the controller. */
public final class ManyBrokers {
    static final String GRACE_PERIOD = "broker.lease.grace.ms=30000";

    private static final int REPLICAS = 3;
    /** The JIT compiler catches up only once the cores are free again. */
    private static final Duration WARM_UP = Duration.ofSeconds(45);

    private static final Duration IDLE = Duration.ofSeconds(10);
    /** More than two session timeouts. */
    private static final Duration AFTER_KILL = Duration.ofSeconds(8);

    private ManyBrokers() {}

    /** Arguments: the distribution, and the numbers of brokers and of partitions. */
    public static void main(String[] args) throws IOException, InterruptedException {
        int brokers = Integer.parseInt(args[1]);
        int partitions = Integer.parseInt(args[2]);
        try (BrokerCluster cluster = new BrokerCluster(Path.of(args[0]), NodeHosts.LOOPBACK)) {
            cluster.startVoters(Map.of());
            Table.header("", Table.format("%,d brokers, %,d × %d", brokers, partitions, REPLICAS));

            long beganNs = System.nanoTime();
            BrokerJvm jvm = cluster.startBrokers(1, brokers, GRACE_PERIOD, List.of("-Xmx4g"));
            jvm.awaitUnfenced();
            Table.row("all brokers have joined", secondsSince(beganNs));

            beganNs = System.nanoTime();
            cluster.create(partitions, REPLICAS);
            Table.row("from the creation until all partitions are served", secondsSince(beganNs));

            Thread.sleep(WARM_UP.toMillis());
            Table.row("leases that lapsed up to then", jvm.count(Query.LAPSES));
            printIdleCpu(cluster, jvm);
            killController(cluster, jvm, partitions);
            Table.row("healthy brokers fenced in the whole run", cluster.fencings());
            cluster.finish();
        }
    }

    private static String secondsSince(long beganNs) {
        return Table.format("%.1f s", (System.nanoTime() - beganNs) / 1e9);
    }

    private static void printIdleCpu(BrokerCluster cluster, BrokerJvm jvm) throws InterruptedException {
        ManagedProcess controller = cluster.controller();
        ManagedProcess follower =
                cluster.voters().get(controller.id() % cluster.voters().size());
        List<ProcessHandle> processes =
                List.of(handle(controller), handle(follower), jvm.process().handle());
        List<Duration> before = processes.stream().map(ManyBrokers::cpuTime).toList();
        Thread.sleep(IDLE.toMillis());
        List<String> names = List.of("the controller", "a follower", "the brokers' JVM");
        for (int i = 0; i < names.size(); i++) {
            double usedMs = cpuTime(processes.get(i)).minus(before.get(i)).toMillis();
            Table.row(
                    "idle, share of one core: " + names.get(i),
                    Table.format("%.0f %%", 100 * usedMs / IDLE.toMillis()));
        }
    }

    private static ProcessHandle handle(ManagedProcess voter) {
        return voter.process().orElseThrow().toHandle();
    }

    private static Duration cpuTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }

    private static void killController(BrokerCluster cluster, BrokerJvm jvm, int partitions)
            throws InterruptedException {
        long lapses = jvm.count(Query.LAPSES);
        long releases = jvm.count(Query.RELEASES);
        cluster.controller().kill();
        Thread.sleep(AFTER_KILL.toMillis());
        cluster.awaitServed(partitions);
        Table.row("kill -9 of the controller: leases that lapsed", jvm.count(Query.LAPSES) - lapses);
        Table.row("kill -9 of the controller: partitions released", jvm.count(Query.RELEASES) - releases);
    }
}
