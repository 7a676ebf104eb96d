package io.muster.cli.torment;

import io.muster.cli.command.Signals;
import io.muster.cli.command.resource.ResourcesCommand;
import io.muster.cli.input.DurationConverter;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Narrator;
import io.muster.cli.output.OutputFormat;
import io.muster.client.ResourceSpec;
import io.muster.metadata.image.resource.Resource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code muster torment}. */
@Command(
        description = {
            "Run your own program as a cluster on this machine, kill, pause, restart and drain its nodes, and check "
                    + "that no partition ever has two owners.",
            "The program writes a line to a journal for each effect; docs/testkit.md shows how. Exit code 1 if a "
                    + "former owner acted, 4 if the cluster did not recover in time. Ctrl-C stops the run and prints the results"
                    + " so far."
        })
public final class TormentCommand implements Callable<Integer> {
    private static final int MAX_RANDOM_SEED = 1_000_000;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--command",
            paramLabel = "CMD",
            required = true,
            description =
                    "Shell command that starts one node, as in --command \"java -jar broker.jar {config}\". {config} is "
                            + "replaced with the node's config file.")
    private String command = "";

    @Option(
            names = "--journal",
            paramLabel = "FILE",
            required = true,
            description = "The file to which all nodes append their effects. The program also finds its path in the "
                    + "environment variable TORMENT_JOURNAL, and its node id in TORMENT_NODE.")
    private Path journal = Path.of("");

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of nodes; up to five of them are voters. Default: ${DEFAULT-VALUE}.")
    private int nodes;

    @Option(
            names = "--resource",
            paramLabel = "NAME",
            defaultValue = "orders",
            description = "The resource to create. Default: ${DEFAULT-VALUE}.")
    private String resource = "";

    @Option(
            names = "--partitions",
            paramLabel = "P",
            defaultValue = "12",
            description = "Number of partitions. Default: ${DEFAULT-VALUE}.")
    private int partitions;

    @Option(
            names = "--replicas",
            paramLabel = "R",
            defaultValue = "2",
            description = "Replicas of each partition. Default: ${DEFAULT-VALUE}.")
    private int replicas;

    @Option(
            names = "--state",
            paramLabel = "none|durable|replicated",
            defaultValue = "none",
            description = "The state of the resource, as in 'muster resources create'. Default: ${DEFAULT-VALUE}.")
    private ResourcesCommand.State state = ResourcesCommand.State.none;

    @Option(
            names = "--ownership",
            paramLabel = "leased|fenced",
            defaultValue = "leased",
            description = "fenced: the program's storage checks the leader epoch, so an effect with a lower epoch must "
                    + "never follow one with a higher. Default: ${DEFAULT-VALUE}.")
    private ResourcesCommand.Ownership ownership = ResourcesCommand.Ownership.leased;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            defaultValue = "2m",
            description = "How long to inject faults; each kind runs at least once. Default: ${DEFAULT-VALUE}.")
    private Duration duration = Duration.ofMinutes(2);

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "Seed for the faults; reuse one to repeat a run. Default: a random seed, which is printed.")
    private @Nullable Long seed;

    @Option(
            names = "--faults",
            paramLabel = "KIND",
            split = ",",
            defaultValue = "kill,controller,pause,restart,drain",
            description =
                    "kill: kill -9 of a node. controller: kill -9 of the node that leads the quorum. pause: SIGSTOP "
                            + "for longer than the lease. restart: SIGTERM. drain: move its partitions away. Default: "
                            + "${DEFAULT-VALUE}.")
    private List<FaultKind> faults = List.of();

    @Option(
            names = "--gap-max",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            defaultValue = "15s",
            description = "Maximum time between two effects on a partition. Default: ${DEFAULT-VALUE}.")
    private Duration gapMax = Duration.ofSeconds(15);

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory for config files, data and logs; must be new or empty. Default: a temporary "
                    + "directory, deleted if the run passes.")
    private @Nullable Path dir;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Add a line to every node's config file, as in --set broker.session.timeout.ms=6000.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Override
    public Integer call() throws InterruptedException {
        ResourceSpec stateless = ResourceSpec.of(partitions, replicas);
        ResourceSpec work = switch (state) {
            case none -> stateless;
            case durable -> stateless.durable();
            case replicated -> stateless.replicated(Resource.defaultMinReady(replicas));
        };
        boolean isFenced = ownership == ResourcesCommand.Ownership.fenced;
        TormentSettings torment = new TormentSettings(
                command,
                journal.toAbsolutePath(),
                nodes,
                resource,
                isFenced ? work.tokenFenced() : work,
                isFenced,
                duration,
                seed == null ? new Random().nextInt(MAX_RANDOM_SEED) : seed,
                faults,
                gapMax,
                dir,
                settings);
        String problem = torment.problem();
        if (problem != null) {
            throw new ParameterException(spec.commandLine(), problem);
        }
        interruptOnCtrlC();
        return new Torment(
                        torment,
                        new Narrator(
                                OutputFormat.table,
                                spec.commandLine().getOut(),
                                spec.commandLine().getErr()))
                .run();
    }

    /** The first Ctrl-C ends the run in order; the second ends this process, whose shutdown hook kills the nodes. */
    private static void interruptOnCtrlC() {
        Thread main = Thread.currentThread();
        AtomicBoolean interrupted = new AtomicBoolean();
        Signals.on("INT", () -> {
            if (interrupted.getAndSet(true)) {
                System.exit(ExitCodes.INTERRUPTED);
            }
            main.interrupt();
        });
    }
}
