package io.muster.bench.kafka;

import static io.muster.bench.kafka.ComparedCluster.HOST;
import static io.muster.bench.kafka.ComparedCluster.VOTERS;

import io.muster.bench.BenchmarkProcesses;
import io.muster.bench.CpuTime;
import io.muster.bench.Quiet;
import io.muster.config.ports.FreePorts;
import io.muster.metadata.storage.FileTree;
import io.muster.testkit.process.ManagedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Uuid;

/** The processor time of three Kafka controllers while {@linkplain StandInBroker brokers} join, and while they idle. */
public final class KafkaControllers {
    private static final int FIRST_BROKER = 10;
    private static final Duration WARM_UP = Duration.ofSeconds(15);

    private KafkaControllers() {}

    /**
     * Prints the controller's milliseconds for a join, and the idle shares of the controller and of a follower. Arguments: Kafka's class path,
     * the number of brokers, their heartbeat interval, and the milliseconds between two joins.
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Quiet.logs();
        var launcher = new BenchmarkProcesses(Files.createTempDirectory("muster-kafka"), ComparedCluster.TIMEOUT);
        FreePorts free = new FreePorts(new Random());
        List<Integer> ports = VOTERS.stream().map(_ -> free.next()).toList();
        String clusterId = Uuid.randomUuid().toString();
        List<ManagedProcess> voters = new ArrayList<>();
        for (int id : VOTERS) {
            voters.add(start(launcher, new Jvm(args[0]), id, ports, clusterId));
        }
        ports.forEach(port -> launcher.awaitListener(HOST, port));
        QuorumInfo quorum;
        try (Admin admin = Admin.create(Map.of("bootstrap.controllers", HOST + ":" + ports.getFirst()))) {
            quorum = ComparedCluster.await(admin.describeMetadataQuorum().quorumInfo());
        }
        int leader = quorum.leaderId() - 1;
        var controller = new StandInBroker.Controller(clusterId, ports.get(leader), (int) quorum.leaderEpoch());

        CpuTime joins = CpuTime.of(voters.get(leader));
        List<StandInBroker> brokers = new ArrayList<>();
        while (brokers.size() < Integer.parseInt(args[1])) {
            brokers.add(new StandInBroker(FIRST_BROKER + brokers.size(), controller));
            brokers.getLast().start(Long.parseLong(args[2]));
            Thread.sleep(Long.parseLong(args[3]));
        }
        brokers.forEach(StandInBroker::awaitUnfenced);
        double joinMs = joins.usedMs() / brokers.size();

        Thread.sleep(WARM_UP);
        List<Double> idle = CpuTime.idlePercent(
                List.of(CpuTime.handle(voters.get(leader)), CpuTime.handle(voters.get((leader + 1) % voters.size()))));
        brokers.forEach(StandInBroker::awaitUnfenced);
        System.out.println(joinMs + " " + idle.get(0) + " " + idle.get(1));
        voters.forEach(ManagedProcess::kill);
        FileTree.delete(launcher.directory());
    }

    private static ManagedProcess start(
            BenchmarkProcesses launcher, Jvm jvm, int id, List<Integer> ports, String clusterId) throws IOException {
        String quorum = VOTERS.stream()
                .map(voter -> voter + "@" + HOST + ":" + ports.get(voter - 1))
                .collect(Collectors.joining(","));
        String config = Files.write(
                        launcher.directory().resolve(id + ".properties"),
                        List.of(
                                "node.id=" + id,
                                "process.roles=controller",
                                "controller.listener.names=CONTROLLER",
                                "listeners=CONTROLLER://" + HOST + ":" + ports.get(id - 1),
                                "controller.quorum.voters=" + quorum,
                                "log.dir=" + launcher.directory().resolve("log" + id)))
                .toString();
        launcher.run(id, jvm.command("kafka.tools.StorageTool", "format", "--cluster-id=" + clusterId, "-c", config));
        return launcher.start(id, jvm.command("kafka.Kafka", config), Map.of());
    }
}
