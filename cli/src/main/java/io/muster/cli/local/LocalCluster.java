package io.muster.cli.local;

import io.muster.config.SecurityKeys;
import io.muster.config.StatusPageKeys;
import io.muster.config.ports.ClusterLayout;
import io.muster.config.ports.FreePorts;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.storage.FileTree;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.node.config.NodeConfig;
import io.muster.node.config.NodeConfigReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Nodes on this machine: writes a config file for each, formats its storage, starts and stops its process. However this
 * process exits, short of kill -9, it leaves no node behind. Used by one thread.
 */
public final class LocalCluster {
    /** Short, because the last node has no peer to hand over to. */
    private static final long STOP_TIMEOUT_NANOS = 3_000_000_000L;

    private final LocalPlan plan;
    private final Path dir;
    private final String clusterId = StorageIdentity.randomUuid();
    private final LocalAccess access;
    private final List<LocalNode> nodes = new ArrayList<>();
    private final Thread cleanUp = new Thread(this::cleanUp, "local-cluster-clean-up");

    private LocalCluster(LocalPlan plan, Path dir) {
        this.plan = plan;
        this.dir = dir;
        this.access = plan.tls() ? LocalAccess.withTls(dir.resolve("certificates")) : LocalAccess.withoutTls();
    }

    /** Writes the files of a new cluster and formats its storage. Call {@link #end} afterwards, whatever happens. */
    public static LocalCluster prepare(LocalPlan plan) {
        Path given = plan.dir();
        try {
            Path dir = (given == null ? Files.createTempDirectory("muster-" + plan.writer() + "-") : empty(given))
                    .toAbsolutePath()
                    .normalize();
            LocalCluster cluster = new LocalCluster(plan, dir);
            try {
                cluster.write();
            } catch (MusterException e) {
                cluster.delete();
                throw e;
            }
            Runtime.getRuntime().addShutdownHook(cluster.cleanUp);
            return cluster;
        } catch (IOException | UncheckedIOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The directory " + (given == null ? "in " + System.getProperty("java.io.tmpdir") : given)
                            + " cannot be written (" + e + "): choose another with --dir.",
                    e);
        }
    }

    private static Path empty(Path dir) throws IOException {
        Files.createDirectories(dir);
        try (Stream<Path> files = Files.list(dir)) {
            if (files.findAny().isPresent()) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "Directory " + dir + " is not empty and was left unchanged: choose a new one with --dir.");
            }
        }
        return dir;
    }

    private void write() {
        FreePorts ports = new FreePorts(new Random());
        var layout = new ClusterLayout(dir, LocalPlan.voters(plan.nodes()), plan.nodes(), plan.hosts(), ports::next);
        for (int id = 1; id <= plan.nodes(); id++) {
            Map<String, String> lines = layout.fileSettings(id, ports.next());
            lines.put(StatusPageKeys.ENABLED.name(), "true"); // also with TLS
            lines.put(SecurityKeys.MODE.name(), "off"); // also where the nodes have a network of their own
            lines.putAll(access.linesFor(id, plan.hosts().apply(id)));
            lines.putAll(plan.settings());
            Path config = ClusterLayout.write(layout.configFile(id), lines);
            StorageDirectory.format(NodeConfigReader.read(config).logDir(), clusterId, id, false);
            nodes.add(new LocalNode(
                    id,
                    layout.listener(id),
                    dir.resolve("node-" + id + ".log"),
                    plan.command().of(id, config),
                    plan.isScript()));
        }
    }

    /** How this process connects to the nodes. */
    public LocalAccess access() {
        return access;
    }

    public Path dir() {
        return dir;
    }

    public List<LocalNode> nodes() {
        return List.copyOf(nodes);
    }

    public LocalNode node(int id) {
        return nodes.get(id - 1);
    }

    /** The config of the first node; the timings are the same for all. */
    public NodeConfig config() {
        return NodeConfigReader.read(dir.resolve("node-1.properties"));
    }

    /** Every node's gRPC listener, in the format of {@code --bootstrap}. */
    public String bootstrap() {
        return nodes.stream().map(n -> n.listener().toString()).collect(Collectors.joining(","));
    }

    public void start() {
        nodes.forEach(LocalNode::start);
    }

    /**
     * Stops all nodes. After a success, they stop gracefully and a temporary directory is deleted.
     *
     * @return true if the files are kept for diagnosis
     */
    public boolean end(boolean success) {
        if (success) {
            long deadlineNanos = System.nanoTime() + STOP_TIMEOUT_NANOS;
            nodes.forEach(LocalNode::terminate);
            for (LocalNode node : nodes) {
                if (!node.awaitExit(Duration.ofNanos(deadlineNanos - System.nanoTime()))) {
                    node.kill();
                }
            }
        } else {
            killAllNow();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(cleanUp);
        } catch (IllegalStateException e) {
            return false; // the shutdown hook is running, and cleans up
        }
        if (success) {
            delete();
        }
        return !success;
    }

    private void cleanUp() {
        killAllNow();
        delete();
    }

    /** Kills all nodes without waiting; no node can be started afterwards. */
    private void killAllNow() {
        nodes.forEach(LocalNode::killPermanently);
    }

    /** Deletes the directory, if it is a temporary one. */
    private void delete() {
        if (plan.dir() != null) {
            return;
        }
        try {
            FileTree.delete(dir);
        } catch (IOException e) {
            // a temporary directory: the system cleans up what is left
            return;
        }
    }
}
