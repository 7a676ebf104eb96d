package io.muster.cli.command.storage;

import com.google.gson.JsonObject;
import io.muster.cli.command.ConfigFile;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Facts;
import io.muster.cli.output.Json;
import io.muster.cli.output.OutputOption;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.metadata.storage.UnusedDirectory;
import io.muster.net.NodeId;
import io.muster.node.config.NodeConfig;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.recovery.NewQuorum;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code muster storage}. */
@Command(
        description = "Format and inspect a node's storage directory.",
        subcommands = {
            StorageCommand.RandomUuid.class,
            StorageCommand.Format.class,
            StorageCommand.Info.class,
            StorageCommand.Restore.class
        })
public final class StorageCommand extends GroupCommand {
    @Command(name = "random-uuid", description = "Print a new cluster id.")
    static final class RandomUuid implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Override
        public Integer call() {
            PrintWriter out = spec.commandLine().getOut();
            out.println(StorageIdentity.randomUuid());
            out.flush();
            return ExitCodes.OK;
        }
    }

    /** Base of Format and Info, which both print the directory's identity. */
    abstract static class ShowIdentity implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private ConfigFile file = new ConfigFile();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public final Integer call() {
            NodeConfig config = file.read();
            StorageIdentity identity = identity(config);
            PrintWriter out = spec.commandLine().getOut();
            if (output.isJson()) {
                JsonObject answer = new JsonObject();
                answer.addProperty("directory", config.logDir().toString());
                answer.addProperty("clusterId", identity.clusterId());
                answer.addProperty("nodeId", identity.nodeId());
                answer.addProperty("directoryId", identity.directoryId());
                answer.addProperty("createdMs", identity.createdMs());
                out.println(Json.of(answer));
            } else {
                new Facts()
                        .add("Directory", config.logDir())
                        .add("ClusterId", identity.clusterId())
                        .add("NodeId", NodeId.text(identity.nodeId()))
                        .add("DirectoryId", identity.directoryId())
                        .add("Created", Instant.ofEpochMilli(identity.createdMs()))
                        .print(out);
            }
            out.flush();
            return ExitCodes.OK;
        }

        abstract StorageIdentity identity(NodeConfig config);

        final ConfigFile file() {
            return file;
        }

        final PrintWriter err() {
            return spec.commandLine().getErr();
        }
    }

    @Command(
            name = "format",
            description = "Format a node's storage directory. Do this once, before the node's " + "first start.")
    static final class Format extends ShowIdentity {
        @Option(
                names = "--cluster-id",
                paramLabel = "ID",
                description =
                        "The cluster id, the same on every node. Default: the id of cluster.name, or a new random id.")
        private @Nullable String clusterId;

        @Option(
                names = "--ignore-formatted",
                description = "Do nothing if the directory is already formatted for this node and cluster.")
        private boolean ignoreFormatted;

        @Option(
                names = "--force",
                description = "Delete everything that Muster stored in the directory, including the metadata log, and "
                        + "format it again. Never use this on a voter that lost its disk.")
        private boolean force;

        @Override
        protected StorageIdentity identity(NodeConfig config) {
            if (clusterId == null) {
                clusterId = config.clusterId().orElse(null);
            } else {
                config.checkClusterId(clusterId);
            }
            if (ignoreFormatted && StorageDirectory.isFormatted(config.logDir())) {
                return existing(config);
            }
            boolean halfFormatted = StorageDirectory.isHalfFormatted(config.logDir());
            String id = clusterId == null ? StorageIdentity.randomUuid() : clusterId;
            Optional<StorageIdentity> reused =
                    force ? Optional.empty() : UnusedDirectory.reformat(config.logDir(), id, config.nodeId(), false);
            StorageIdentity made =
                    reused.orElseGet(() -> StorageDirectory.format(config.logDir(), id, config.nodeId(), force));
            if (halfFormatted) {
                err().println("An earlier format of " + config.logDir()
                        + " was interrupted; the directory has now been formatted again.");
                err().flush();
            }
            if (clusterId == null) {
                err().println("This creates a new cluster: format its other nodes with --cluster-id "
                        + made.clusterId());
                err().flush();
            }
            return made;
        }

        private StorageIdentity existing(NodeConfig config) {
            Path dir = config.logDir();
            StorageIdentity found = StorageDirectory.read(dir);
            if (!NodeId.allows(config.nodeId(), found.nodeId())
                    || (clusterId != null && !clusterId.equalsIgnoreCase(found.clusterId()))) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "Directory " + dir + " is formatted for node " + NodeId.text(found.nodeId()) + " of cluster "
                                + found.clusterId() + " and was left unchanged; correct node.id or log.dir in the "
                                + "config file, or --cluster-id.");
            }
            return found;
        }
    }

    @Command(
            name = "restore",
            description = {
                "Restore a cluster from a backup, into the empty storage directory of one voter.",
                "That node becomes the only voter. Start it, then add the others with 'muster quorum add-voter'. Changes "
                        + "made after the backup are lost. The processes of all old voters must have ended, because they renew "
                        + "leases even without a leader."
            })
    static final class Restore extends ShowIdentity {
        @Option(
                names = "--from",
                paramLabel = "FILE",
                required = true,
                description = "A file written by 'muster backup create'.")
        private Path from = Path.of("");

        @Option(
                names = "--new-cluster-id",
                description =
                        "Restore as a separate cluster with a new id: that of cluster.name, or a random one. Its brokers must be "
                                + "formatted with the id that this command prints.")
        private boolean isCopy;

        @Mixin
        private NextGeneration next = new NextGeneration();

        @Override
        protected StorageIdentity identity(NodeConfig config) {
            MetadataImage image = BackupCommand.read(from);
            String clusterId = clusterId(config, image.clusterId());
            // A formatted directory is refused below, without asking anybody.
            boolean continuesCluster = !isCopy && !StorageDirectory.isFormatted(config.logDir());
            if (continuesCluster) {
                RecoverCommand.awaitItsEnd(file(), image, err());
            }
            long generation = continuesCluster
                    ? next.forRestore(config, image, GenerationNote.beside(from, clusterId), err())
                    : next.forCopy(image);
            VoterPosition at = new VoterPosition(image.controllerEpoch(), image.controllerEpoch(), 1);
            StorageIdentity restored = StorageDirectory.formatWith(
                    config.logDir(),
                    clusterId,
                    config.nodeId(),
                    storage -> NewQuorum.begin(
                            storage, config.quorumEndpoint().toString(), Generation.ofBackup(image), at, generation));
            err().println("Node " + config.nodeId() + " is the only voter of generation " + generation + " now.");
            err().println("All resources are paused. Check them (docs/backup.md), then run 'muster resources resume'.");
            err().flush();
            return restored;
        }

        /** The node would refuse a directory whose id is not that of its cluster.name. */
        private String clusterId(NodeConfig config, String ofBackup) {
            String id = config.clusterId().orElseGet(() -> isCopy ? StorageIdentity.randomUuid() : ofBackup);
            if (id.equals(ofBackup) == isCopy) {
                throw new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        isCopy
                                ? "cluster.name stands for the cluster of the backup; give the separate cluster another name."
                                : "The backup is of cluster " + ofBackup + ", but cluster.name stands for " + id
                                        + "; correct cluster.name, or create a separate cluster with --new-cluster-id.");
            }
            return id;
        }
    }

    @Command(name = "info", description = "Show which cluster and node a storage directory belongs to.")
    static final class Info extends ShowIdentity {
        @Override
        protected StorageIdentity identity(NodeConfig config) {
            return StorageDirectory.read(config.logDir());
        }
    }
}
