package io.muster.cli.command.broker;

import io.muster.cli.output.Facts;
import io.muster.client.status.RolloutGates;
import io.muster.controller.decide.Sentences;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.RolloutStatus;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats what a broker reports about itself. A value that it has not reported is empty, not 0. Stateless. */
public final class BrokerReports {
    private BrokerReports() {}

    /** For example "3 failing replicas, 8 lapses"; empty if it reports none. */
    public static String problems(BrokerInfo broker) {
        BrokerStatus status = broker.getObserved();
        return Stream.of(
                        count(status.getFailingReplicas(), "failing replica"),
                        count(status.getStuckReplicas(), "stuck replica"),
                        count(status.getVitals().getRecentLapses(), "lapse"),
                        count(status.getVitals().getRecentOverlaps(), "overlap"))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(", "));
    }

    private static String count(int n, String noun) {
        return n == 0 ? "" : Sentences.count(n, noun);
    }

    private static String neverServed(BrokerStatus status) {
        return status.getVitals().getNeverServedList().stream()
                .map(resource -> resource.getResource() + " (" + resource.getReason() + ")")
                .collect(Collectors.joining(", "));
    }

    private static String gate(RolloutStatus gate) {
        return gate.getState() + (gate.getProblem().isEmpty() ? "" : ": " + gate.getProblem());
    }

    static String dataFree(BrokerInfo broker) {
        BrokerVitals vitals = broker.getObserved().getVitals();
        return vitals.getDataTotalBytes() == 0
                ? ""
                : String.format(
                        Locale.ROOT,
                        "%.1f of %.1f GB",
                        vitals.getDataFreeBytes() / 1e9,
                        vitals.getDataTotalBytes() / 1e9);
    }

    static void addTo(Facts facts, BrokerInfo broker) {
        BrokerStatus status = broker.getObserved();
        boolean isCurrent = status.hasVitals() && status.getUp();
        facts.add("Failing", isCurrent || status.getFailingReplicas() > 0 ? status.getFailingReplicas() : "")
                .add("Stuck", isCurrent || status.getStuckReplicas() > 0 ? status.getStuckReplicas() : "")
                .add("NeverServed", isCurrent ? neverServed(status) : "")
                .add(
                        "RolloutGate",
                        RolloutGates.of(broker).map(BrokerReports::gate).orElse(""))
                .add("FailingJob", isCurrent ? status.getVitals().getJobFailure() : "")
                .add("Lapses", status.hasVitals() ? status.getVitals().getRecentLapses() + " in 5 minutes" : "")
                .add("Overlaps", status.hasVitals() ? status.getVitals().getRecentOverlaps() + " in 24 hours" : "")
                .add("DataFree", dataFree(broker));
    }
}
