package io.muster.cli.command.broker;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Labels;
import io.muster.cli.command.Listing;
import io.muster.cli.command.PartitionPrinter;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.command.ReasonArgument;
import io.muster.cli.input.DurationConverter;
import io.muster.cli.output.Facts;
import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.locate.Reachability;
import io.muster.client.status.BrokerHealth;
import io.muster.log.v1.OperationState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.DescribeBrokerReply;
import io.muster.rpc.v1.DescribeBrokerRequest;
import io.muster.rpc.v1.ExplainBrokerReply;
import io.muster.rpc.v1.ExplainBrokerRequest;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.RefusedBroker;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.text.OneLine;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster brokers}. */
@Command(
        description = "List, inspect, drain, replace, remove and fence brokers.",
        subcommands = {
            BrokersCommand.ListAll.class,
            BrokersCommand.Describe.class,
            BrokersCommand.Explain.class,
            BrokersCommand.Fence.class,
            BrokersCommand.Unfence.class,
            BrokersCommand.LiftHold.class,
            BrokerOperationCommands.Cordon.class,
            BrokerOperationCommands.Uncordon.class,
            BrokerOperationCommands.Drain.class,
            BrokerOperationCommands.Maintenance.class,
            BrokerOperationCommands.Decommission.class,
            BrokerOperationCommands.Remove.class,
            BrokerOperationCommands.Replace.class,
            BrokerOperationCommands.ReplaceNow.class,
            BrokerOperationCommands.CanStop.class,
            BrokerOperationCommands.FreeId.class,
            SetTraitsCommand.class
        })
public final class BrokersCommand extends GroupCommand {
    /** For example "UNFENCED", "draining (operation 59)" or "FENCED, cordoned". */
    public static String state(BrokerInfo broker, List<OperationInfo> operations) {
        String prefix = BrokerHealth.isUp(broker) ? "" : BrokerHealth.state(broker) + ", ";
        if (!broker.hasOperation()) {
            return broker.getCordoned() ? prefix + "cordoned" : BrokerHealth.state(broker);
        }
        return operations.stream()
                        .filter(operation -> operation.getId() == broker.getOperation())
                        .findFirst()
                        .map(operation -> prefix
                                + activity(broker, operation)
                                + (operation.getState() == OperationState.PAUSED ? ", paused" : ""))
                        .orElse(BrokerHealth.state(broker))
                + " (operation " + broker.getOperation() + ")";
    }

    private static String activity(BrokerInfo broker, OperationInfo operation) {
        return switch (operation.getKind()) {
            case DRAIN -> "draining";
            case DRAIN_LEADERS -> "draining leaders";
            case DECOMMISSION -> "decommissioning";
            case REMOVE -> "being removed";
            case REPLACE -> operation.getBrokersList().contains(broker.getId()) ? "being replaced" : "taking over";
            case MAINTENANCE -> "in maintenance";
            default -> "busy";
        };
    }

    /** Fetches the operations only if one of {@code brokers} takes part in one or may have been drained. */
    private static List<OperationInfo> operationsOf(List<BrokerInfo> brokers, MusterAdmin admin) {
        return brokers.stream().anyMatch(broker -> broker.hasOperation() || broker.getCordoned())
                ? Answers.await(admin.listOperations(ListOperationsRequest.getDefaultInstance()))
                        .getOperationsList()
                : List.of();
    }

    private static String ordered(boolean isOrdered) {
        return isOrdered ? " (set by 'muster brokers set', overriding the config)" : "";
    }

    private static String since(BrokerInfo broker) {
        return Times.toTheSecond(broker.getStateSinceMs());
    }

    private static String age(BrokerInfo broker) {
        return Times.age(broker.getStateSinceMs(), System.currentTimeMillis());
    }

    private static String addressProblem(BrokerInfo broker) {
        return Reachability.problem(
                broker.getId(), broker.getEndpoint(), broker.getAddress(), broker.getAddressWasVerified());
    }

    private static String lease(BrokerInfo broker) {
        return broker.getLeaseLeftMs() == 0 ? "none" : Times.seconds(broker.getLeaseLeftMs());
    }

    private static String heard(BrokerInfo broker) {
        return broker.getLastContactMs() < 0 ? "never" : Times.seconds(broker.getLastContactMs()) + " ago";
    }

