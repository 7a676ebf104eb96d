package shop;

import org.junit.jupiter.api.Tag;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionStatus;
import io.muster.rpc.v1.PauseBalanceRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Three nodes on PostgreSQL under steady requests. The tests share them, and each leaves them healthy. */
class ShopIT {
    /** A {@code minReadySeconds} for rollouts that wait only for {@code musterReadiness}. */
    private static final Duration MIN_READY = Duration.ofSeconds(30);

    private static Postgres database;
    private static Nodes nodes;
    private static MusterAdmin admin;
    private Customers customers;

    @BeforeAll
    static void start() throws Exception {
        int firstPort = freePorts();
        database = new Postgres(firstPort);
        nodes = new Nodes(firstPort);
        admin = MusterAdmin.connect(nodes.bootstrap());
        for (int id : Nodes.IDS) {
            nodes.start(id, "first", database.url());
        }
        Nodes.IDS.forEach(nodes::awaitReady);
        awaitAllLead();
        for (long id = 0; id < 300; id++) {
            assertThat(nodes.order(1_000_000_000 + id)).as("a warm-up").isEqualTo("204");
        }
    }

    /** The first of 40 free ports, below those that the system assigns. */
    private static int freePorts() {
        for (int first = 13_000 + 40 * (int) (ProcessHandle.current().pid() % 100); ; first += 40) {
            try {
                for (int port = first; port < first + 40; port++) {
                    new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                }
                return first;
            } catch (IOException e) {
                System.out.println("A port from " + first + " on is in use.");
            }
        }
    }

    @AfterAll
    static void stop() throws Exception {
        if (nodes != null) {
            admin.close();
            nodes.killAll();
        }
        if (database != null) {
            database.delete();
        }
    }

    @BeforeEach
    void sendOrders() {
        customers = new Customers(nodes);
    }

