package io.muster.bench.peers;

import io.muster.bench.BenchmarkProcesses;
import io.muster.bench.kafka.Jvm;
import io.muster.config.ports.FreePorts;
import io.muster.config.ports.PortBlock;
import io.muster.net.HostPort;
import io.muster.testkit.process.ManagedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The three ZooKeeper servers of Helix. They never fail. Not thread-safe. */
final class ZooKeeperEnsemble implements AutoCloseable {
    /** The numbers of their logs follow this one, which is that of the tool that creates the Helix cluster. */
    private static final int FIRST_LOG = 100;

    private final List<ManagedProcess> servers = new ArrayList<>();

    /** Starts a server at each address, and creates the Helix cluster in them. */
    void start(BenchmarkProcesses launcher, Jvm jvm, List<String> addresses) throws IOException {
        FreePorts ports = new FreePorts(new Random());
        List<String> shared = new ArrayList<>(List.of(
                "tickTime=250", // a session expires at the first tick after its timeout
                "initLimit=80",
                "syncLimit=40",
                "maxSessionTimeout=30000",
                "admin.enableServer=false",
                "clientPortAddress=" + PortBlock.HOST));
        for (int id = 1; id <= addresses.size(); id++) {
            shared.add("server." + id + "=" + PortBlock.HOST + ":" + ports.next() + ":" + ports.next());
        }
        for (int id = 1; id <= addresses.size(); id++) {
            Path data = Files.createDirectory(launcher.directory().resolve("zookeeper" + id));
            Files.writeString(data.resolve("myid"), Integer.toString(id));
            List<String> config = new ArrayList<>(shared);
            config.add("dataDir=" + data);
            config.add("clientPort=" + HostPort.parse(addresses.get(id - 1)).port());
            List<String> command = jvm.command(
                    "-Dzookeeper.jmx.log4j.disable=true",
                    "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                    Files.write(data.resolve("zoo.cfg"), config).toString());
            servers.add(launcher.start(FIRST_LOG + id, command, Map.of()));
        }
        launcher.run(FIRST_LOG, jvm.command("io.muster.bench.helix.HelixSetup", String.join(",", addresses)));
    }

    /** Empty before the start. */
    List<ProcessHandle> handles() {
        return servers.stream()
                .map(server -> server.process().orElseThrow().toHandle())
                .toList();
    }

    @Override
    public void close() {
        servers.forEach(ManagedProcess::kill);
    }
}
