package io.muster;

import io.muster.client.InternalAdmin;
import io.muster.client.ResourceSpec;
import io.muster.config.BrokerKeys;
import io.muster.config.ConfigKey;
import io.muster.config.ports.FreePorts;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.FileTree;
import io.muster.node.config.NodeConfig;
import io.muster.task.Waits;
import io.muster.text.Lengths;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;

/** A cluster of one node whose data lasts as long as its member. Stateless. */
final class DevCluster {
    private static final SafeLogger LOG = SafeLogger.of(DevCluster.class);
    private static final Duration START_MAX = Duration.ofMinutes(1);
    private static final Duration CLOSING_MAX = Duration.ofSeconds(30);

    /** The timeouts that a breakpoint would exceed. The lease is derived from the session timeout. */
    private static final List<ConfigKey<?>> DEBUG_TIMEOUTS =
            List.of(BrokerKeys.SESSION_TIMEOUT_MS, BrokerKeys.LEAD_TIMEOUT_MS, BrokerKeys.PREPARE_TIMEOUT_MS);

    private static final Duration DEBUG_TIMEOUT = Duration.ofHours(1);

    private DevCluster() {}

    /**
     * @param reader reads the application's config with these keys over it
     * @param starter starts a member
     */
    static Muster join(Function<Map<String, String>, NodeConfig> reader, Function<NodeConfig, Muster> starter) {
        Path dir;
        try {
            dir = Files.createTempDirectory("muster-dev-");
        } catch (IOException e) {
            throw new MusterException(ErrorCode.UNAVAILABLE, "Cannot start a development cluster: " + e + ".", e);
        }
        Muster muster;
        try {
            Map<String, String> keys = topology(dir);
            NodeConfig own = reader.apply(keys);
            if (isDebugged()) {
                keys.putAll(debugTimeouts(own));
            }
            // As a configured value it limits the whole stop, so a test with a hung action ends soon.
            keys.put(
                    BrokerKeys.SHUTDOWN_TIMEOUT_MS.name(),
                    own.get(BrokerKeys.SHUTDOWN_TIMEOUT_MS).toString());
            muster = starter.apply(reader.apply(keys));
        } catch (RuntimeException | Error e) {
            delete(dir);
            throw e;
        }
        deleteAtEnd(muster, dir);
        awaitReady(muster);
        return muster;
    }

    private static Map<String, String> topology(Path dir) {
        FreePorts ports = new FreePorts(new Random());
        String listener = "127.0.0.1:" + ports.next();
        String quorum = "127.0.0.1:" + ports.next();
        return new HashMap<>(Map.of(
                "node.id",
                "1",
                "process.roles",
                "controller,broker",
                "log.dir",
                dir.resolve("data").toString(),
                "listener",
                listener,
                "advertised.listener",
                listener,
                "quorum.listener",
                quorum,
                "controller.quorum.voters",
                "1@" + quorum,
                "controller.quorum.bootstrap.servers",
                listener,
                "cluster.name",
                UUID.randomUUID().toString()));
    }

    /** Without a debugger the timeouts stay short: tests rely on {@link Muster#cutOff}, and on a close that does not outwait a hung call. */
    private static boolean isDebugged() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(argument -> argument.matches("(-agentlib:|-agentpath:.*|-Xrun)jdwp.*"));
    }

    private static Map<String, String> debugTimeouts(NodeConfig config) {
        Map<String, String> keys = new HashMap<>();
        DEBUG_TIMEOUTS.stream()
                .filter(key -> !config.settings().isGiven(key))
                .forEach(key -> keys.put(key.name(), Long.toString(DEBUG_TIMEOUT.toMillis())));
        if (!keys.isEmpty()) {
            LOG.info(
                    "This JVM can be debugged, so the development cluster uses {} for {}",
                    Lengths.words(DEBUG_TIMEOUT),
                    keys.keySet());
        }
        return keys;
    }

    /** The spec with one replica, which is all that one node can hold. */
    static ResourceSpec forOneNode(ResourceSpec spec) {
        ResourceSpec single = InternalAdmin.withReplicas(spec, Math.min(1, spec.replicas()));
        return spec.failures().getMinReady() > 1 ? single.minReady(1) : single;
    }

    /** An unhealthy workload ends the wait: it may need the returned member to become healthy. */
    private static void awaitReady(Muster muster) {
        String problem;
        try {
            if (Waits.until(() -> muster.state() == MemberState.ACTIVE || !muster.isApplicationHealthy(), START_MAX)) {
                return;
            }
            problem = "it was not ready within " + Lengths.words(START_MAX) + " "
                    + muster.health().problems() + ". Check the log of io.muster.";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problem = "the thread was interrupted.";
        }
        muster.kill();
        throw new MusterException(ErrorCode.UNAVAILABLE, "Cannot start a development cluster: " + problem);
    }

    /** The hook is for a member that is never closed. It refers to the member, so a close removes it. */
    private static void deleteAtEnd(Muster muster, Path dir) {
        Thread hook = new Thread(() -> deleteAfter(muster, dir), "muster-dev-end");
        Runtime.getRuntime().addShutdownHook(hook);
        muster.node().closeAfterThis(() -> {
            delete(dir);
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException e) {
                // The JVM is shutting down, and the hook finds nothing to delete.
            }
        });
    }

    /** Runs while the JVM shuts down; the member closes at the same time. */
    private static void deleteAfter(Muster muster, Path dir) {
        try {
            muster.awaitExit(CLOSING_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        delete(dir);
    }

    private static void delete(Path dir) {
        try {
            FileTree.delete(dir);
        } catch (IOException e) {
            System.err.println("muster: could not delete " + dir + ": " + e);
        }
    }
}