    @AfterEach
    void everyAcknowledgedOrderIsStoredAndPublished(TestInfo test) throws Exception {
        customers.stop();
        System.out.printf(
                "%s %s: %d orders, %d failed, the slowest took %d ms%n",
                test.getTestMethod().orElseThrow().getName(),
                test.getDisplayName(),
                customers.acknowledged.size(),
                customers.failures.size(),
                customers.slowestMs.get());
        await().atMost(Nodes.TIMEOUT).until(() -> count("SELECT count(*) FROM outbox") == 0);
        Set<Long> published = nodes.logLines("Published order ").stream()
                .map(line -> Long.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .collect(Collectors.toSet());
        Set<Long> stored = new HashSet<>(database.sql().queryForList("SELECT id FROM orders", Long.class));
        assertThat(customers.acknowledged)
                .isNotEmpty()
                .allMatch(stored::contains, "stored")
                .allMatch(published::contains, "published");
        assertThat(count("SELECT count(*) FROM report"))
                .isPositive()
                .isEqualTo(count("SELECT count(DISTINCT made_on) FROM report"));
    }

    private static long count(String query) {
        return database.sql().queryForObject(query, Long.class);
    }

    /** The leaders, if all 13 partitions are served; otherwise none. */
    private static Set<Integer> serving() {
        List<PartitionInfo> all = new ArrayList<>();
        Answers.await(admin.listPartitions(
                ListPartitionsRequest.getDefaultInstance(), piece -> all.addAll(piece.getPartitionsList())));
        boolean areServed = all.size() == 13
                && all.stream().allMatch(each -> each.getObserved().getService() == PartitionStatus.Service.SERVED);
        return areServed ? all.stream().map(PartitionInfo::getLeader).collect(Collectors.toSet()) : Set.of();
    }

    private static void awaitAllLead() {
        await("every node serves").atMost(Nodes.TIMEOUT).ignoreExceptions().until(() -> serving().size() == 3);
    }

    private static void deploy(int id, String version, String databaseUrl) throws Exception {
        nodes.stop(id);
        nodes.start(id, version, databaseUrl);
        nodes.awaitReady(id);
    }

    private void assertNoRequestFailed() throws InterruptedException {
        customers.stop();
        assertThat(customers.failures).isEmpty();
    }

    @RepeatedTest(3)
    @Tag("deploy")
    void aRollingDeployFailsNoRequest(RepetitionInfo repetition) throws Exception {
        List<String> lapses = nodes.logLines("the lease has expired");

        for (int id = 3; id >= 1; id--) {
            deploy(id, "good-" + repetition.getCurrentRepetition(), database.url());
        }
        awaitAllLead();

        assertNoRequestFailed();
        assertThat(nodes.logLines("the lease has expired")).isEqualTo(lapses);
    }

    @Test
    @Tag("deploy")
    void aBrokenVersionStopsAtTheFirstNodeAndIsRolledBack() throws Exception {
        nodes.stop(3);
        nodes.start(3, "broken", database.url() + "&currentSchema=renamed");
        // It may fail twice before its voter has started, and is then never ready.
        await("node 3 has failed")
                .atMost(Nodes.TIMEOUT)
                .until(() -> Answers.await(admin.canStop(2)).getReasonsList().stream()
                        .anyMatch(reason -> reason.contains("broker 3 has not served")));
        nodes.addToBalancer(3);

        await("node 3 stays unready")
                .during(MIN_READY.dividedBy(2))
                .atMost(MIN_READY)
                .until(() -> !nodes.passes(3, "readiness"));
        await("the others serve everything").atMost(MIN_READY).until(() -> serving().equals(Set.of(1, 2)));
        assertThat(nodes.passes(1, "readiness") && nodes.passes(2, "readiness")).isTrue();
        assertThat(Answers.await(admin.canStop(3)).getReasonsList()).isEmpty();

        deploy(3, "rolled-back", database.url());
        awaitAllLead();
        assertNoRequestFailed();
    }

    @Test
    @Tag("fault")
    void aKilledNodeAndAPausedOneLoseNoOrder() throws Exception {
        nodes.signal(2, "KILL");
        await().atMost(Nodes.TIMEOUT).ignoreExceptions().until(() -> serving().equals(Set.of(1, 3)));
        deploy(2, "after-kill", database.url());
        awaitAllLead();

        nodes.signal(3, "STOP");
        Thread.sleep(6_000);
        nodes.signal(3, "CONT");
        nodes.awaitReady(3);
        awaitAllLead();
    }

    /** The node has never served when the outage begins, and others serve its partitions when it ends. */
    @Test
    @Tag("fault")
    void aDatabaseOutageDuringADeployMakesNoNodeUnready() throws Exception {
        pauseBalance(Duration.ofMinutes(5));
        deploy(3, "before-outage", database.url());
        database.control("stop");
        try {
            pauseBalance(Duration.ZERO);
            await().during(Duration.ofSeconds(15)).atMost(Nodes.TIMEOUT).failFast(() -> !areAllReady()).until(() -> true);
        } finally {
            database.control("start");
        }

        await("every node serves")
                .atMost(Nodes.TIMEOUT)
                .failFast(() -> !areAllReady())
                .until(() -> serving().size() == 3);
    }

    private static void pauseBalance(Duration duration) {
        Answers.await(admin.pauseBalance(
                PauseBalanceRequest.newBuilder().setDurationMs(duration.toMillis()).build()));
    }

    private static boolean areAllReady() throws InterruptedException {
        return nodes.passes(1, "readiness") && nodes.passes(2, "readiness") && nodes.passes(3, "readiness");
    }

    @Test
    @Tag("fault")
    void allNodesBecomeReadyAfterARestartOfTheWholeCluster() throws Exception {
        await().atMost(Nodes.TIMEOUT).until(() -> !customers.acknowledged.isEmpty());
        for (int id : Nodes.IDS) {
            nodes.signal(id, "TERM");
        }
        for (int id : Nodes.IDS) {
            nodes.stop(id);
        }
        for (int id : Nodes.IDS) {
            nodes.start(id, "restarted", database.url());
        }

        Nodes.IDS.forEach(nodes::awaitReady);
        awaitAllLead();
    }
}
