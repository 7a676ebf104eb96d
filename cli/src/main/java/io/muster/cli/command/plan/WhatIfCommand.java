package io.muster.cli.command.plan;

import com.google.protobuf.Message;
import io.muster.cli.command.ClusterCommand;
import io.muster.cli.command.ForecastPrinter;
import io.muster.cli.command.quorum.SettingsCommand;
import io.muster.cli.input.NodeIds;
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
            "Preview the effect of losing or adding brokers, or of changing settings. Nothing is changed.",
            "The controller simulates it on a copy of the current cluster state. Commands that move partitions show "
                    + "the same preview with --dry-run.",
            "With --replay, the controller replays its log with the given settings and shows the differences."
        })
public final class WhatIfCommand extends ClusterCommand<Message> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--lose",
            paramLabel = "broker=ID|rack=NAME",
            converter = Loss.class,
            description = "These brokers (broker=1,2), or all brokers of this rack, fail permanently. May be repeated.")
    private List<Losses> losses = List.of();

    @Option(
            names = "--add",
            paramLabel = "rack=NAME,capacity=N",
            converter = Joining.class,
            description = "A broker joins, in this rack and with this capacity; both are optional. May be repeated.")
    private List<Supposition> joining = List.of();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            converter = SettingsCommand.Assignment.class,
            description = "This cluster setting is in effect; 'muster settings list' shows all. May be repeated.")
    private List<SettingChange> settings = List.of();

    @Option(
            names = "--replay",
            description =
                    "Replay the log with the settings of --set: show which brokers would have been fenced earlier, later or "
                            + "not at all, and which replicas would not have moved. Supports broker.session.timeout.ms, "
                            + "replacement.delay.ms and fencing.flap.*.")
    private boolean replay;

    @Option(
            names = "--since",
            paramLabel = "AGO|TIME",
            converter = SinceConverter.class,
            description =
                    "With --replay: the start time, 30s, 15m, 2h, 1d ago, or 2026-03-01T12:00:00Z. Default: the start of the "
                            + "log.")
    private @Nullable Instant since;

    @Override
    protected CompletionStage<Message> ask(MusterAdmin admin) {
        return replay
                ? admin.replayHistory(past()).thenApply(reply -> reply)
                : admin.forecast(future()).thenApply(reply -> reply);
    }

    private ReplayHistoryRequest past() {
        refuse(!losses.isEmpty() || !joining.isEmpty(), "--replay cannot be combined with --lose or --add");
        refuse(settings.isEmpty(), "--replay requires a setting: use --set");
        return ReplayHistoryRequest.newBuilder()
                .addAllSettings(settings)
                .setSinceMs(since == null ? 0 : Math.max(0, since.toEpochMilli()))
                .build();
    }

    private ForecastRequest future() {
        refuse(since != null, "--since requires --replay");
        refuse(
                losses.isEmpty() && joining.isEmpty() && settings.isEmpty(),
                "nothing to simulate: use --lose, --add or --set");
        ForecastRequest.Builder request = ForecastRequest.newBuilder();
        if (!settings.isEmpty()) {
            request.addSuppositions(Supposition.newBuilder()
                    .setSettings(SetSettingsRequest.newBuilder().addAllChanges(settings)));
        }
        losses.forEach(loss -> request.addAllSuppositions(loss.values()));
        return request.addAllSuppositions(joining).build();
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
    static final class Loss implements ITypeConverter<Losses> {
        @Override
        public Losses convert(String text) {
            String value = text.substring(text.indexOf('=') + 1);
            if (text.startsWith("broker=")) {
                return new Losses(NodeIds.parse(value).values().stream()
                        .map(id -> Supposition.newBuilder().setLostBroker(id).build())
                        .toList());
            }
            if (text.startsWith("rack=") && !value.isEmpty()) {
                return new Losses(
                        List.of(Supposition.newBuilder().setLostRack(value).build()));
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

    /** The value of one {@code --lose}. */
    record Losses(List<Supposition> values) {}
}
