package io.muster.cli.command.quorum;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Listing;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.output.Facts;
import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ListSettingsReply;
import io.muster.rpc.v1.ListSettingsRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.rpc.v1.SettingInfo;
import io.muster.rpc.v1.SettingSource;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code muster settings}. */
@Command(
        description = "Show and change cluster-wide settings.",
        subcommands = {
            SettingsCommand.ListAll.class,
            SettingsCommand.Describe.class,
            SettingsCommand.Set.class,
            SettingsCommand.Unset.class
        })
public final class SettingsCommand extends GroupCommand {
    /** "default", "file" or "cluster"; with a note if the cluster has a value that the controller ignores. */
    private static String source(SettingInfo setting) {
        String source = switch (setting.getSource()) {
            case SETTING_DEFAULT -> "default";
            case SETTING_FILE -> "file";
            case SETTING_CLUSTER -> "cluster";
            case SETTING_SOURCE_UNSPECIFIED, UNRECOGNIZED -> "";
        };
        return setting.getIgnored() ? source + " (the cluster's value is ignored)" : source;
    }

    @Command(
            name = "list",
            description =
                    "List the cluster settings with their effective values. SOURCE is cluster (set with 'muster settings "
                            + "set'), file (the config of the current controller), or default.")
    static final class ListAll extends ReadCommand<ListSettingsReply> implements Listing {
        @Override
        protected CompletionStage<ListSettingsReply> ask(MusterAdmin admin) {
            return admin.listSettings(ListSettingsRequest.getDefaultInstance());
        }

        @Override
        protected void print(ListSettingsReply reply, PrintWriter out) {
            new Table<SettingInfo>()
                    .text("KEY", SettingInfo::getKey)
                    .text("VALUE", SettingInfo::getValue)
                    .text("SOURCE", SettingsCommand::source)
                    .print(out, reply.getSettingsList());
        }
    }

    @Command(name = "describe", description = "Show one setting: its description, and who set it, when and why.")
    static final class Describe extends ReadCommand<ListSettingsReply> {
        @Parameters(paramLabel = "KEY", description = "The setting.")
        private String key = "";

        @Override
        protected CompletionStage<ListSettingsReply> ask(MusterAdmin admin) {
            return admin.listSettings(
                    ListSettingsRequest.newBuilder().setKey(key).build());
        }

        @Override
        protected void print(ListSettingsReply reply, PrintWriter out) {
            SettingInfo setting = reply.getSettings(0);
            Facts facts = new Facts()
                    .add("Key", setting.getKey())
                    .add("Value", setting.getValue())
                    .add("Source", source(setting));
            if (setting.getChangedMs() > 0) {
                facts.add("SetBy", setting.getActor())
                        .add("SetAt", Times.toTheSecond(setting.getChangedMs()))
                        .add("Reason", setting.getReason());
            }
            if (setting.getSource() == SettingSource.SETTING_CLUSTER) {
                facts.add("Without", setting.getOwnValue());
            }
            facts.add("Default", setting.getDefaultValue())
                    .add("Range", setting.getRange())
                    .add("Meaning", setting.getMeaning())
                    .print(out);
        }
    }

    /** Changes settings. */
    abstract static class Change extends ChangeCommand {
        @Option(
                names = "--reason",
                paramLabel = "TEXT",
                defaultValue = "",
                description = "The reason, recorded with the setting and in the cluster's history.")
        private String reason = "";

        abstract List<SettingChange> changes();

        @Override
        protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            return admin.setSettings(SetSettingsRequest.newBuilder()
                    .addAllChanges(changes())
                    .setReason(reason)
                    .setOptions(change.toOptions())
                    .build());
        }
    }

    @Command(
            name = "set",
            description =
                    "Set cluster-wide values. They take effect immediately, without a restart, and override the nodes' config "
                            + "files. Several values are validated and applied atomically.")
    static final class Set extends Change {
        @Parameters(
                paramLabel = "KEY=VALUE",
                arity = "1..*",
                converter = Assignment.class,
                description = "The settings and their new values.")
        private List<SettingChange> values = new ArrayList<>();

        @Override
        protected List<SettingChange> changes() {
            return values;
        }
    }

    /** Reads {@code KEY=VALUE}. */
    public static final class Assignment implements ITypeConverter<SettingChange> {
        @Override
        public SettingChange convert(String text) {
            int equals = text.indexOf('=');
            if (equals < 1) {
                throw new TypeConversionException("'" + text + "' must be KEY=VALUE, as in moves.in.flight.max=50");
            }
            return SettingChange.newBuilder()
                    .setKey(text.substring(0, equals).strip())
                    .setValue(text.substring(equals + 1).strip())
                    .build();
        }
    }

    @Command(
            name = "unset",
            description =
                    "Remove the cluster's value. The controller then uses the configuration of its own node, or the "
                            + "default.")
    static final class Unset extends Change {
        @Parameters(paramLabel = "KEY", arity = "1..*", description = "The settings.")
        private List<String> keys = new ArrayList<>();

        @Override
        protected List<SettingChange> changes() {
            return keys.stream()
                    .map(key -> SettingChange.newBuilder().setKey(key).build())
                    .toList();
        }
    }
}
