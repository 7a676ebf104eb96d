package io.muster.cli.command.status;

import io.muster.cli.cluster.BootstrapOption;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.output.ExitCodes;
import io.muster.client.MusterAdmin;
import io.muster.text.OneLine;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code muster debug}. */
@Command(description = "Collect diagnostics.", subcommands = DebugCommand.Bundle.class)
public final class DebugCommand extends GroupCommand {
    @Command(
            name = "bundle",
            description = {
                "Write a zip file with the state and history of the cluster, and the settings, metrics, threads and recent log lines of each node.",
                "Unavailable items are listed in missing.txt. Values that look like secrets are redacted; host names and "
                        + "user names are not."
            })
    static final class Bundle implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private BootstrapOption bootstrap = new BootstrapOption();

        @Parameters(paramLabel = "FILE", description = "The zip file; it must not exist.")
        private Path file = Path.of("");

        @Override
        public Integer call() {
            try (MusterAdmin admin = bootstrap.connect(MusterAdmin.DEFAULT_TIMEOUT)) {
                List<String> missing = DebugBundle.write(admin, file);
                missing.forEach(line -> spec.commandLine().getErr().println("muster: missing " + OneLine.of(line)));
            }
            spec.commandLine().getOut().println("Wrote " + file + ". Review it before sharing it.");
            return ExitCodes.OK;
        }
    }
}
