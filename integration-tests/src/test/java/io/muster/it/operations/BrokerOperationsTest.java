package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.it.Script;
import io.muster.it.compat.Cli;
import io.muster.it.compat.Nodes;
import io.muster.it.jvm.CapturedLog;
import io.muster.it.jvm.JvmNode;
import io.muster.log.v1.BrokerState;
import io.muster.net.HostPort;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionPhase;
import io.muster.testkit.witness.ServiceGap;
import io.muster.testkit.witness.WitnessSink;
import io.muster.testkit.witness.WitnessWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What an operator does with the brokers of a cluster in its life, typed as they would. Every owner sends messages
 * to a witness all the time, so a partition that has two owners is seen.
 */
@Tag("operations-1")
class BrokerOperationsTest {
    /** Each a multiple of 3 and of 4, so with so many brokers all have the same share and nothing moves for evenness. */
    private static final int ORDERS = 24;

    private static final int JOBS = 12;
    private static final int UNLIMITED = 1_000_000;

    /** So short that a broker which is stopped and started stays away for longer. */
    private static final long REPLACEMENT_DELAY_MS = 1000;

    /** So long that no broker of a busy machine is taken for dead. */
    private static final long SESSION_TIMEOUT_MS = 10_000;

    private static final Map<String, String> SETTINGS = Map.of(
            "broker.session.timeout.ms", "" + SESSION_TIMEOUT_MS,
            "replacement.delay.ms", "" + REPLACEMENT_DELAY_MS,
            "moves.in.flight.max", "4");

    @TempDir
    Path dir;

    /** Each new replica takes a permit, so the test can stall an operation. */
    private final Semaphore preparations = new Semaphore(UNLIMITED);

    @AutoClose
    private final CapturedLog log = new CapturedLog();

    private Nodes cluster;
    private WitnessSink sink;

    @BeforeEach
    void prepare() throws IOException {
        sink = WitnessSink.start();
        cluster = Nodes.prepare(dir, 3, 2, GatedWitness::new, SETTINGS);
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
        checkHandOvers(sink.gapsSince(plannedFromNs));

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
        assertThat(cluster.node(4).awaitFailure()).contains("Broker 4 was permanently removed from this cluster");
        JvmNode newMachine = cluster.variant(4, "data-4-new", Map.of());
        cluster.format(newMachine);
        assertThat(newMachine.startAndAwaitFailure()).contains("allow this one with 'muster brokers free-id 4'");
        muster("brokers", "free-id", "4");
        newMachine.start();
        cluster.awaitUnfenced(4);
    }

    /** Broker 5, which was replaced and is cordoned since, is in use again, so it is the one with work that stops. */
    private void maintenanceKeepsTheReplicasOfABrokerThatRestarts() {
        muster("brokers", "uncordon", "5");
        // Maintenance moves a job as a whole, so only a replica of orders stays.
        cluster.awaitThat("broker 5 has a replica of orders", () -> held(cluster.partitions(), "orders", 5) > 0);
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
        cluster.awaitThat("broker 5 leads again", () -> cluster.broker(5).getLeaders() > 0);
    }

    private void whatMakesNoSenseIsRefusedAndChangesNothing() {
        refused("no broker 77", "brokers", "drain", "77");
        refused("only 0 other brokers could hold", "brokers", "decommission", "1", "2", "3", "4", "5");
        refused("not dead; use 'muster brokers decommission 5'", "brokers", "remove", "5");
    }

    /** One sentence says why, and the cluster is as before. */
    private void refused(String why, String... command) {
        OperationInfo last = lastOperation();
        Cli result = cluster.run(command);
        assertThat(result.code()).as(result.all()).isEqualTo(1);
        assertThat(result.err().lines())
                .hasSize(1)
                .first()
                .asString()
                .startsWith("muster: ")
                .contains(why);
        assertThat(lastOperation().getId()).isEqualTo(last.getId());
    }

    /** Most hand-overs must end with the old owner's release, not with a timeout. */
    private void checkHandOvers(List<ServiceGap> gaps) {
        assertThat(gaps).as("planned hand-overs").hasSizeGreaterThan(ORDERS);
        List<String> warnings = log.containing("missed the release deadline");
        int more = Script.found("and (\\d+) more", String.join("\n", warnings)).stream()
                .mapToInt(Integer::parseInt)
                .sum();
        assertThat(warnings.size() + more).as("overdue releases").isLessThan(gaps.size() / 2);
        double[] millis = gaps.stream().mapToDouble(ServiceGap::millis).sorted().toArray();
        System.out.printf(
                "%d planned hand-overs: median gap %.0f ms, longest %.0f ms%n",
                millis.length, millis[millis.length / 2], millis[millis.length - 1]);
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
        preparations.drainPermits();
        preparations.release((int) replicas / 2);
        CompletableFuture<String> drain = CompletableFuture.supplyAsync(() -> muster("brokers", "drain", "" + drained));
        cluster.awaitThat("a replica has moved", () -> {
            OperationInfo operation = lastOperation();
            return operation.getId() > last && operation.getTotal() - operation.getDone() < replicas;
        });
        assertThat(cluster.broker(drained).getReplicas())
                .as("replicas left to move")
                .isPositive();
        cluster.node(controller).kill();
        preparations.release(UNLIMITED);

        assertThat(drain.join()).contains("is DONE");
        assertThat(cluster.broker(drained).getReplicas()).isZero();
        cluster.awaitAllLedBy(IntStream.rangeClosed(1, 4)
                .filter(id -> id != controller && id != drained)
                .toArray());
    }

    private void start(int... ids) {
        IntStream.of(ids).mapToObj(cluster::node).forEach(JvmNode::start);
        cluster.awaitUnfenced(ids);
    }

    /** Runs a command that has to succeed; what it printed. */
    private String muster(String... command) {
        Cli result = cluster.run(command);
        assertThat(result.code())
                .as(String.join(" ", command) + ": " + result.all())
                .isZero();
        return result.out();
    }

    private OperationInfo lastOperation() {
        List<OperationInfo> all = cluster.controller(
                        admin -> admin.listOperations(ListOperationsRequest.getDefaultInstance()))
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

    /** A witness that needs a permit of {@link #preparations} for each replica. */
    private final class GatedWitness implements Workload, AutoCloseable {
        private final WitnessWorkload witness;

        GatedWitness(int node) {
            witness = new WitnessWorkload(node, HostPort.parse(sink.address()).bindAddress(), Duration.ofMillis(10));
        }

        @Override
        public void prepare(Partition partition) throws InterruptedException {
            preparations.acquire();
        }

        @Override
        public void lead(Ownership ownership) {
            witness.lead(ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) throws InterruptedException {
            witness.release(ownership, timeLeft);
        }

        @Override
        public void close() {
            witness.close();
        }
    }
}
