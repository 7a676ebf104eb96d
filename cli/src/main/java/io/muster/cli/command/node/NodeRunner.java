package io.muster.cli.command.node;

import ch.qos.logback.classic.LoggerContext;
import io.muster.agent.Workload;
import io.muster.agent.work.NoWorkload;
import io.muster.cli.command.Signals;
import io.muster.cli.output.ExitCodes;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.exit.ExitHandler;
import io.muster.node.AutoNodeId;
import io.muster.node.MusterNode;
import io.muster.node.config.NodeConfig;
import io.muster.node.config.NodeConfigReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Runs one node in this process until it is told to stop. It does not use picocli, so a node can start without loading it. */
public final class NodeRunner {
    private final PrintWriter err;

    public NodeRunner(PrintWriter err) {
        this.err = err;
    }

    /** Runs the node of this config file without a workload, and returns the exit code. */
    public int run(Path file) throws InterruptedException {
        return run(NodeConfigReader.read(file), config -> new NoWorkload());
    }

    int run(NodeConfig given, Function<NodeConfig, Workload> workload) throws InterruptedException {
        NodeConfig config = starting(() -> AutoNodeId.resolve(given));
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logs) {
            logs.putProperty("node", Integer.toString(config.nodeId()));
            logs.addTurboFilter(new ExpectedRaftErrors());
        }
        Thread.setDefaultUncaughtExceptionHandler(new UncaughtErrors());
        AtomicInteger exitCode = new AtomicInteger(ExitCodes.OK);
        try (MusterNode node = starting(() -> MusterNode.start(config, workload.apply(config), halt()))) {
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
            err.println("muster: could not notify systemd that this node is ready: " + e.getMessage());
            err.flush();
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

    /** Prints the reason on stderr even if logging is off. */
    private ExitHandler halt() {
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
