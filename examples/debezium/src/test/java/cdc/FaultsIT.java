package cdc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.rpc.v1.ListCheckpointsRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Six connectors on three nodes, while rows are written. The logs are in target/faults-*. */
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FaultsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int PORTS = 20;
    private static final int BULK_ROWS = 2000;

    /** It gets no change until the end, so its checkpoint has only the completion of its snapshot. */
    private static final String QUIET = Database.TABLES.get(5);

    private static final List<String> BUSY = Database.TABLES.subList(0, 5);

    private final Changes changes = new Changes();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private Database database;
    private Nodes nodes;
    private MusterClient cluster;
    private Future<?> writer;

    @BeforeEach
    void start() throws Exception {
        Files.createDirectories(Nodes.DIR);
        int port = freePorts();
        nodes = new Nodes(port, changes);
        cluster = MusterClient.start(nodes.bootstrap());
        database = new Database(port);
    }

    @AfterEach
    void stop() throws Exception {
        timer.shutdownNow();
        cluster.close();
        nodes.close();
        if (database != null) {
            database.close();
        }
    }

    @Test
    void noRowIsLostAndNoCompletedSnapshotIsRepeated() throws Exception {
        String large = BUSY.get(0);
        database.append(large, BULK_ROWS);
        writer = timer.scheduleWithFixedDelay(this::write, 0, 100, TimeUnit.MILLISECONDS);
        for (int id : Nodes.IDS) {
            nodes.start(id);
        }
        await("a snapshot", () -> changes.hasReached(large, 1));
        killAndRestart(changes.lastNode(large), "kill -9 in a snapshot");
        awaitSavedSnapshots();
        int fromSnapshots = changes.fromSnapshots();

        int repeated = changes.repeated();
        for (int id : Nodes.IDS) {
            startBulk(id);
            nodes.end(id, "TERM");
            nodes.start(id);
            awaitBalance("restart of node " + id);
        }
        assertEquals(repeated, changes.repeated(), "rows that a rolling restart repeats");

        int owner = leader(QUIET);
        startBulk(owner);
        killAndRestart(owner, "kill -9");

        owner = leader(QUIET);
        startBulk(owner);
        nodes.signal(owner, "STOP");
        awaitRows("SIGSTOP");
        nodes.signal(owner, "CONT");
        awaitBalance("SIGCONT");

        database.append(QUIET, 1);
        awaitRows("the end");
        assertEquals(fromSnapshots, changes.fromSnapshots(), "rows from snapshots");
    }

    private void write() {
        try {
            for (String table : BUSY) {
                database.append(table, 2);
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns when the node has delivered the first rows of a large COPY. */
    private void startBulk(int node) throws Exception {
        String table = BUSY.stream().filter(each -> leader(each) == node).findFirst().orElseThrow();
        database.append(table, BULK_ROWS);
        int middle = database.sizes().get(table) - BULK_ROWS * 3 / 4;
        await("a COPY", () -> changes.hasReached(table, middle));
    }

    private void killAndRestart(int node, String event) throws Exception {
        nodes.end(node, "KILL");
        awaitRows(event);
        nodes.start(node);
        awaitBalance("the node's return");
    }

    private void awaitSavedSnapshots() throws Exception {
        var request = ListCheckpointsRequest.newBuilder().setWithValues(true).build();
        try (MusterAdmin admin = MusterAdmin.connect(nodes.bootstrap())) {
            await("saved snapshots", () -> {
                long saved = Answers.await(admin.listCheckpoints(request)).getCheckpointsList().stream()
                        .filter(each -> !each.getValue().toStringUtf8().contains("\"snapshot_completed\":false"))
                        .count();
                return saved == Database.TABLES.size();
            });
        }
        awaitRows("saved snapshots");
    }

    private int leader(String table) {
        return cluster.routes().leaderOf(table, 0).map(leader -> leader.nodeId()).orElse(-1);
    }

    /** Waits until each node runs two connectors. */
    private void awaitBalance(String event) throws Exception {
        await("balance after " + event, () -> Nodes.IDS.stream()
                .allMatch(id -> Database.TABLES.stream().filter(table -> leader(table) == id).count() == 2));
        awaitRows(event);
    }

    /** Waits for a row of each busy table that is not written yet, and checks that no earlier one is missing. */
    private void awaitRows(String event) throws Exception {
        long startNs = System.nanoTime();
        write();
        Map<String, Integer> sizes = database.sizes();
        await("rows after " + event, () -> Database.TABLES.stream()
                .allMatch(table -> changes.hasReached(table, sizes.get(table))));
        assertEquals(Map.of(), changes.missing(sizes), "the first lost rows after " + event);
        assertFalse(writer.isDone(), "the writer has failed");
        System.out.printf(
                "%s: caught up in %d ms. So far %d rows, %d from snapshots, %d repeated.%n",
                event,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs),
                sizes.values().stream().mapToInt(size -> size).sum(),
                changes.fromSnapshots(),
                changes.repeated());
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(deadlineNs - System.nanoTime() > 0, "Timed out waiting for " + what + "; see " + Nodes.DIR);
            Thread.sleep(10);
        }
    }

    private static int freePorts() {
        for (int first = 18_000 + PORTS * (int) (ProcessHandle.current().pid() % 50); ; first += PORTS) {
            try {
                for (int port = first; port < first + PORTS; port++) {
                    new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1")).close();
                }
                return first;
            } catch (IOException e) {
                System.out.println("A port from " + first + " on is in use.");
            }
        }
    }
}
