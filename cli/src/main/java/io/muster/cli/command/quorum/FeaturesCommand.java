package io.muster.cli.command.quorum;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.output.Facts;
import io.muster.cli.output.Table;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.DescribeFeaturesReply;
import io.muster.rpc.v1.DescribeFeaturesRequest;
import io.muster.rpc.v1.FeatureInfo;
import io.muster.rpc.v1.FinalizeFeaturesRequest;
import io.muster.rpc.v1.NodeSoftware;
import java.io.PrintWriter;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code muster features}. */
@Command(
        description = "Show the versions of all nodes, and enable the features of a new version.",
        subcommands = {FeaturesCommand.Describe.class, FeaturesCommand.Finalize.class})
public final class FeaturesCommand extends GroupCommand {
    private static String roles(NodeSoftware node) {
        return node.getVoter() ? node.getBroker() ? "controller,broker" : "controller" : "broker";
    }

    private static String levels(NodeSoftware node) {
        int min = node.getMinFormatLevel();
        int max = node.getMaxFormatLevel();
        return max == 0 ? "unknown" : min == max ? Integer.toString(max) : min + "-" + max;
    }

    @Command(
            name = "describe",
            description = {
                "Show the format level of the metadata log, the features of each level, and the version of each node.",
                "READS lists the format levels that a node can read. A new version writes the old format until its level "
                        + "is enabled with 'muster features finalize'. Until then, you can roll back."
            })
    static final class Describe extends ReadCommand<DescribeFeaturesReply> {
        @Override
        protected CompletionStage<DescribeFeaturesReply> ask(MusterAdmin admin) {
            return admin.describeFeatures(DescribeFeaturesRequest.getDefaultInstance());
        }

        @Override
        protected void print(DescribeFeaturesReply reply, PrintWriter out) {
            int now = reply.getFormatLevel();
            int newest = reply.getFeaturesList().stream()
                    .mapToInt(FeatureInfo::getFormatLevel)
                    .max()
                    .orElse(now);
            new Facts().add("FormatLevel", now).add("NewestLevel", newest).print(out);
            out.println();
            new Table<FeatureInfo>()
                    .number("LEVEL", FeatureInfo::getFormatLevel)
                    .text("IN EFFECT", feature -> feature.getFormatLevel() <= now ? "yes" : "no")
                    .text("BRINGS", FeatureInfo::getMeaning)
                    .print(out, reply.getFeaturesList());
            out.println();
            new Table<NodeSoftware>()
                    .number("NODE", NodeSoftware::getId)
                    .text("ROLES", FeaturesCommand::roles)
                    .text("VERSION", node -> node.getVersion().isEmpty() ? "not running" : node.getVersion())
                    .text("READS", FeaturesCommand::levels)
                    .print(out, reply.getNodesList());
            if (now < newest) {
                out.println();
                if (reply.getObstaclesCount() == 0) {
                    out.println("Every node can read level " + newest + ". 'muster features finalize' enables it.");
                } else {
                    out.println("Level " + newest + " cannot be enabled yet:");
                    reply.getObstaclesList().forEach(obstacle -> out.println("  " + obstacle));
                }
            }
        }
    }

    @Command(
            name = "finalize",
            description =
                    "Enable a format level and its features. This is irreversible, and older versions can no longer join. "
                            + "Rejected if any node cannot read the level.")
    static final class Finalize extends ChangeCommand {
        @Parameters(
                paramLabel = "LEVEL",
                arity = "0..1",
                defaultValue = "0",
                showDefaultValue = picocli.CommandLine.Help.Visibility.NEVER,
                description = "The level. Default: the newest one that the controller knows.")
        private int level;

        @Override
        protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            return admin.finalizeFeatures(FinalizeFeaturesRequest.newBuilder()
                    .setFormatLevel(level)
                    .setOptions(change.toOptions())
                    .build());
        }
    }
}
