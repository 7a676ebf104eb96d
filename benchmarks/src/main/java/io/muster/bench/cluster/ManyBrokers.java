package io.muster.bench.cluster;

import io.muster.bench.CpuTime;
import io.muster.bench.Table;
import io.muster.bench.cluster.Members.Query;
import io.muster.testkit.process.ManagedProcess;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Many real brokers in one JVM join three voters, get work, idle, and lose the controller. */
public final class ManyBrokers {
    static final String GRACE_PERIOD = "broker.lease.grace.ms=30000";

    private static final int REPLICAS = 3;
    /** The JIT compiler catches up only once the cores are free again. */
    private static final Duration WARM_UP = Duration.ofSeconds(45);

    /** More than two session timeouts. */
    private static final Duration AFTER_KILL = Duration.ofSeconds(8);

    /** The rows that Kafka has too, in the order of its figures. */
    private static final List<String> COMPARED = List.of(
            "the controller's CPU for a join, ms",
            "idle, % of one core: the controller",
            "idle, % of one core: a follower");

    private ManyBrokers() {}

    /**
     * Arguments: the distribution, the numbers of brokers and of partitions, the session timeout and the heartbeat interval. A command may follow that
     * prints the figures of Kafka's controllers; it gets the number of brokers, the interval, and the pace at which the brokers have joined here.
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        int brokers = Integer.parseInt(args[1]);
        int partitions = Integer.parseInt(args[2]);
        String timers = "broker.session.timeout.ms=" + args[3] + "\nbroker.heartbeat.interval.ms=" + args[4];
        Map<String, String> rows = new LinkedHashMap<>();
        long paceMs;
        try (BrokerCluster cluster = new BrokerCluster(Path.of(args[0]), NodeHosts.LOOPBACK, timers)) {
            cluster.startVoters(Map.of());
            CpuTime joins = CpuTime.of(cluster.controller());
            long beganNs = System.nanoTime();
            BrokerJvm jvm = cluster.startBrokers(1, brokers, GRACE_PERIOD, List.of("-Xmx4g"));
            jvm.awaitUnfenced();
            paceMs = (System.nanoTime() - beganNs) / 1_000_000 / brokers;
            rows.put("all brokers have joined", secondsSince(beganNs));
            rows.put(COMPARED.get(0), Table.format("%.0f", joins.usedMs() / brokers));

            beganNs = System.nanoTime();
            cluster.create(partitions, REPLICAS);
            rows.put("from the creation until all partitions are served", secondsSince(beganNs));
            Thread.sleep(WARM_UP.toMillis());
            rows.put("leases that lapsed up to then", Long.toString(jvm.count(Query.LAPSES)));
            rows.put("partitions released up to then", Long.toString(jvm.count(Query.RELEASES)));

            measureIdleCpu(cluster, jvm, rows);
            killController(cluster, jvm, partitions, rows);
            rows.put("healthy brokers fenced in the whole run", Integer.toString(cluster.fencings()));
            cluster.finish();
        }
        List<String> command = new ArrayList<>(List.of(args).subList(5, args.length));
        List<String> kafka = command.isEmpty() ? List.of() : run(command, args[1], args[4], Long.toString(paceMs));
        Table.header(Table.format("%,d brokers, %,d × %d", brokers, partitions, REPLICAS), "Muster", "Kafka");
        rows.forEach((name, value) -> Table.row(
                name,
                value,
                kafka.isEmpty() || !COMPARED.contains(name)
                        ? ""
                        : Table.format("%.0f", Double.parseDouble(kafka.get(COMPARED.indexOf(name))))));
    }

    private static List<String> run(List<String> command, String... arguments)
            throws IOException, InterruptedException {
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        List<String> output = process.inputReader().readAllLines();
        if (process.waitFor() != 0) {
            throw new IllegalStateException("The measurement of Kafka failed.");
        }
        return List.of(output.getLast().split(" ", -1));
    }

    private static void measureIdleCpu(BrokerCluster cluster, BrokerJvm jvm, Map<String, String> rows)
            throws InterruptedException {
        ManagedProcess controller = cluster.controller();
        ManagedProcess follower =
                cluster.voters().get(controller.id() % cluster.voters().size());
        List<Double> percent = CpuTime.idlePercent(List.of(
                CpuTime.handle(controller),
                CpuTime.handle(follower),
                jvm.process().handle()));
        List<String> names = List.of(COMPARED.get(1), COMPARED.get(2), "idle, % of one core: the brokers' JVM");
        for (int i = 0; i < names.size(); i++) {
            rows.put(names.get(i), Table.format("%.0f", percent.get(i)));
        }
    }

    private static String secondsSince(long beganNs) {
        return Table.format("%.1f s", (System.nanoTime() - beganNs) / 1e9);
    }

    private static void killController(BrokerCluster cluster, BrokerJvm jvm, int partitions, Map<String, String> rows)
            throws InterruptedException {
        long lapses = jvm.count(Query.LAPSES);
        long releases = jvm.count(Query.RELEASES);
        cluster.controller().kill();
        Thread.sleep(AFTER_KILL.toMillis());
        cluster.awaitServed(partitions);
        rows.put("kill -9 of the controller: leases that lapsed", Long.toString(jvm.count(Query.LAPSES) - lapses));
        rows.put("kill -9 of the controller: partitions released", Long.toString(jvm.count(Query.RELEASES) - releases));
    }
}
