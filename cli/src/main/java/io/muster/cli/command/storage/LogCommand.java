package io.muster.cli.command.storage;

import io.muster.cli.command.ConfigFile;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.cli.output.OutputOption;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.files.RatisLogReader;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code muster log}. */
@Command(
        description = "Read or verify the metadata log on a voter's disk.",
        subcommands = {LogCommand.Dump.class, LogCommand.Verify.class})
public final class LogCommand extends GroupCommand {
    @Command(
            name = "dump",
            description = {
                "Print the metadata log from a voter's disk: every batch with its cause and its records.",
                "Read-only. Works while the node is running; the last entries may then not be committed yet."
            })
    static final class Dump implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private ConfigFile file = new ConfigFile();

        @Option(names = "--from", paramLabel = "OFFSET", description = "Start with the batch at this offset.")
        private long from;

        @Option(
                names = "--all",
                description = "Also show entries that have no offset: barriers and Raft's own " + "entries.")
        private boolean all;

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() {
            Path dir = file.read().logDir();
            PrintWriter out = spec.commandLine().getOut();
            try (LogPrinter printer =
                    output.isJson() ? new LogPrinter.AsJson(out, from, all) : new LogPrinter.AsText(out, from, all)) {
                StorageDirectory.read(dir);
                RatisLogReader.readHistoryWhile(StorageDirectory.raftDirectory(dir), 0, item -> {
                    printer.accept(item);
                    return true;
                });
                printer.finish(spec.commandLine().getErr());
            }
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "verify",
            description = {
                "Check the metadata log on a voter's disk against the invariants, offline.",
                "Read-only. Replays every batch and checks the invariants listed in docs/architecture.md, then "
                        + "compares the snapshots with the replayed state. If a check fails, it prints the first "
                        + "violation with its offset and exits with code 1. Works while the node is running; the last "
                        + "entries may then not be committed yet."
            })
    static final class Verify implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private ConfigFile file = new ConfigFile();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() {
            LogVerifier verifier = LogVerifier.verify(file.read().logDir());
            PrintWriter out = spec.commandLine().getOut();
            if (output.isJson()) {
                out.println(Json.of(verifier.json()));
            } else {
                verifier.print(out);
            }
            out.flush();
            return verifier.holds() ? ExitCodes.OK : ExitCodes.FAILED;
        }
    }
}
