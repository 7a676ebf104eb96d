package io.muster.cli.demo;

import io.muster.cli.local.LocalPlan;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.testkit.process.NetworkLab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How the demo's nodes are started: with the Java and the libraries of this process, and the witness workload. Stateless. */
final class DemoNodes {
    /** The interval of the witness messages where gaps are measured. A measured gap may be too long by this much. */
    private static final String CLOSE_WATCH = "10ms";

    private DemoNodes() {}

    /**
     * The plan for the cluster.
     *
     * @param sink where the nodes' witness workloads send their messages, "host:port"
     * @param network the nodes' network; null for this machine's loopback interface
     */
    static LocalPlan plan(DemoSettings settings, String sink, @Nullable NetworkLab network) {
        String loopback = settings.ipv6() ? "::1" : "127.0.0.1";
        return new LocalPlan(
                "demo",
                settings.dir(),
                settings.nodes(),
                node -> network == null ? loopback : network.address(node),
                settings.settings(),
                (node, config) -> command(network == null ? List.of() : network.launcher(node), settings, config, sink),
                false,
                settings.tls());
    }

    private static List<String> command(List<String> within, DemoSettings settings, Path config, String sink) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        if (!Files.isExecutable(java)) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "There is no " + java + " to run the nodes with: set JAVA_HOME to a JDK 25 or newer.");
        }
        List<String> command = new ArrayList<>(within);
        command.addAll(List.of(java.toString(), "-Xms64m", "-Xmx" + (settings.nodes() > 5 ? 192 : 320) + "m"));
        // several nodes share this machine, so a small heap and a quick start matter more than peak speed
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"));
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        if (Runtime.version().feature() >= 26) { // as in the launcher
            command.add("--enable-final-field-mutation=ALL-UNNAMED");
        }
        String home = System.getProperty("muster.home");
        if (home != null) {
            Path conf = Path.of(home, "conf");
            command.add("-Dlogback.configurationFile=" + conf.resolve("logback.xml"));
            command.add("-Djava.util.logging.config.file=" + conf.resolve("logging.properties"));
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.muster.cli.Main", "node"));
        command.addAll(List.of("-c", config.toString(), "--workload", "witness", "--witness-sink", sink));
        if (settings.fault() == DemoSettings.Fault.restart) {
            command.addAll(List.of("--witness-interval", CLOSE_WATCH));
        }
        return command;
    }
}
