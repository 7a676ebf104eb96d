package io.muster.client.status;

import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.PartitionTrouble;
import io.muster.rpc.v1.ServiceCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What the counts of a status show although it has not lasted long enough for a finding. Most of it ends by itself. Pure. */
final class PendingProblems {
    private PendingProblems() {}

    /** Empty if there is nothing. */
    static String of(ClusterStatus cluster) {
        ServiceCounts counts = cluster.getObserved();
        List<String> sentences = new ArrayList<>();
        int unserved = counts.getUnserved() - counts.getWaiting(); // a wait for a running owner is no fault
        if (unserved > 0
                && !isReported(
                        cluster,
                        PartitionTrouble.Kind.NOT_SERVING,
                        PartitionTrouble.Kind.LEADERLESS,
                        PartitionTrouble.Kind.PARKED)) {
            sentences.add(Findings.partitionsHave(unserved) + "no serving owner right now.");
        }
        if (counts.getUnknown() > 0 && !isReported(cluster, PartitionTrouble.Kind.NOT_REPORTED)) {
            sentences.add(Findings.partitionsHave(counts.getUnknown()) + "not been reported as served yet.");
        }
        List<Integer> unheard = cluster.getBrokersList().stream()
                .filter(broker -> broker.getState() == BrokerState.UNFENCED)
                .filter(broker ->
                        !BrokerHealth.isUp(broker) && !broker.getObserved().getSilent())
                .map(BrokerInfo::getId)
                .toList();
        if (!unheard.isEmpty()) {
            sentences.add("The controller has not heard from " + Findings.named("broker", unheard) + " yet.");
        }
        return String.join(" ", sentences);
    }

    private static boolean isReported(ClusterStatus cluster, PartitionTrouble.Kind... kinds) {
        return Stream.concat(cluster.getTroublesList().stream(), cluster.getObservedTroublesList().stream())
                .anyMatch(trouble -> trouble.getCount() > 0 && List.of(kinds).contains(trouble.getKind()));
    }
}
