package io.muster.cli.command.broker;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.ForecastPrinter;
import io.muster.cli.input.NodeIds;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.OutputFormat;
import io.muster.cli.output.Screen;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.Supposition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Parameters;

/** A change of one or more brokers, with one request for each. The reply has a line for each broker, and the last offset. */
abstract class BrokerChangeCommand extends ChangeCommand {
    @Parameters(
            paramLabel = "ID",
            arity = "1..*",
            description = "The brokers' node ids, separated by spaces or commas.")
    private List<NodeIds> ids = List.of();

    /** Sends the request for one broker. */
    abstract CompletionStage<ChangeReply> send(MusterAdmin admin, int id, ChangeOptions options);

    /** The change of one broker, if its dry run is a forecast. */
    Optional<Supposition> supposition(int id) {
        return Optional.empty();
    }

    private List<Integer> brokers() {
        return NodeIds.flatten(ids).stream().distinct().toList();
    }

    @Override
    protected final int run(MusterAdmin admin, Screen out) throws InterruptedException {
        ForecastRequest.Builder forecast = ForecastRequest.newBuilder();
        brokers().forEach(id -> supposition(id).ifPresent(forecast::addSuppositions));
        if (!change.isDryRun() || forecast.getSuppositionsCount() == 0) {
            return super.run(admin, out);
        }
        boolean asJson = options().output() == OutputFormat.json;
        ForecastPrinter.print(Answers.await(admin.forecast(forecast.build())), asJson, out);
        return ExitCodes.OK;
    }

    @Override
    protected final CompletionStage<ChangeReply> ask(MusterAdmin admin) {
        List<Integer> brokers = brokers();
        if (brokers.size() == 1) {
            return send(admin, brokers.get(0), change.toOptions());
        }
        // A dry run comes first, so that a mistyped id changes no broker.
        ChangeReply checked = sendAll(admin, brokers, true);
        return CompletableFuture.completedStage(change.isDryRun() ? checked : sendAll(admin, brokers, false));
    }

    private ChangeReply sendAll(MusterAdmin admin, List<Integer> brokers, boolean isDryRun) {
        List<String> lines = new ArrayList<>();
        long offset = -1;
        for (int id : brokers) {
            try {
                ChangeReply reply = Answers.await(send(admin, id, optionsFor(id, lines.isEmpty(), isDryRun)));
                lines.add(reply.getMessage());
                offset = Math.max(offset, reply.getOffset());
            } catch (MusterException e) {
                throw isDryRun ? e : stopped(e, brokers, lines.size());
            }
        }
        return ChangeReply.newBuilder()
                .setOffset(offset)
                .setMessage(String.join("\n", lines))
                .build();
    }

    /** Each request needs its own id, and only the first can find the log at the expected offset. */
    private ChangeOptions optionsFor(int id, boolean isFirst, boolean isDryRun) {
        ChangeOptions.Builder options = change.toOptions().toBuilder().setDryRun(isDryRun);
        if (!options.getRequestId().isEmpty()) {
            options.setRequestId(options.getRequestId() + "-" + id);
        }
        return (isFirst ? options : options.clearExpectedOffset()).build();
    }

    private static MusterException stopped(MusterException cause, List<Integer> brokers, int failed) {
        return new MusterException(
                cause.code(),
                "Stopped at broker " + brokers.get(failed) + " (done: " + brokers.subList(0, failed)
                        + ", not attempted: " + brokers.subList(failed + 1, brokers.size())
                        + "); retry that broker alone. " + cause.getMessage(),
                cause);
    }
}