    @Command(
            name = "list",
            description = {
                "List all brokers with their state, how long they have been in it, and why. Fenced brokers are "
                        + "included.",
                "LEASE is the controller's estimate of the time left on the lease. HEARD is the time since "
                        + "its last heartbeat from the broker. It is reset when another controller takes over.",
                "PROBLEMS counts failing and stuck replicas, lease lapses in the last 5 minutes, and ownership overlaps in the last 24 hours."
            })
    static final class ListAll extends ReadCommand<ListBrokersReply> implements Listing {
        private List<OperationInfo> operations = List.of();

        @Override
        protected CompletionStage<ListBrokersReply> ask(MusterAdmin admin) {
            ListBrokersReply reply = Answers.await(admin.listBrokers(ListBrokersRequest.getDefaultInstance()));
            operations = operationsOf(reply.getBrokersList(), admin);
            return CompletableFuture.completedStage(reply);
        }

        @Override
        protected void print(ListBrokersReply reply, PrintWriter out) {
            Table<BrokerInfo> table = new Table<BrokerInfo>()
                    .number("ID", BrokerInfo::getId)
                    .text("STATE", broker -> state(broker, operations))
                    .text("SINCE", BrokersCommand::since)
                    .number("AGE", BrokersCommand::age)
                    .number("LEADS", BrokerInfo::getLeaders)
                    .number("HOLDS", BrokerInfo::getReplicas)
                    .number("LEASE", BrokersCommand::lease)
                    .number("HEARD", BrokersCommand::heard);
            if (reply.getBrokersList().stream()
                    .anyMatch(broker -> !broker.getApplicationVersion().isEmpty())) {
                table.text("APP-VERSION", BrokerInfo::getApplicationVersion);
            }
            table.wide("VERSION", BrokerInfo::getVersion)
                    .wide("RACK", BrokerInfo::getRack)
                    .wide("LISTENER", BrokerInfo::getEndpoint)
                    .wide("APPLICATION", broker -> Labels.show(new TreeMap<>(broker.getEndpointsMap())))
                    .wide("DATA-FREE", BrokerReports::dataFree)
                    .text("PROBLEMS", BrokerReports::problems)
                    .text("REASON", broker -> BrokerReason.of(broker, operations))
                    .print(out, reply.getBrokersList());
            reply.getBrokersList().stream()
                    .map(BrokersCommand::addressProblem)
                    .filter(problem -> !problem.isEmpty())
                    .forEach(problem -> {
                        out.println();
                        out.println(problem);
                    });
            for (RefusedBroker refused : reply.getRefusedBrokersList()) {
                out.println();
                out.println("Broker " + refused.getId() + " could not register: " + OneLine.of(refused.getReason()));
            }
            if (!reply.getFencingHold().isEmpty()) {
                out.println();
                out.println(reply.getFencingHold());
            }
        }
    }

    @Command(name = "explain", description = "Explain a broker's current and pending assignments.")
    static final class Explain extends ReadCommand<ExplainBrokerReply> {
        @Parameters(paramLabel = "ID", description = "The broker's node id.")
        private int id;

        private List<OperationInfo> operations = List.of();

        @Override
        protected CompletionStage<ExplainBrokerReply> ask(MusterAdmin admin) {
            ExplainBrokerReply reply = Answers.await(admin.explainBroker(
                    ExplainBrokerRequest.newBuilder().setId(id).build()));
            operations = operationsOf(List.of(reply.getBroker()), admin);
            return CompletableFuture.completedStage(reply);
        }

        @Override
        protected void print(ExplainBrokerReply reply, PrintWriter out) {
            BrokerInfo broker = reply.getBroker();
            out.println("Broker " + broker.getId() + " is " + state(broker, operations) + ", leads "
                    + broker.getLeaders() + " partitions and holds " + broker.getReplicas() + " replicas.");
            String problems = BrokerReports.problems(broker);
            if (!problems.isEmpty()) {
                out.println("It reports " + problems + "; see 'muster brokers describe " + id + "'.");
            }
            reply.getReasonsList().forEach(out::println);
        }
    }

    @Command(name = "describe", description = "Show one broker and its partitions.")
    static final class Describe extends ReadCommand<DescribeBrokerReply> {
        @Parameters(paramLabel = "ID", description = "The broker's node id.")
        private int id;

        private List<OperationInfo> operations = List.of();

        @Override
        protected CompletionStage<DescribeBrokerReply> ask(MusterAdmin admin) {
            DescribeBrokerReply reply = Answers.await(admin.describeBroker(
                    DescribeBrokerRequest.newBuilder().setId(id).build()));
            operations = operationsOf(List.of(reply.getBroker()), admin);
            return CompletableFuture.completedStage(reply);
        }

