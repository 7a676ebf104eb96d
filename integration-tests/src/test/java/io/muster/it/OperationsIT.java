package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionPhase;
import io.muster.testkit.witness.ServiceGap;
import io.muster.testkit.witness.WitnessSink;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What an operator does with the brokers of a cluster in its life, typed as they would, on real processes. Every owner sends messages
 * to a witness all the time, so a partition that has two owners, or none for long, is seen.
 */
@Tag("commands")
class OperationsIT {
    /** Each a multiple of 3 and of 4, so with so many brokers all have the same share and nothing moves for evenness. */
    private static final int ORDERS = 24;

    private static final int JOBS = 12;

    /** So short that a broker which is stopped and started stays away for longer. */
    private static final long REPLACEMENT_DELAY_MS = 1000;

    /** So long that no broker of a busy machine is taken for dead. */
    private static final long SESSION_TIMEOUT_MS = 10_000;

    /** A planned hand-over takes milliseconds, on a very busy machine a hundred. One that waited for the end of a lease takes seconds. */
    private static final double GAP_MEDIAN_MS = 1000;

    private static final Map<String, String> SETTINGS = Map.of(
            "broker.session.timeout.ms", "" + SESSION_TIMEOUT_MS,
            "replacement.delay.ms", "" + REPLACEMENT_DELAY_MS,
            "moves.in.flight.max", "4");

    @TempDir
    Path dir;

    private ProcessCluster cluster;
    private WitnessSink sink;

    @BeforeEach
    void prepare() throws IOException {
        sink = WitnessSink.start();
        List<String> witness =
                List.of("--workload", "witness", "--witness-sink", sink.address(), "--witness-interval", "10ms");
        cluster = ProcessCluster.prepare(dir, 3, 2, witness, SETTINGS);
    }

    @AfterEach
    void close() {
        cluster.close();
        sink.close();
    }

    @Test
    void brokersComeGoAndAreReplacedWhileTheirWorkGoesOn() {
        start(1, 2, 3);
        cluster.create("orders", ORDERS, 2);
        cluster.create("jobs", JOBS, 1);
        awaitEven(1, 2, 3);
        long plannedFromNs = System.nanoTime();
        start(4, 5);
        awaitAllHaveWork(1, 2, 3, 4, 5);

        aDrainedBrokerHoldsNothingAndMayStop();
        aReplacementTakesThePlaceAndNothingElseMoves();
        aDecommissionedBrokerIsGoneForGood();
        maintenanceKeepsTheReplicasOfABrokerThatRestarts();
        whatMakesNoSenseIsRefusedAndChangesNothing();
        checkGaps(sink.gapsSince(plannedFromNs));

        aDeadBrokerIsRemoved();
        aDrainOutlivesItsController();
        assertThat(sink.overlaps()).isEmpty();
    }

    private void aDrainedBrokerHoldsNothingAndMayStop() {
        muster("brokers", "drain", "4");

        assertThat(cluster.broker(4).getReplicas()).isZero();
        assertThat(muster("brokers", "can-stop", "4")).isEqualToIgnoringNewLines("yes");
        awaitEven(1, 2, 3, 5);
    }

