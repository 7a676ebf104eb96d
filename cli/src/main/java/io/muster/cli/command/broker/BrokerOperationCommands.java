package io.muster.cli.command.broker;

import io.muster.cli.command.ReadCommand;
import io.muster.cli.command.ReasonArgument;
import io.muster.cli.command.WaitOption;
import io.muster.cli.command.operation.StartOperationCommand;
import io.muster.cli.input.DurationConverter;
import io.muster.cli.input.NodeIds;
import io.muster.cli.output.ExitCodes;
import io.muster.client.MusterAdmin;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.FreeBrokerIdRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.Supposition;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code muster brokers} subcommands for planned changes, such as drain, maintenance and replace. */
final class BrokerOperationCommands {
    private BrokerOperationCommands() {}

    /** Cordons brokers, or removes their cordons. */
    abstract static class SetCordon extends BrokerChangeCommand {
        private final boolean cordoned;

        @Mixin
        private ReasonArgument reason = new ReasonArgument();

        SetCordon(boolean cordoned) {
            this.cordoned = cordoned;
        }

        private SetBrokerCordonRequest request(int id, ChangeOptions options) {
            return SetBrokerCordonRequest.newBuilder()
                    .setId(id)
                    .setCordoned(cordoned)
                    .setReason(reason.text())
                    .setOptions(options)
                    .build();
        }

        @Override
        Optional<Supposition> supposition(int id) {
            return Optional.of(Supposition.newBuilder()
                    .setCordon(request(id, change.toOptions()))
                    .build());
        }

        @Override
        CompletionStage<ChangeReply> send(MusterAdmin admin, int id, ChangeOptions options) {
            return admin.setBrokerCordon(request(id, options));
        }
    }

    @Command(name = "cordon", description = "Cordon brokers: they keep their partitions and are assigned no new ones.")
    static final class Cordon extends SetCordon {
        Cordon() {
            super(true);
        }
    }

    @Command(name = "uncordon", description = "Make cordoned or drained brokers eligible for partitions again.")
    static final class Uncordon extends SetCordon {
        Uncordon() {
            super(false);
        }
    }

    /** An operation on some brokers that gives their work to others. */
    abstract static class Leave extends StartOperationCommand {
        @Parameters(
                paramLabel = "ID",
                arity = "1..*",
                description = "The brokers' node ids, separated by spaces or commas.")
        private List<NodeIds> ids = List.of();

        @Option(
                names = "--as-far-as-possible",
                description = "Start even if the other brokers cannot take all partitions; the rest stay.")
        private boolean asFarAsPossible;

        abstract OperationKind kind();

        @Override
        protected StartOperationRequest.Builder request() {
            return StartOperationRequest.newBuilder()
                    .setKind(kind())
                    .addAllBrokers(NodeIds.flatten(ids))
                    .setAsFarAsPossible(asFarAsPossible);
        }
    }

    @Command(
            name = "drain",
            description =
                    "Move all partitions off brokers, a few at a time. The brokers stay in the cluster, cordoned.")
    static final class Drain extends Leave {
        @Option(names = "--leaders-only", description = "Move only the leaderships; replicas stay.")
        private boolean leadersOnly;

        @Override
        protected OperationKind kind() {
            return leadersOnly ? OperationKind.DRAIN_LEADERS : OperationKind.DRAIN;
        }
    }

    @Command(name = "decommission", description = "Drain brokers, then remove them from the cluster permanently.")
    static final class Decommission extends Leave {
        @Override
        protected OperationKind kind() {
            return OperationKind.DECOMMISSION;
        }
    }

    @Command(name = "remove", description = "Remove dead brokers permanently. Their replicas are replaced immediately.")
    static final class Remove extends Leave {
        @Option(
                names = "--accept-loss",
                description = "Accept data loss for durable partitions whose only copies are on these brokers.")
        private boolean acceptLoss;

        @Override
        protected OperationKind kind() {
            return OperationKind.REMOVE;
        }

        @Override
        protected StartOperationRequest.Builder request() {
            return super.request().setAcceptsLoss(acceptLoss);
        }
    }

