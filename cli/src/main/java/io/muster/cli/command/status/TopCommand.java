package io.muster.cli.command.status;

import io.muster.cli.command.Labels;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.command.broker.BrokerReports;
import io.muster.cli.command.broker.BrokersCommand;
import io.muster.cli.command.operation.OperationTable;
import io.muster.cli.output.Screen;
import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.client.MusterAdmin;
import io.muster.client.status.BrokerHealth;
import io.muster.client.status.StatusWatch;
import io.muster.controller.decide.Causes;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.HistoryChange;
import io.muster.rpc.v1.PartitionTrouble;
import io.muster.rpc.v1.ServiceCounts;
import io.muster.rpc.v1.StatusReport;
import io.muster.text.OneLine;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code muster top}. */
@Command(description = "Show problems, operations, recent changes and brokers live. Press q or Ctrl-C to quit.")
public final class TopCommand extends ReadCommand<StatusReport> {
    private static final int CHANGES_SHOWN = 5;

    private @Nullable StatusWatch status;

    @Override
    protected int run(MusterAdmin admin, Screen out) throws InterruptedException {
        if (out.keyboard().isPresent()) {
            QuitKey.install(out);
        }
        return watch(admin, out);
    }

    @Override
    protected CompletionStage<StatusReport> ask(MusterAdmin admin) {
        if (status == null) {
            status = new StatusWatch(admin);
            return CompletableFuture.completedStage(status.whole()); // fails if the address is wrong
        }
        return CompletableFuture.completedStage(status.next());
    }

    private static void printPartitions(ClusterStatus cluster, PrintWriter out) {
        ServiceCounts counts = cluster.getObserved();
        out.println("Service: " + counts.getServed() + " served, " + counts.getUnserved() + " unserved, "
                + counts.getUnknown() + " unknown; " + counts.getFailing() + " failing, " + counts.getStuck()
                + " stuck, " + counts.getUnderReplicated() + " under-replicated");
        out.println("Partitions: "
                + cluster.getTroublesList().stream()
                        .filter(trouble -> trouble.getKind() != PartitionTrouble.Kind.UNDER_REPLICATED)
                        .map(trouble -> trouble.getCount() + " " + Labels.words(trouble.getKind()))
                        .collect(Collectors.joining(", ")));
    }

    @Override
    protected void print(StatusReport report, PrintWriter out) {
        HealthCommand.printSummary(report, out);
        report.getFindingsList().forEach(finding -> out.println("  " + OneLine.of(finding.getSentence())));
        if (!report.getPending().isEmpty()) {
            out.println("  " + report.getPending());
        }
        out.println();
        if (report.getStale()) {
            NodesCommand.table().print(out, report.getNodesList());
            return;
        }
        ClusterStatus cluster = report.getCluster();
        printPartitions(cluster, out);
        if (cluster.getOperationsCount() > 0) {
            out.println();
            OperationTable.print(cluster.getOperationsList(), out);
        }
        out.println();
        List<HistoryChange> changes = cluster.getChangesList().stream()
                .filter(change -> !Causes.isRoutine(change.getCause()))
                .toList();
        new Table<HistoryChange>()
                .number("AGO", change -> Times.age(change.getTimestampMs(), cluster.getNowMs()))
                .text("CHANGE", change -> change.getCause().getSentence())
                .print(out, changes.subList(Math.max(0, changes.size() - CHANGES_SHOWN), changes.size()));
        out.println();
        // Those that are not up come first: the terminal may have no room for all.
        new Table<BrokerInfo>()
                .number("BROKER", BrokerInfo::getId)
                .text("STATE", broker -> BrokersCommand.state(broker, cluster.getOperationsList()))
                .number("FOR", broker -> Times.age(broker.getStateSinceMs(), cluster.getNowMs()))
                .number("LEADS", BrokerInfo::getLeaders)
                .number("HOLDS", BrokerInfo::getReplicas)
                .text("RACK", BrokerInfo::getRack)
                .text("VERSION", BrokerInfo::getVersion)
                .text("PROBLEMS", BrokerReports::problems)
                .print(
                        out,
                        cluster.getBrokersList().stream()
                                .sorted(Comparator.comparing(BrokerHealth::isUp))
                                .toList());
    }
}
