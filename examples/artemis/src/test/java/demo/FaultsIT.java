package demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import demo.Network.Cut;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Pairs on Muster with TLS. After each fault, {@link Pair#check} looks for lost messages and for two active brokers. The logs are in target/faults-*. */
@Timeout(value = 4, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FaultsIT {
    private static final int PRIMARY = 1;
    private static final int BACKUP = 2;

    private final Path directory =
            Path.of("target", "faults-" + System.currentTimeMillis()).toAbsolutePath();

    @Test
    void crashesPausesAndStops() throws Exception {
        Addresses addresses = Addresses.free(Addresses.HOST);
        Operator operator = new Operator(directory, addresses, 3);
        try (LocalCluster cluster = new LocalCluster(Backend.MUSTER, directory, addresses, operator::keys)) {
            Pair pair = cluster.start(true);
            operator.moveController(Backend.THIRD_VOTER);
            pair.failOver(PRIMARY, "KILL");
            failBack(cluster, pair);
            for (String signal : List.of("KILL", "STOP", "TERM")) {
                operator.moveController(PRIMARY);
                pair.failOver(PRIMARY, signal);
                if (signal.equals("STOP")) {
                    cluster.process(PRIMARY).signal("CONT");
                }
                failBack(cluster, pair);
            }
            restartWithTheStaleBrokerFirst(cluster, pair);
            operator.expect(0, "health", "--wait", "30s");
        }
    }

    /** The primary's process must end by itself if it has lost the lock. */
    private static void failBack(LocalCluster cluster, Pair pair) throws Exception {
        cluster.await("the primary's exit", cluster.process(PRIMARY)::hasEnded);
        pair.check(BACKUP);
        pair.start(PRIMARY);
        pair.awaitSettled(PRIMARY);
        pair.check(PRIMARY);
    }

    private static void restartWithTheStaleBrokerFirst(LocalCluster cluster, Pair pair) throws Exception {
        pair.failOver(PRIMARY, "KILL");
        cluster.process(BACKUP).kill();
        cluster.process(Backend.THIRD_VOTER).kill();
        long acknowledged = pair.ledger().count(PRIMARY);
        long refusals = refusals(cluster);

        Backend.MUSTER.startServers(cluster);
        pair.start(PRIMARY);
        cluster.await("the stale primary to become a backup", () -> refusals(cluster) > refusals);
        assertEquals(acknowledged, pair.ledger().count(PRIMARY));

        pair.start(BACKUP);
        pair.awaitSettled(PRIMARY);
        pair.check(PRIMARY);
    }

    private static long refusals(LocalCluster cluster) {
        try (Stream<String> lines = Files.lines(cluster.process(PRIMARY).log())) {
            return lines.filter(line -> line.contains("cannot become primary")).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void networkCuts() throws Exception {
        Addresses addresses = Addresses.free(Network.HOST);
        Operator operator = new Operator(directory, addresses, 3);
        try (Network network = new Network(addresses);
                LocalCluster cluster = new LocalCluster(Backend.MUSTER, directory, addresses, operator::keys)) {
            Pair pair = cluster.start(true);
            for (Cut cut : Cut.values()) {
                operator.moveController(cut == Cut.SILENT ? PRIMARY : Backend.THIRD_VOTER);
                boolean isAcknowledgedOverMqtt;
                try (MqttClient mqtt = new MqttClient(addresses.artemisPort(PRIMARY))) {
                    assertTrue(mqtt.publish());
                    network.cut(PRIMARY, cluster.process(PRIMARY).pid(), cut);
                    isAcknowledgedOverMqtt = mqtt.publish();
                }
                pair.awaitMessages(BACKUP);
                network.heal();
                failBack(cluster, pair);
                assertFalse(isAcknowledgedOverMqtt, "the primary acknowledged a message during the cut " + cut);
            }

            // The primary continues alone, and the backup must not take over with its stale journal.
            operator.moveController(Backend.THIRD_VOTER);
            network.cut(BACKUP, cluster.process(BACKUP).pid(), Cut.RESET);
            cluster.await("the backup to notice", () -> pair.role(BACKUP) == Broker.Role.NONE);
            pair.awaitMessages(PRIMARY);
            network.heal();
            pair.awaitSettled(PRIMARY);
            pair.check(PRIMARY);
        }
    }

    @Test
    void twoPairsShareAClusterAndRestartInTurn() throws Exception {
        Addresses addresses = Addresses.free(Addresses.HOST);
        Operator operator = new Operator(directory, addresses, 5);
        try (LocalCluster cluster = new LocalCluster(Backend.MUSTER, directory, addresses, operator::keys)) {
            Pair first = cluster.start(true);
            Pair second = cluster.startPair(4, 5, true);
            operator.expect(0, "health", "--wait", "30s");
            operator.expect(0, "brokers", "can-stop", "1");
            operator.expect(4, "brokers", "can-stop", "1", "2");

            second.failOver(4, "KILL");
            second.check(5);
            second.start(4);
            second.awaitSettled(4);
            second.check(4);
            assertEquals(0, first.ledger().count(BACKUP), "the first pair has failed over too");

            assertEquals(List.of(PRIMARY, BACKUP), restartRun(operator, cluster, first));
            first.check(PRIMARY);
            second.check(4);
            operator.expect(0, "health", "--wait", "30s");
            for (int node : List.of(1, 2, 3, 4, 5)) {
                cluster.await("the rollout gate of node " + node, () -> operator.isGateOpen(node));
            }
        }
    }

    /** The command creates a file for each restart, and waits until this test has deleted it. Returns the restarted nodes, sorted. */
    private List<Integer> restartRun(Operator operator, LocalCluster cluster, Pair pair) throws Exception {
        String file = "'" + directory.resolve("restart-") + "'{id}";
        Process run = operator.start(
                "restart", "run", "1,2", "--exec", "touch " + file + "; while [ -e " + file + " ]; do sleep 0.1; done");
        List<Integer> restarted = new ArrayList<>();
        try {
            while (run.isAlive()) {
                cluster.await(
                        "restart run",
                        () -> !run.isAlive() || requestedRestart().isPresent());
                for (int node : requestedRestart().stream().toList()) {
                    cluster.process(node).signal("TERM");
                    pair.start(node);
                    pair.awaitSettled(PRIMARY);
                    restarted.add(node);
                    Files.delete(directory.resolve("restart-" + node));
                }
            }
            operator.expect(0, run);
        } finally {
            run.descendants().forEach(ProcessHandle::destroy);
            run.destroy();
        }
        return restarted.stream().sorted().toList();
    }

    private Optional<Integer> requestedRestart() {
        return Stream.of(PRIMARY, BACKUP)
                .filter(node -> Files.exists(directory.resolve("restart-" + node)))
                .findFirst();
    }
}