    /** Broker 4 is a spare by now: cordoned and empty. */
    private void aReplacementTakesThePlaceAndNothingElseMoves() {
        Map<String, Set<Integer>> before = replicas();

        muster("brokers", "replace", "5", "--with", "4");

        assertThat(replicas())
                .isEqualTo(before.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey,
                                e -> e.getValue().stream()
                                        .map(id -> id == 5 ? 4 : id)
                                        .collect(Collectors.toSet()))));
        awaitEven(1, 2, 3, 4);
    }

    private void aDecommissionedBrokerIsGoneForGood() {
        muster("brokers", "decommission", "4");

        assertThat(cluster.brokers()).containsOnlyKeys(1, 2, 3, 5);
        awaitPrinted(cluster.node(4), "Broker 4 was permanently removed from this cluster");
        cluster.node(4).stop();
        NodeProcess newMachine = cluster.twin(cluster.node(4), "data-4-new");
        cluster.format(newMachine);
        newMachine.start();
        awaitPrinted(newMachine, "allow this one with 'muster brokers free-id 4'");
        muster("brokers", "free-id", "4");
        if (!newMachine.isAlive()) {
            newMachine.start(); // it asks for ten seconds, and a busy machine may take as long for the command
        }
        cluster.awaitUnfenced(4);
    }

    private void awaitPrinted(NodeProcess node, String words) {
        cluster.awaitThat(
                "node " + node.id() + " prints: " + words, () -> node.output().contains(words));
    }

    /** Broker 5, which was replaced and is cordoned since, is in use again, so it is the one with work that stops. */
    private void maintenanceKeepsTheReplicasOfABrokerThatRestarts() {
        muster("brokers", "uncordon", "5");
        awaitAllHaveWork(1, 2, 3, 4, 5);

        muster("brokers", "maintenance", "5", "--for", "1h");
        OperationInfo maintenance = lastOperation();
        refused("operation " + maintenance.getId(), "brokers", "drain", "5");
        assertThat(cluster.broker(5).getLeaders()).isZero();
        cluster.awaitThat("nothing moves", () -> isSteady(cluster.partitions()));
        int replicas = cluster.broker(5).getReplicas();
        assertThat(replicas).isPositive();
        cluster.node(5).stop();
        cluster.awaitState(BrokerState.FENCED, 5);
        BrokerInfo stopped = cluster.broker(5);
        cluster.awaitThat(
                "broker 5 is away for so long that its replicas would be replaced",
                () -> System.currentTimeMillis() - stopped.getStateSinceMs() > 3 * REPLACEMENT_DELAY_MS);
        start(5);

        assertThat(cluster.broker(5).getReplicas()).isEqualTo(replicas);
        muster("operations", "cancel", "" + maintenance.getId());
        cluster.awaitLeads(5);
    }

    private void whatMakesNoSenseIsRefusedAndChangesNothing() {
        refused("no broker 77", "brokers", "drain", "77");
        refused("only 0 other brokers could hold", "brokers", "decommission", "1", "2", "3", "4", "5");
        refused("not dead; use 'muster brokers decommission 5'", "brokers", "remove", "5");
    }

    /** One sentence says why, and the cluster is as before. */
    private void refused(String why, String... command) {
        OperationInfo last = lastOperation();
        Distribution.Result result = run(command);
        assertThat(result.exitCode()).as(result.all()).isEqualTo(1);
        assertThat(result.err().lines())
                .hasSize(1)
                .first()
                .asString()
                .startsWith("muster: ")
                .contains(why);
        assertThat(lastOperation().getId()).isEqualTo(last.getId());
    }

    /** While work is handed over, nobody serves it. */
    private static void checkGaps(List<ServiceGap> gaps) {
        double[] millis = gaps.stream().mapToDouble(ServiceGap::millis).sorted().toArray();
        assertThat(millis.length).as("planned hand-overs").isGreaterThan(ORDERS);
        double median = millis[millis.length / 2];
        System.out.printf(
                "%d planned hand-overs: median gap %.0f ms, longest %.0f ms%n",
                millis.length, median, millis[millis.length - 1]);
        assertThat(median).isLessThan(GAP_MEDIAN_MS);
    }

    private void aDeadBrokerIsRemoved() {
        cluster.node(5).kill();
        cluster.awaitState(BrokerState.FENCED, 5);

        muster("brokers", "remove", "5");

        assertThat(cluster.brokers()).containsOnlyKeys(1, 2, 3, 4);
        awaitEven(1, 2, 3, 4);
    }

    /** The command that follows the drain outlives it, too. */
    private void aDrainOutlivesItsController() {
        int controller = cluster.controllerId();
        int drained = controller % 3 + 1;
        long last = lastOperation().getId();
        long replicas = cluster.broker(drained).getReplicas();
        CompletableFuture<String> drain = CompletableFuture.supplyAsync(() -> muster("brokers", "drain", "" + drained));
        cluster.awaitThat("a replica has moved", () -> {
            OperationInfo operation = lastOperation();
            return operation.getId() > last && operation.getTotal() - operation.getDone() < replicas;
        });
        cluster.node(controller).kill();

        assertThat(drain.join()).contains("is DONE");
        assertThat(cluster.broker(drained).getReplicas()).isZero();
        cluster.awaitAllLedBy(IntStream.rangeClosed(1, 4)
                .filter(id -> id != controller && id != drained)
                .toArray());
    }

    private void start(int... ids) {
        IntStream.of(ids).mapToObj(cluster::node).forEach(NodeProcess::start);
        cluster.awaitUnfenced(ids);
    }

    private Distribution.Result run(String... command) {
        String[] all = Arrays.copyOf(command, command.length + 2);
        all[command.length] = "--bootstrap";
        all[command.length + 1] = cluster.bootstrap();
        return Distribution.run(all);
    }

    /** Runs a command that has to succeed; what it printed. */
    private String muster(String... command) {
        Distribution.Result result = run(command);
        assertThat(result.exitCode())
                .as(String.join(" ", command) + ": " + result.all())
                .isZero();
        return result.out();
    }

    private OperationInfo lastOperation() {
        List<OperationInfo> all = cluster.controller(
                        stub -> stub.listOperations(ListOperationsRequest.getDefaultInstance()))
                .getOperationsList();
        return all.isEmpty() ? OperationInfo.getDefaultInstance() : all.get(all.size() - 1);
    }

    private Map<String, Set<Integer>> replicas() {
        return cluster.partitions().stream()
                .collect(Collectors.toMap(
                        p -> p.getResource() + "/" + p.getPartition(), p -> Set.copyOf(p.getReplicasList())));
    }

    private void awaitAllHaveWork(int... ids) {
        cluster.awaitThat(
                "brokers " + Arrays.toString(ids) + " have work, and nothing moves",
                () -> isSettled(cluster.partitions())
                        && IntStream.of(ids).allMatch(id -> cluster.broker(id).getLeaders() > 0));
    }

    /** Waits until the brokers share the replicas of each resource evenly, so that nothing moves any more. */
    private void awaitEven(int... ids) {
        cluster.awaitThat("brokers " + Arrays.toString(ids) + " have the same share, and nothing moves", () -> {
            List<PartitionInfo> all = cluster.partitions();
            return isSettled(all)
                    && IntStream.of(ids)
                            .allMatch(id -> held(all, "orders", id) == 2 * ORDERS / ids.length
                                    && held(all, "jobs", id) == JOBS / ids.length);
        });
    }

    private static boolean isSettled(List<PartitionInfo> partitions) {
        return isSteady(partitions) && partitions.stream().allMatch(p -> p.getLeader() == p.getReplicas(0));
    }

    private static boolean isSteady(List<PartitionInfo> partitions) {
        return partitions.stream()
                .allMatch(p -> p.getPhase() == PartitionPhase.STEADY && p.getReadyCount() == p.getReplicasCount());
    }

    private static long held(List<PartitionInfo> partitions, String resource, int broker) {
        return partitions.stream()
                .filter(p ->
                        p.getResource().equals(resource) && p.getReplicasList().contains(broker))
                .count();
    }
}