        @Override
        protected void print(DescribeBrokerReply reply, PrintWriter out) {
            BrokerInfo b = reply.getBroker();
            Facts facts = new Facts()
                    .add("Id", b.getId())
                    .add("State", BrokerHealth.state(b))
                    .add("Duty", b.getDuty())
                    .add("Cordoned", b.getCordoned() ? "yes" : "no")
                    .add("Operation", b.hasOperation() ? b.getOperation() : "")
                    .add("Reason", BrokerReason.of(b, operations))
                    .add("Since", since(b) + " (" + age(b) + ")")
                    .add("Leaders", b.getLeaders())
                    .add("Replicas", b.getReplicas())
                    .add("BrokerEpoch", b.getBrokerEpoch())
                    .add("Incarnation", b.getIncarnation())
                    .add("DirectoryId", b.getDirectoryId())
                    .add("Endpoint", b.getEndpoint())
                    .add("Application", Labels.show(new TreeMap<>(b.getEndpointsMap())))
                    .add("Rack", b.getRack() + ordered(b.getOrderedTraits().hasRack()))
                    .add(
                            "Tags",
                            Labels.show(new TreeMap<>(b.getTagsMap()))
                                    + ordered(b.getOrderedTraits().hasTags()))
                    .add(
                            "Capacity",
                            b.getCapacity() + ordered(b.getOrderedTraits().hasCapacity()))
                    .add("LastContact", heard(b))
                    .add("LeaseLeft", lease(b))
                    .add("Voter", b.getVoter())
                    .add("Version", b.getVersion())
                    .add("AppVersion", b.getApplicationVersion())
                    .add(
                            "Handles",
                            b.getWorkload().getNone()
                                    ? (reply.getElectionsCount() == 0 ? "no application" : "only elections")
                                    : String.join(", ", b.getWorkload().getResourcesList()))
                    .add("Elections", String.join(", ", reply.getElectionsList()))
                    .add("Address", addressProblem(b));
            BrokerReports.addTo(facts, b);
            facts.print(out);
            if (reply.getPartitionsCount() > 0) {
                out.println();
                PartitionPrinter.print(reply.getPartitionsList(), out);
            }
        }
    }

    /** Fences brokers, or removes their fences. */
    abstract static class SetFence extends BrokerChangeCommand {
        private final boolean fenced;

        @Mixin
        private ReasonArgument reason = new ReasonArgument();

        SetFence(boolean fenced) {
            this.fenced = fenced;
        }

        @Override
        CompletionStage<ChangeReply> send(MusterAdmin admin, int id, ChangeOptions options) {
            SetBrokerFenceRequest.Builder request = SetBrokerFenceRequest.newBuilder()
                    .setId(id)
                    .setFenced(fenced)
                    .setReason(reason.text());
            return admin.setBrokerFence(request.setOptions(options).build());
        }
    }

    @Command(
            name = "fence",
            description = "Fence brokers: move all their work to others and give them none until 'unfence'.")
    static final class Fence extends SetFence {
        Fence() {
            super(true);
        }
    }

    @Command(
            name = "unfence",
            description =
                    "Remove an operator's fence, or end a flapping broker's back-off; the broker rejoins when it is "
                            + "ready.")
    static final class Unfence extends SetFence {
        Unfence() {
            super(false);
        }
    }

    @Command(
            name = "lift-hold",
            description =
                    "End the fencing hold early, and prevent another for a limited time. After too many brokers have "
                            + "failed at once, the hold limits the rate of failover, and delays new copies and automatic "
                            + "unclean elections. It ends by itself when the other brokers are stable.")
    static final class LiftHold extends ChangeCommand {
        @Option(
                names = "--for",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                defaultValue = "10m",
                description = "How long the hold stays lifted, at most one day. Default: ${DEFAULT-VALUE}.")
        private Duration duration = Duration.ofMinutes(10);

        @Option(names = "--end", description = "End an earlier 'lift-hold' now.")
        private boolean end;

        @Mixin
        private ReasonArgument reason = new ReasonArgument();

        @Override
        protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            LiftFencingHoldRequest.Builder request = LiftFencingHoldRequest.newBuilder()
                    .setDurationMs(end ? 0 : duration.toMillis())
                    .setReason(reason.text());
            return admin.liftFencingHold(request.setOptions(change.toOptions()).build());
        }
    }
}
