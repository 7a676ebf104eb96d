package io.muster.cli.command.restart;

import io.muster.cli.cluster.BootstrapOption;
import io.muster.cli.cluster.ClusterOptions;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Signals;
import io.muster.cli.input.DurationConverter;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.cli.output.OutputFormat;
import io.muster.client.MusterAdmin;
import io.muster.client.restart.RestartPlan;
import io.muster.client.restart.RestartReport;
import io.muster.client.restart.RollingRestart;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code muster restart}. */
@Command(
        description = "Restart brokers in batches while the others keep serving.",
        subcommands = {RestartCommand.Plan.class, RestartCommand.Run.class})
public final class RestartCommand extends GroupCommand {
    @Command(
            name = "plan",
            description = {
                "Show the order in which 'muster restart run' restarts brokers, and change nothing.",
                "Racks restart one at a time, and the quorum leader restarts last."
            })
    static final class Plan implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private ClusterOptions options = new ClusterOptions();

        @Mixin
        private RestartArguments brokers = new RestartArguments();

        @Override
        public Integer call() {
            RestartPlan plan;
            try (MusterAdmin admin = options.connect()) {
                plan = brokers.plan(admin);
            }
            PrintWriter out = spec.commandLine().getOut();
            if (options.output() == OutputFormat.json) {
                out.println(Json.of(RestartTable.json(plan)));
            } else {
                RestartTable.print(plan, out);
            }
            out.flush();
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "run",
            description = {
                "Restart brokers with your own command. Each batch waits until it can stop safely, and hands over its "
                        + "leaderships first. They move back when the brokers have rejoined with all replicas ready. "
                        + "The next batch waits for their rollout gates.",
                "Stops on Ctrl-C or at the first broker that does not rejoin or pass its gate, and prints the command to resume."
            })
    static final class Run implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private BootstrapOption bootstrap = new BootstrapOption();

        @Mixin
        private RestartArguments brokers = new RestartArguments();

        @Option(
                names = "--exec",
                paramLabel = "CMD",
                required = true,
                description = "Restarts one broker. Runs in 'sh' on this machine, with the broker's {id}, {host} and "
                        + "{rack} filled in: \"ssh {host} systemctl restart muster\".")
        private String exec = "";

        @Option(
                names = "--timeout",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                defaultValue = "5m",
                description =
                        "Timeout for a batch to become safe to stop, and again for it to rejoin: 90s, 10m. The 10 s of "
                                + "the rollout gate do not count. Default: "
                                + "${DEFAULT-VALUE}.")
        private Duration timeout = Duration.ofMinutes(5);

        @Override
        public Integer call() {
            PrintWriter out = spec.commandLine().getOut();
            Thread runner = Thread.currentThread();
            try (MusterAdmin admin = bootstrap.connect(MusterAdmin.DEFAULT_TIMEOUT)) {
                RestartPlan plan = brokers.plan(admin);
                RestartShell shell = new RestartShell(exec, plan);
                Signals.on("INT", runner::interrupt);
                Signals.on("TERM", runner::interrupt);
                RestartReport report = new RollingRestart(admin, shell, new RestartProgress(out), timeout).run(plan);
                List<String> arguments =
                        spec.root().commandLine().getParseResult().originalArgs();
                return new RestartSummary(plan, report, brokers.skipped(), arguments)
                        .tell(out, spec.commandLine().getErr());
            }
        }
    }
}
