package io.muster.cli.command.operation;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.command.ReasonArgument;
import io.muster.cli.input.DurationConverter;
import io.muster.cli.output.Facts;
import io.muster.cli.output.Times;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.DescribeBalanceReply;
import io.muster.rpc.v1.DescribeBalanceRequest;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.text.OneLine;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code muster balance}. */
@Command(
        description = "Show, pause or resume automatic balancing.",
        subcommands = {BalanceCommand.Status.class, BalanceCommand.Pause.class, BalanceCommand.Resume.class})
public final class BalanceCommand extends GroupCommand {
    @Command(name = "status", description = "Show the moves in progress and the remaining imbalance.")
    static final class Status extends ReadCommand<DescribeBalanceReply> {
        @Override
        protected CompletionStage<DescribeBalanceReply> ask(MusterAdmin admin) {
            return admin.describeBalance(DescribeBalanceRequest.getDefaultInstance());
        }

        @Override
        protected void print(DescribeBalanceReply reply, PrintWriter out) {
            String idle = reply.getWaitingCount() == 0 ? "nothing to do" : "no move is possible now";
            new Facts()
                    .add("Paused", reply.getPausedMs() == 0 ? "no" : "for another " + Times.age(0, reply.getPausedMs()))
                    .add("Moving", reply.getMoving() + " partitions, at most " + reply.getMovesAtOnce())
                    .add("NotReady", reply.getNotReady() + " partitions")
                    .add("NotPreferred", reply.getNotPreferred() + " partitions are not led by their preferred broker")
                    .add("Next", reply.getNextChanges() == 0 ? idle : reply.getNextChanges() + " partitions")
                    .print(out);
            reply.getWaitingList().forEach(sentence -> out.println("Waiting: " + OneLine.of(sentence)));
        }
    }

    /** Switches it off or on. */
    abstract static class Change extends ChangeCommand {
        @Mixin
        private ReasonArgument reason = new ReasonArgument();

        abstract Duration duration();

        @Override
        protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            return admin.pauseBalance(PauseBalanceRequest.newBuilder()
                    .setDurationMs(duration().toMillis())
                    .setReason(reason.text())
                    .setOptions(change.toOptions())
                    .build());
        }
    }

    @Command(
            name = "pause",
            description =
                    "Pause load balancing and moves to preferred brokers. Lost replicas are still replaced, and operations "
                            + "continue.")
    static final class Pause extends Change {
        @Option(
                names = "--for",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                defaultValue = "1h",
                description = "Duration, at most 30 days. Default: ${DEFAULT-VALUE}.")
        private Duration duration = Duration.ofHours(1);

        @Override
        protected Duration duration() {
            return duration;
        }
    }

    @Command(name = "resume", description = "Resume automatic balancing.")
    static final class Resume extends Change {
        @Override
        protected Duration duration() {
            return Duration.ZERO;
        }
    }
}
