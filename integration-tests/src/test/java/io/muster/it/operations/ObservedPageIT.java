package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.config.ports.FreePorts;
import io.muster.it.Browser;
import io.muster.it.Distribution;
import io.muster.it.ProcessCluster;
import io.muster.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status page and the command line show the same failing, stuck and suspended partitions. */
@Tag("operations-3")
class ObservedPageIT {
    private static final int NODES = 4;
    private static final String ERROR = "<b>orders-db</b> refused the connection";

    private final FreePorts ports = new FreePorts(new Random());
    private final CountDownLatch repaired = new CountDownLatch(1);

    @AutoClose
    private final Browser browser = new Browser();

    @AutoClose
    private final TestCluster cluster = TestCluster.of(NODES);

    private String page = "";

    private final class FaultyWorkload implements Workload {
        @Override
        public void lead(Ownership ownership) throws IOException, InterruptedException {
            String resource = ownership.partition().resource();
            if (resource.equals("reports")) {
                repaired.await();
            } else if (resource.equals("orders") && repaired.getCount() > 0) {
                throw new IOException(ERROR);
            }
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    @BeforeEach
    void start() {
        ProcessCluster.PATIENT.forEach(cluster::set);
        List<String> pages = new ArrayList<>();
        for (int id = 1; id <= NODES; id++) {
            String http = "127.0.0.1:" + ports.next();
            cluster.set("http.listener", http).join(id, new FaultyWorkload());
            pages.add("http://" + http + "/#/");
        }
        cluster.awaitActive();
        page = pages.get(cluster.controller() - 1);
        cluster.create("jobs", 8, 2);
    }

    @AfterEach
    void repair() {
        repaired.countDown();
    }

    private String muster(String command) {
        return Distribution.run((command + " --bootstrap " + cluster.bootstrap()).split(" "))
                .out()
                .replaceAll(" +", " ");
    }

    @Test
    void fromTheVerdictToTheException() throws IOException {
        muster("resources create orders --partitions 4 --replicas 1 --state durable");
        muster("resources create reports --partitions 1 --replicas 2");

        browser.open(page);
        browser.sees("#verdict", "Critical", "a stuck replica", ERROR);
        browser.sees("#partitions", "Unserved 5", "Failing 4", "Stuck 1");
        browser.sees("#brokers", "4 up", "1 failing", "1 stuck");
        browser.inspectLayouts("failing-overview");
        browser.press("Show partitions");
        browser.sees("#partition-list", "orders/3 unserved", "failing on", ERROR, "reports/0 unserved", "stuck on");
        assertThat(browser.evaluate("document.querySelectorAll('#partition-list tbody tr').length"))
                .isEqualTo("5");
        browser.inspectLayouts("failing-partitions");
        browser.press("orders/3");
        browser.sees("#replicas", "failing", ERROR);
        browser.inspectLayouts("failing-partition");
        browser.press("Resources");
        browser.sees("#resources", "jobs healthy", "orders 4 unserved", "reports 1 unserved");
        browser.press("4 failing");
        browser.sees("#partition-list", ERROR);
        browser.screen(1440, 900, "dark");
        browser.inspect("failing-resource-dark");

        assertThat(muster("health")).contains("4 of 4 brokers up; 13 partitions, 5 unserved\n");
        assertThat(muster("resources list")).contains("orders 4 1 0 0 4 0 durable");
        assertThat(muster("resources describe reports")).contains("Served: 0", "Unserved: 1", "Stuck: 1");
        assertThat(muster("partitions list --unserved")).hasLineCount(6).contains(ERROR);
        assertThat(muster("partitions list --failing")).hasLineCount(6).contains("stuck on");
        assertThat(muster("partitions describe orders/3"))
                .contains("Service: unserved")
                .containsPattern("\\d failing \\S+Z - .*" + ERROR);
        assertThat(muster("partitions explain orders/3")).startsWith("Service: unserved (failing on");
        assertThat(muster("brokers explain 1")).contains("It reports 1 failing replica");
        assertThat(muster("brokers describe 1")).contains("Failing: 1", "Overlaps: 0 in 24 hours");
    }

    @Test
    void silentBrokersWhileFencingIsHeld() throws IOException {
        List<Integer> all = IntStream.rangeClosed(1, NODES).boxed().toList();
        browser.open(page);
        browser.sees("#verdict", "Healthy");
        all.forEach(cluster::cut);

        browser.sees("#fencing", "Held");
        browser.sees("#verdict", "is suspended on broker");
        browser.sees("#brokers", "4 silent");
        browser.sees("#partitions", "Unserved 8", "Under-replicated 8");
        browser.sees("#charts", "Brokers up: 0", "Unserved: peak 8 near ");
        browser.screen(1440, 1500, "dark");
        browser.inspect("suspended-overview-dark");
        browser.press("Unserved");
        browser.sees("#partition-list", "suspended on", "no heartbeats");
        browser.inspectLayouts("suspended-partitions");
        assertThat(muster("health")).contains("0 of 4 brokers up; 8 partitions, 8 unserved\n");
        assertThat(muster("partitions list --under-replicated")).hasLineCount(9);

        all.forEach(cluster::heal);
        browser.sees("#partition-list", "Nothing matches");
        browser.open(page + "brokers/" + all.get(0));
        browser.sees("#broker", "Lapses in 5 min 1");
        browser.inspect("lapsed-broker");
    }

    @Test
    void aRejectedBrokerIsListed(@TempDir Path dir) throws IOException {
        Muster duplicate = Muster.builder()
                .set("node.id", "4")
                .set("process.roles", "broker")
                .set("log.dir", dir.toString())
                .set("listener", "127.0.0.1:" + ports.next())
                .set("controller.quorum.bootstrap.servers", cluster.bootstrap())
                .formatIfBlank(Answers.await(cluster.admin().describeQuorum()).getClusterId())
                .shutdownHook(false)
                .handlesAll()
                .join(new FaultyWorkload());
        try (duplicate) {
            browser.open(page);
            browser.press("Show brokers");
            browser.sees("#refused", "node.id 4 belongs to a running broker");
            browser.inspect("refused-broker");
            assertThat(muster("brokers list")).contains("Broker 4 could not register: node.id 4 belongs");
        }
    }
}
