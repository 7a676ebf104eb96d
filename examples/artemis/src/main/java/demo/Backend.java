package demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import lock.MusterLockManager;
import org.apache.activemq.artemis.lockmanager.zookeeper.CuratorDistributedLockManager;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** A lock manager, and the servers that it needs beside the brokers. */
enum Backend {
    /** The brokers 1 and 2 are voters, and node 3 is only a voter. */
    MUSTER("Muster", MusterLockManager.class) {
        @Override
        Map<String, String> properties(Addresses at, int node, Path directory) {
            return Map.of(
                    "cluster.name", "artemis-example",
                    "node.id", Integer.toString(node),
                    "log.dir", directory.resolve("muster").toString(),
                    "listener", at.bound(at.clientPort(node)),
                    "advertised.listener", at.advertised(at.clientPort(node)),
                    "controller.quorum.bootstrap.servers", at.bootstrap(),
                    "controller.quorum.voters", Addresses.ofVoters(id -> id + "@" + at.advertised(at.quorumPort(id))));
        }

        @Override
        void startServers(LocalCluster cluster) throws IOException {
            List<String> keys = new ArrayList<>(List.of("process.roles=controller"));
            cluster.properties(THIRD_VOTER).forEach((key, value) -> keys.add(key + "=" + value));
            cluster.launch(THIRD_VOTER, line -> {}, Voter.class, keys.toArray(String[]::new));
        }
    },

    /** An ensemble of three more processes. */
    ZOOKEEPER("ZooKeeper", CuratorDistributedLockManager.class) {
        @Override
        Map<String, String> properties(Addresses at, int node, Path directory) {
            return Map.of(
                    "connect-string", at.bootstrap(),
                    "namespace", "artemis",
                    "session-ms", Integer.toString(SESSION_MS),
                    "connection-ms", Integer.toString(SESSION_MS));
        }

        /** ZooKeeper rounds the end of a session up to the next tick, so the tick is short. */
        @Override
        void startServers(LocalCluster cluster) throws IOException {
            Addresses at = cluster.addresses();
            for (int id : Addresses.VOTERS) {
                int node = FIRST_ZOOKEEPER + id - 1;
                Path directory = cluster.directory(node);
                Files.writeString(directory.resolve("myid"), Integer.toString(id));
                List<String> config = new ArrayList<>(List.of(
                        "dataDir=" + directory,
                        "clientPortAddress=" + Addresses.HOST,
                        "clientPort=" + at.clientPort(id),
                        "tickTime=50",
                        "maxSessionTimeout=" + SESSION_MS,
                        "initLimit=400",
                        "syncLimit=60",
                        "admin.enableServer=false"));
                for (int each : Addresses.VOTERS) {
                    config.add("server." + each + "=" + at.bound(at.quorumPort(each)) + ":" + at.electionPort(each));
                }
                Path file = Files.write(directory.resolve("zoo.cfg"), config);
                cluster.launch(node, line -> {}, QuorumPeerMain.class, file.toString());
            }
        }
    };

    /** Muster's default. */
    static final int SESSION_MS = 3000;

    static final int THIRD_VOTER = 3;
    private static final int FIRST_ZOOKEEPER = 6;

    private final String title;
    private final Class<?> manager;

    Backend(String title, Class<?> manager) {
        this.title = title;
        this.manager = manager;
    }

    Class<?> manager() {
        return manager;
    }

    /** Those of the lock manager in broker.xml. */
    abstract Map<String, String> properties(Addresses at, int node, Path directory);

    abstract void startServers(LocalCluster cluster) throws IOException;

    @Override
    public String toString() {
        return title;
    }
}