    @Command(
            name = "replace-now",
            description = {
                "Reassign the replicas of dead brokers immediately, without waiting for replacement.delay.ms.",
                "The brokers stay in the cluster and are assigned partitions again when they return. Durable partitions "
                        + "whose only copies are on them are not moved."
            })
    static final class ReplaceNow extends Leave {
        @Override
        protected OperationKind kind() {
            return OperationKind.REPLACE_NOW;
        }
    }

    @Command(
            name = "replace",
            description = "Replace one broker with another, partition by partition. Nothing else moves.")
    static final class Replace extends StartOperationCommand {
        @Parameters(paramLabel = "OLD", description = "The broker to replace.")
        private int old;

        @Option(names = "--with", paramLabel = "ID", required = true, description = "The replacement broker.")
        private int with;

        @Option(
                names = "--may-join-later",
                description =
                        "The new broker need not have joined yet. When it does, it gets the work of the old one and nothing "
                                + "else.")
        private boolean mayJoinLater;

        @Override
        protected StartOperationRequest.Builder request() {
            return StartOperationRequest.newBuilder()
                    .setReplacementMayJoinLater(mayJoinLater)
                    .setKind(OperationKind.REPLACE)
                    .addBrokers(old)
                    .setReplacement(with);
        }
    }

    @Command(
            name = "maintenance",
            description =
                    "Move leaderships off brokers for a limited time. Their replicas stay, and are not replaced while the "
                            + "brokers are down.")
    static final class Maintenance extends StartOperationCommand {
        @Parameters(
                paramLabel = "ID",
                arity = "1..*",
                description = "The brokers' node ids, separated by spaces or commas.")
        private List<NodeIds> ids = List.of();

        @Option(
                names = "--for",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                required = true,
                description = "Duration, at most 30 days: 30m, 2h.")
        private Duration duration = Duration.ofHours(1);

        @Override
        protected StartOperationRequest.Builder request() {
            return StartOperationRequest.newBuilder()
                    .setKind(OperationKind.MAINTENANCE)
                    .addAllBrokers(NodeIds.flatten(ids))
                    .setDurationMs(duration.toMillis());
        }
    }

    @Command(
            name = "can-stop",
            description = "Check whether brokers can safely be stopped together now. Exit code 0 if so, else 4.")
    static final class CanStop extends ReadCommand<CanStopReply> {
        @Parameters(
                paramLabel = "ID",
                arity = "1..*",
                description = "The brokers' node ids, separated by spaces or commas.")
        private List<NodeIds> ids = List.of();

        @Mixin
        private WaitOption wait = new WaitOption();

        @Override
        protected CanStopReply answer(MusterAdmin admin) throws InterruptedException {
            return wait.until(() -> ask(admin), CanStopReply::getCanStop);
        }

        @Override
        protected CompletionStage<CanStopReply> ask(MusterAdmin admin) {
            return admin.canStop(CanStopRequest.newBuilder()
                    .addAllBrokers(NodeIds.flatten(ids))
                    .setStrict(true)
                    .build());
        }

        @Override
        protected void print(CanStopReply reply, PrintWriter out) {
            out.println(reply.getCanStop() ? "yes" : "no");
            reply.getReasonsList().forEach(out::println);
            int more = reply.getReasonCount() - reply.getReasonsCount();
            if (more > 0) {
                out.println("and " + more + " more");
            }
        }

        @Override
        protected int exitCode(CanStopReply reply) {
            return reply.getCanStop() ? ExitCodes.OK : ExitCodes.UNHEALTHY;
        }
    }

    @Command(
            name = "free-id",
            description = "Allow a new broker to use the node id of a removed one. The old log.dir is still rejected.")
    static final class FreeId extends BrokerChangeCommand {
        @Override
        CompletionStage<ChangeReply> send(MusterAdmin admin, int id, ChangeOptions options) {
            return admin.freeBrokerId(FreeBrokerIdRequest.newBuilder()
                    .setId(id)
                    .setOptions(options)
                    .build());
        }
    }
}
