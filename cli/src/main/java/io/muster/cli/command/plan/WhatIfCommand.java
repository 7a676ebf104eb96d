package io.muster.cli.command.plan;

import com.google.protobuf.Message;
import io.muster.cli.command.ClusterCommand;
import io.muster.cli.command.ForecastPrinter;
import io.muster.cli.command.quorum.SettingsCommand;
import io.muster.cli.input.SinceConverter;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.NewBroker;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.rpc.v1.Supposition;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code muster what-if}. */
@Command(
        description = {
            "Show what would happen if brokers were lost or added, or if settings were different. Nothing is changed.",
            "The controller decides it on a copy of the cluster as it is now. Commands that move work show the same "
                    + "with --dry-run.",
            "With --replay, the controller reads its log and shows what would have been different in the past."
        })
public final class WhatIfCommand extends ClusterCommand<Message> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--lose",
            paramLabel = "broker=ID|rack=NAME",
            converter = Loss.class,
            description = "This broker, or every broker of this rack, dies and stays away. May be repeated.")
    private List<Supposition> losses = List.of();

    @Option(
            names = "--add",
            paramLabel = "rack=NAME,capacity=N",
            converter = Joining.class,
            description =
                    "A broker joins, in this rack and with this capacity; either may be left out. May be repeated.")
    private List<Supposition> joining = List.of();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            converter = SettingsCommand.Assignment.class,
            description = "This setting of the cluster is in force; 'muster settings list' shows all. May be repeated.")
    private List<SettingChange> settings = List.of();

    @Option(
            names = "--replay",
            description = "Look at the past: which brokers would not have been fenced, or earlier or later, and which "
                    + "replicas would not have moved, with the settings of --set. These may be "
                    + "broker.session.timeout.ms, replacement.delay.ms and fencing.flap.*.")
    private boolean replay;

    @Option(
            names = "--since",
            paramLabel = "AGO|TIME",
            converter = SinceConverter.class,
            description =
                    "With --replay: from this time on, 30s, 15m, 2h, 1d ago, or 2026-03-01T12:00:00Z. Default: as "
                            + "far back as the log goes.")
    private @Nullable Instant since;

    @Override
    protected CompletionStage<Message> ask(MusterAdmin admin) {
        return replay
                ? admin.replayHistory(past()).thenApply(reply -> reply)
                : admin.forecast(future()).thenApply(reply -> reply);
    }

    private ReplayHistoryRequest past() {
        refuse(!losses.isEmpty() || !joining.isEmpty(), "--replay looks at the past: leave out --lose and --add");
        refuse(settings.isEmpty(), "--replay needs a setting that is supposed: use --set");
        return ReplayHistoryRequest.newBuilder()
                .addAllSettings(settings)
                .setSinceMs(since == null ? 0 : Math.max(0, since.toEpochMilli()))
                .build();
    }

    private ForecastRequest future() {
        refuse(since != null, "--since belongs to --replay");
        refuse(
                losses.isEmpty() && joining.isEmpty() && settings.isEmpty(),
                "nothing is supposed: use --lose, --add or --set");
        ForecastRequest.Builder request = ForecastRequest.newBuilder();
        if (!settings.isEmpty()) {
            request.addSuppositions(Supposition.newBuilder()
                    .setSettings(SetSettingsRequest.newBuilder().addAllChanges(settings)));
        }
        return request.addAllSuppositions(losses).addAllSuppositions(joining).build();
    }

    private void refuse(boolean wrong, String sentence) {
        if (wrong) {
            throw new ParameterException(spec.commandLine(), sentence);
        }
    }

    @Override
    protected void print(Message reply, PrintWriter out) {
        if (reply instanceof ReplayHistoryReply past) {
            ReplayPrinter.print(past, out);
        } else if (reply instanceof ForecastReply forecast) {
            ForecastPrinter.print(forecast, out);
        }
    }

    /** "broker=3" or "rack=a". */
    static final class Loss implements ITypeConverter<Supposition> {
        @Override
        public Supposition convert(String text) {
            String value = text.substring(text.indexOf('=') + 1);
            if (text.startsWith("broker=")) {
                return Supposition.newBuilder().setLostBroker(number(value)).build();
            }
            if (text.startsWith("rack=") && !value.isEmpty()) {
                return Supposition.newBuilder().setLostRack(value).build();
            }
            throw new TypeConversionException("'" + text + "' is neither broker=ID nor rack=NAME");
        }
    }

    /** "rack=b,capacity=200", each part optional. */
    static final class Joining implements ITypeConverter<Supposition> {
        @Override
        public Supposition convert(String text) {
            NewBroker.Builder broker = NewBroker.newBuilder();
            for (String part : text.split(",", -1)) {
                String value = part.substring(part.indexOf('=') + 1);
                if (part.startsWith("rack=")) {
                    broker.setRack(value);
                } else if (part.startsWith("capacity=")) {
                    broker.setCapacity(number(value));
                } else {
                    throw new TypeConversionException("'" + part + "' is neither rack=NAME nor capacity=N");
                }
            }
            return Supposition.newBuilder().setNewBroker(broker).build();
        }
    }

    private static int number(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a whole number");
        }
    }
}
