package io.muster.cli.command.storage;

import com.google.gson.JsonObject;
import io.muster.cli.cluster.ClusterOptions;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Facts;
import io.muster.cli.output.Json;
import io.muster.cli.output.OutputFormat;
import io.muster.cli.output.OutputOption;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code muster backup}. */
@Command(
        description = "Create and verify backups of the cluster state.",
        subcommands = {BackupCommand.Create.class, BackupCommand.Verify.class})
public final class BackupCommand extends GroupCommand {
    /**
     * Reads a backup.
     *
     * @throws MusterException CORRUPT if it is damaged; INVALID_ARGUMENT if there is none
     */
    static MetadataImage read(Path file) {
        try {
            return SnapshotFile.read(file);
        } catch (NoSuchFileException e) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, "There is no file " + file + ".", e);
        } catch (IOException e) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, file + " cannot be read (" + e + ").", e);
        }
    }

    private static void print(Path file, MetadataImage image, OutputFormat output, PrintWriter out) {
        if (output == OutputFormat.json) {
            JsonObject answer = new JsonObject();
            answer.addProperty("file", file.toString());
            answer.addProperty("clusterId", image.clusterId());
            answer.addProperty("generation", Generation.of(image.nextOffset()));
            answer.addProperty("metadataOffset", image.nextOffset());
            answer.addProperty("lastChangeMs", image.timestampMs());
            answer.addProperty("formatLevel", image.formatLevel());
            answer.addProperty("brokers", image.brokerCount());
            answer.addProperty("resources", image.resourceCount());
            answer.addProperty("partitions", image.partitionCount());
            out.println(Json.of(answer));
        } else {
            new Facts()
                    .add("File", file)
                    .add("ClusterId", image.clusterId())
                    .add("Generation", Generation.of(image.nextOffset()))
                    .add("MetadataOffset", image.nextOffset())
                    .add("LastChange", RecoverCommand.lastChange(image))
                    .add("FormatLevel", image.formatLevel())
                    .add("Brokers", image.brokerCount())
                    .add("Resources", image.resourceCount())
                    .add("Partitions", image.partitionCount())
                    .print(out);
        }
        out.flush();
    }

    @Command(
            name = "create",
            description = {
                "Back up the state of a running cluster to a new file.",
                "The backup includes every change acknowledged so far, but no keys, certificates or application data. "
                        + "Restore it with 'muster storage restore'."
            })
    static final class Create implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private ClusterOptions options = new ClusterOptions();

        @Parameters(paramLabel = "FILE", description = "The file to write. It must not exist.")
        private Path file = Path.of("");

        @Override
        public Integer call() {
            try (MusterAdmin admin = options.connect()) {
                PrintWriter err = spec.commandLine().getErr();
                Answers.await(admin.backup(file, warning -> err.println("Warning: " + warning)));
                err.flush();
            }
            MetadataImage image = read(file);
            // For the restore of an older backup from the same directory.
            GenerationNote.beside(file, image.clusterId())
                    .raiseOrWarn(
                            Generation.of(image.nextOffset()),
                            spec.commandLine().getErr());
            print(file, image, options.output(), spec.commandLine().getOut());
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "verify",
            description = "Verify the integrity of a backup and summarise its contents. Works offline.")
    static final class Verify implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Parameters(paramLabel = "FILE", description = "A file written by 'muster backup create'.")
        private Path file = Path.of("");

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() {
            PrintWriter out = spec.commandLine().getOut();
            print(file, read(file), output.format(), out);
            if (!output.isJson()) {
                out.println("OK: the backup is intact.");
                out.flush();
            }
            return ExitCodes.OK;
        }
    }
}
