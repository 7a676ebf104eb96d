package io.muster.it.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Workload;
import io.muster.client.MusterAdmin;
import io.muster.config.ports.ClusterLayout;
import io.muster.error.MusterException;
import io.muster.exit.NodeExit;
import io.muster.node.MusterNode;
import io.muster.node.config.NodeConfigReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A restartable node in the test's JVM, started from a config file as by {@code muster node}. Not thread-safe. */
public final class JvmNode {
    private final Path config;
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final IntFunction<Workload> workloads;
    private @Nullable MusterNode running;
    private volatile @Nullable NodeExit failure;

    public JvmNode(Path config, Map<String, String> settings, IntFunction<Workload> workloads) {
        this.config = config;
        this.workloads = workloads;
        configure(settings);
    }

    /** Edits the config file. An empty value removes the key. */
    public void configure(Map<String, String> changes) {
        settings.putAll(changes);
        settings.values().removeIf(String::isEmpty);
        ClusterLayout.write(config, settings);
    }

    /** A stopped node with the same settings in another config file. */
    public JvmNode copy(Path file) {
        return new JvmNode(file, settings, workloads);
    }

    public int id() {
        return Integer.parseInt(setting("node.id"));
    }

    public Path config() {
        return config;
    }

    /** The storage directory. */
    public Path dir() {
        return Path.of(setting("log.dir"));
    }

    public String endpoint() {
        return setting("listener");
    }

    public URI http(String path) {
        return URI.create("http://" + setting("http.listener") + path);
    }

    public String metrics() throws IOException {
        try (InputStream in = http("/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String setting(String key) {
        return Objects.requireNonNull(settings.get(key), key);
    }

    /** Returns when the ports are open. */
    public void start() {
        assertThat(running).as("the previous run of node %d", id()).isNull();
        Workload workload = workloads.apply(id());
        running = MusterNode.start(NodeConfigReader.read(config), workload, exit -> failure = exit);
        if (workload instanceof AutoCloseable closeable) {
            running.closeWithThis(closeable);
        }
    }

    /** Starts a node that must fail, during or after startup, without logging a stack trace. Returns the error message. */
    public String startAndAwaitFailure() {
        try (CapturedLog log = new CapturedLog()) {
            String reason;
            try {
                start();
                reason = awaitFailure();
            } catch (MusterException e) {
                reason = String.valueOf(e.getMessage());
            }
            assertThat(log.withStackTrace()).as("logged with a stack trace").isEmpty();
            return reason;
        }
    }

    /** Waits for an expected failure, and returns its reason. */
    public String awaitFailure() {
        await("node " + id() + " fails").atMost(ClusterClient.CONVERGENCE).until(() -> failure != null);
        NodeExit exit = Objects.requireNonNull(failure);
        kill();
        failure = null;
        assertThat(exit.code()).as(exit.reason()).isEqualTo(1);
        return exit.reason();
    }

    /** The reason of a failure that the test has not awaited. */
    public Optional<String> unexpectedFailure() {
        return Optional.ofNullable(failure).map(exit -> "node " + id() + ": " + exit.reason());
    }

    /** A new client with this node's credentials, like the one of {@code Muster.admin()}. */
    public MusterAdmin admin() {
        return Objects.requireNonNull(running).admin();
    }

    /** False for the epoch of an earlier run. */
    boolean hasBrokerEpoch(long epoch) {
        return running != null
                && running.broker()
                        .filter(agent -> agent.brokerEpoch() == epoch)
                        .isPresent();
    }

    /** Stops gracefully. */
    public void stop() {
        Objects.requireNonNull(running).close();
        running = null;
    }

    /** Stops without a hand-over, if it is running. Unlike kill -9, this interrupts no disk write. */
    public void kill() {
        if (running != null) {
            running.cut(true); // otherwise a last heartbeat may start a graceful stop
            running.kill();
            running = null;
        }
    }
}
