package io.muster.bench;

import io.muster.net.ConnectProbe;
import io.muster.task.Waits;
import io.muster.testkit.process.ManagedProcess;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Starts the nodes of one benchmark cluster, with their logs in one directory, and waits for them. They end with this JVM. Thread-safe. */
public record BenchmarkProcesses(Path directory, Duration timeout) {
    static {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    }

    public Path log(int node) {
        return directory.resolve(node + ".log");
    }

    public ManagedProcess start(int node, List<String> command, Map<String, String> environment) {
        ManagedProcess process = new ManagedProcess(node, log(node), false) {
            @Override
            public void start() {
                launch(command, environment);
            }
        };
        process.start();
        return process;
    }

    /** Runs a tool to its end. */
    public void run(int node, List<String> command) {
        ManagedProcess tool = start(node, command, Map.of());
        if (!tool.awaitExit(timeout) || tool.exitCode().orElseThrow() != 0) {
            throw new IllegalStateException(command + " failed; see " + tool.log());
        }
    }

    /** A client that connects earlier is refused, and backs off. */
    public void awaitListener(String host, int port) {
        InetSocketAddress address = new InetSocketAddress(host, port);
        await(
                "the listener at " + host + ":" + port,
                () -> ConnectProbe.at(address.getAddress(), port, ConnectProbe.TIMEOUT_MS_MAX)
                        == ConnectProbe.ACCEPTED);
    }

    public void await(String what, BooleanSupplier condition) {
        try {
            if (!Waits.until(condition, timeout)) {
                throw new IllegalStateException("Timed out waiting for " + what + "; see the logs in " + directory);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
