package io.muster.cli.command.testing;

import com.google.gson.JsonObject;
import io.muster.cli.cluster.Addresses;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Signals;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.testkit.witness.WitnessSink;
import io.muster.testkit.witness.WitnessTotals;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code muster witness}: lets you check ownership in a cluster that you run by hand, as the demo does. */
@Command(
        hidden = true,
        description = "Check from the outside that no partition has two owners.",
        subcommands = WitnessCommand.Sink.class)
public final class WitnessCommand extends GroupCommand {
    @Command(
            name = "sink",
            description = "Receive the messages of nodes that run with --workload witness --witness-sink HOST:PORT. "
                    + "On SIGTERM or Ctrl-C, print the totals as JSON and exit.")
    static final class Sink implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Option(
                names = "--listen",
                paramLabel = "HOST:PORT",
                required = true,
                converter = Addresses.OneConverter.class,
                description = "The address to listen on.")
        private HostPort listen = new HostPort("127.0.0.1", 1);

        @Override
        public Integer call() throws InterruptedException {
            try (WitnessSink sink = WitnessSink.start(new InetSocketAddress(listen.host(), listen.port()))) {
                CountDownLatch told = new CountDownLatch(1);
                Signals.on("TERM", told::countDown);
                Signals.on("INT", told::countDown);
                told.await();
                WitnessTotals totals = sink.totals();
                JsonObject answer = new JsonObject();
                answer.addProperty("partitions", totals.partitions());
                answer.addProperty("accepted", totals.accepted());
                answer.addProperty("refused", totals.refused());
                answer.addProperty("guardRefusals", totals.guardRefusals());
                answer.addProperty("overlaps", totals.overlaps());
                PrintWriter out = spec.commandLine().getOut();
                out.println(Json.of(answer));
                out.flush();
                return ExitCodes.OK;
            } catch (IOException e) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "Cannot listen on " + listen + " (" + e.getMessage() + "): choose another address.",
                        e);
            }
        }
    }
}
