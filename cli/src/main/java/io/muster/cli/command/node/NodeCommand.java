package io.muster.cli.command.node;

import ch.qos.logback.classic.LoggerContext;
import io.muster.agent.Workload;
import io.muster.cli.cluster.Addresses;
import io.muster.cli.command.ConfigFile;
import io.muster.cli.command.Signals;
import io.muster.cli.input.DurationConverter;
import io.muster.cli.output.ExitCodes;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.exit.ExitHandler;
import io.muster.net.HostPort;
import io.muster.node.AutoNodeId;
import io.muster.node.MusterNode;
import io.muster.node.config.NodeConfig;
import io.muster.testkit.witness.WitnessWorkload;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code muster node}: runs one node in this process until it is told to stop. */
@Command(
        description = {
            "Run a node until SIGTERM, SIGHUP or Ctrl-C. Before it stops, it hands its partitions over to other "
                    + "brokers.",
            "Exit code 0 after SIGTERM or SIGHUP, 130 after Ctrl-C, 2 for a bad config file, 1 if the node cannot "
                    + "start or fails."
        })
public final class NodeCommand implements Callable<Integer> {
    /** The workload, as typed. */
    enum Work {
        none,
        witness
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ConfigFile file = new ConfigFile();

    @Option(
            names = "--workload",
            paramLabel = "witness|none",
            defaultValue = "none",
            description = "none: an idle broker. witness: a test workload that sends a message at intervals for each "
                    + "partition it owns. Default: ${DEFAULT-VALUE}.")
    private Work work = Work.none;

    @Option(
            names = "--witness-sink",
            paramLabel = "HOST:PORT",
            converter = Addresses.OneConverter.class,
            description = "Where the witness workload sends its messages ('muster witness sink').")
    private @Nullable HostPort sink;

    @Option(
            names = "--witness-interval",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            defaultValue = "100ms",
            description = "The shortest interval between two witness messages of a partition. Default: "
                    + "${DEFAULT-VALUE}.")
    private Duration interval = WitnessWorkload.INTERVAL;

    @Override
    public Integer call() throws InterruptedException {
        NodeConfig given = file.read();
        NodeConfig config = starting(() -> AutoNodeId.resolve(given));
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logs) {
            logs.putProperty("node", Integer.toString(config.nodeId()));
            logs.addTurboFilter(new ExpectedRaftErrors());
        }
        Thread.setDefaultUncaughtExceptionHandler(new UncaughtErrors());
        AtomicInteger exitCode = new AtomicInteger(ExitCodes.OK);
        try (MusterNode node = starting(() -> MusterNode.start(config, workload(config), halt()))) {
            onSignal("TERM", ExitCodes.OK, node, exitCode);
            // the terminal or session was closed; under nohup this signal is ignored
            onSignal("HUP", ExitCodes.OK, node, exitCode);
            onSignal("INT", ExitCodes.INTERRUPTED, node, exitCode);
            if (System.getenv("NOTIFY_SOCKET") != null && node.awaitUnfenced(ChronoUnit.FOREVER.getDuration())) {
                tellSystemd();
            }
            int code = node.awaitExit().code();
            return code == ExitCodes.OK ? exitCode.get() : code;
        }
    }

    /** Says that the service is ready. The JDK has no datagrams on Unix sockets, so systemd's own tool sends it. */
    private void tellSystemd() throws InterruptedException {
        try {
            new ProcessBuilder("systemd-notify", "--ready").inheritIO().start().waitFor();
        } catch (IOException e) {
            spec.commandLine()
                    .getErr()
                    .println("muster: could not notify systemd that this node is ready: " + e.getMessage());
            spec.commandLine().getErr().flush();
        }
    }

    private static <T> T starting(Supplier<T> step) {
        try {
            return step.get();
        } catch (MusterException e) {
            // any failure to start gives the same exit code: the operation failed
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, String.valueOf(e.getMessage()), e);
        }
    }

    private Workload workload(NodeConfig config) {
        if (work == Work.none) {
            return new NoWorkload();
        }
        InetSocketAddress address = sink == null ? null : new InetSocketAddress(sink.host(), sink.port());
        return new WitnessWorkload(config.nodeId(), address, interval);
    }

    /** Prints the reason on stderr even if logging is off. */
    private ExitHandler halt() {
        PrintWriter err = spec.commandLine().getErr();
        return ExitHandler.haltProcess(exit -> {
            err.println("muster: " + exit.reason());
            err.flush();
        });
    }

    /** The first signal stops the node cleanly; a second one ends the process at once. */
    private static void onSignal(String name, int code, MusterNode node, AtomicInteger exitCode) {
        AtomicInteger times = new AtomicInteger();
        Signals.on(name, () -> {
            if (times.incrementAndGet() > 1) {
                Runtime.getRuntime().halt(ExitCodes.INTERRUPTED);
            }
            exitCode.set(code);
            new Thread(node::close, "muster-stop").start();
        });
    }
}
