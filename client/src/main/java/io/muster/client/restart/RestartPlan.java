package io.muster.client.restart;

import io.muster.client.status.BrokerHealth;
import io.muster.client.status.RolloutGates;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.text.OneLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The order in which brokers are restarted, in batches of brokers that are stopped together.
 *
 * <p>A batch never spans two racks, because replicas are spread over racks; a broker without a rack gets its own batch. A batch has at most one
 * voter, so that the quorum loses only one. The broker that leads the quorum comes last, so that the controller changes only once. Brokers
 * that run a broken version come first, because no other may stop before them. Immutable.
 *
 * @param batches the brokers as they were when the plan was made, never an empty batch; empty if there is nothing to restart
 * @param problems why the restart cannot start, one sentence each; empty if it can
 * @param controller node id of the quorum's leader; -1 for none
 */
public record RestartPlan(List<List<BrokerInfo>> batches, List<String> problems, int controller) {
    /** With fewer voters, the quorum stands still while one of them restarts. */
    private static final int VOTERS_MIN = 3;

    public RestartPlan {
        batches = batches.stream().map(List::copyOf).toList();
        problems = List.copyOf(problems);
    }

    /**
     * Plans a restart.
     *
     * @throws MusterException NOT_FOUND if {@code scope} names a broker that the cluster does not know
     */
    public static RestartPlan of(ListBrokersReply cluster, DescribeQuorumReply quorum, RestartScope scope) {
        checkKnown(cluster, scope);
        int controller = quorum.getLeaderId();
        Map<Boolean, List<BrokerInfo>> byFailure = cluster.getBrokersList().stream()
                .filter(broker -> scope.includes(broker.getId()))
                .collect(Collectors.partitioningBy(RestartPlan::isBroken));
        Map<String, List<BrokerInfo>> racks = byFailure.getOrDefault(false, List.of()).stream()
                .collect(Collectors.groupingBy(BrokerInfo::getRack, TreeMap::new, Collectors.toList()));
        List<List<BrokerInfo>> batches = new ArrayList<>();
        byFailure.getOrDefault(true, List.of()).forEach(broker -> batches.add(List.of(broker)));
        List<List<BrokerInfo>> last = new ArrayList<>();
        racks.forEach((name, rack) -> {
            int atOnce = name.isEmpty() ? 1 : scope.atOnce();
            boolean hasController = rack.stream().anyMatch(broker -> broker.getId() == controller);
            (hasController ? last : batches).addAll(batchesOf(rack, controller, atOnce));
        });
        batches.addAll(last);
        return new RestartPlan(batches, problems(batches, cluster, quorum), controller);
    }

    private static boolean isBroken(BrokerInfo broker) {
        return BrokerHealth.servedOnlyElsewhere(broker).isPresent()
                || RolloutGates.of(broker).filter(RolloutGates::hasFailed).isPresent();
    }

    /** As few batches as possible. Each voter opens one, the controller the last one, and the others fill them. */
    private static List<List<BrokerInfo>> batchesOf(List<BrokerInfo> rack, int controller, int atOnce) {
        int voters = (int) rack.stream().filter(BrokerInfo::getVoter).count();
        int count = Math.max(voters, (rack.size() - 1) / atOnce + 1);
        List<List<BrokerInfo>> batches = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            batches.add(new ArrayList<>());
        }
        int next = 0;
        for (BrokerInfo broker : rack) {
            if (broker.getId() == controller) {
                batches.get(count - 1).add(broker);
            } else if (broker.getVoter()) {
                batches.get(next++).add(broker);
            }
        }
        for (BrokerInfo broker : rack) {
            if (!broker.getVoter() && broker.getId() != controller) {
                batches.stream()
                        .filter(batch -> batch.size() < atOnce)
                        .findFirst()
                        .orElseThrow()
                        .add(broker);
            }
        }
        batches.forEach(batch -> batch.sort(Comparator.comparing((BrokerInfo broker) -> broker.getId() == controller)
                .thenComparing(BrokerInfo::getId)));
        return batches;
    }

    private static void checkKnown(ListBrokersReply cluster, RestartScope scope) {
        TreeSet<Integer> unknown = new TreeSet<>(scope.only());
        unknown.addAll(scope.skipped());
        cluster.getBrokersList().forEach(broker -> unknown.remove(broker.getId()));
        if (!unknown.isEmpty()) {
            throw new MusterException(
                    ErrorCode.NOT_FOUND,
                    "There is no broker " + unknown.first() + "; 'muster brokers list' shows the known brokers.");
        }
    }

    private static List<String> problems(
            List<List<BrokerInfo>> batches, ListBrokersReply cluster, DescribeQuorumReply quorum) {
        List<BrokerInfo> planned = batches.stream().flatMap(List::stream).toList();
        if (planned.size() == 1 && cluster.getBrokersCount() == 1) {
            return List.of(
                    "Broker " + planned.get(0).getId()
                            + " is the only broker, so its partitions cannot move while it restarts: stop and start it manually.");
        }
        List<String> problems = new ArrayList<>();
        int voters = quorum.getCurrentVotersCount();
        if (voters < VOTERS_MIN && planned.stream().anyMatch(BrokerInfo::getVoter)) {
            problems.add("The quorum has " + (voters == 1 ? "1 voter" : voters + " voters")
                    + ", so it is unavailable while a voter restarts: stop and start the voters manually.");
        }
        planned.stream()
                .filter(broker -> !BrokerHealth.isUp(broker))
                .map(broker -> "Broker " + broker.getId() + " is " + stateOf(broker)
                        + ": start it or wait for it first, or exclude it with --skip " + broker.getId() + ".")
                .forEach(problems::add);
        planned.stream()
                .filter(BrokerInfo::hasOperation)
                .map(broker -> "Broker " + broker.getId() + " is part of operation " + broker.getOperation()
                        + ": wait for the operation to finish, or exclude the broker with --skip " + broker.getId()
                        + ".")
                .forEach(problems::add);
        return problems;
    }

    /** The broker's state for display, with the reason in parentheses unless it is unfenced. */
    static String stateOf(BrokerInfo broker) {
        String reason = OneLine.of(broker.getReason()).replaceFirst("\\.$", "");
        return BrokerHealth.state(broker)
                + (reason.isEmpty() || broker.getState() == BrokerState.UNFENCED ? "" : " (" + reason + ")");
    }

    /** Leaderships that leave their broker before it restarts, and return to it afterwards unless they are elections. */
    public int leaderships() {
        return batches.stream()
                .flatMap(List::stream)
                .mapToInt(BrokerInfo::getLeaders)
                .sum();
    }
}
