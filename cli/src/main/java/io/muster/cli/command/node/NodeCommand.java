package io.muster.cli.command.node;

import io.muster.agent.Workload;
import io.muster.agent.work.NoWorkload;
import io.muster.cli.cluster.Addresses;
import io.muster.cli.command.ConfigFile;
import io.muster.cli.input.DurationConverter;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.testkit.witness.WitnessWorkload;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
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
            description =
                    "none: an idle broker, which gets no work beside an application. witness: a test workload that sends a message at intervals for each "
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
        return new NodeRunner(spec.commandLine().getErr()).run(file.read(), this::workload);
    }

    private Workload workload(NodeConfig config) {
        if (work == Work.none) {
            return new NoWorkload();
        }
        InetSocketAddress address = sink == null ? null : new InetSocketAddress(sink.host(), sink.port());
        return new WitnessWorkload(config.nodeId(), address, interval);
    }
}
