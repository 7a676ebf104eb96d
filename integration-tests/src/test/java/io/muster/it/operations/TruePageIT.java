package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.config.ports.FreePorts;
import io.muster.it.Browser;
import io.muster.it.ProcessCluster;
import io.muster.it.compat.Cli;
import io.muster.rpc.v1.ListJobsRequest;
import io.muster.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the status page says of jobs, drains, pauses and outages is true, and leads to the next step. */
@Tag("operations-3")
class TruePageIT {
    private static final String TOKEN = "a-token-of-some-length";
    private static final String ERROR = "no-route-to-the-mail-server-".repeat(9);

    private final Map<Integer, String> pages = new HashMap<>();
    private final CountDownLatch actionsEnd = new CountDownLatch(1);

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(4);

    @AutoClose
    private final Browser browser = new Browser();

    @AutoClose
    private final TestCluster cluster = TestCluster.of(3);

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        FreePorts ports = new FreePorts(new Random());
        ProcessCluster.PATIENT.forEach(cluster::set);
        cluster.set(
                "http.status.token.file",
                Files.writeString(dir.resolve("token"), TOKEN).toString());
        for (int id = 1; id <= 3; id++) {
            String http = "127.0.0.1:" + ports.next();
            pages.put(id, "http://" + http + "/#/");
            cluster.set("http.listener", http).join(id, application());
        }
        cluster.awaitActive();
    }

    @AfterEach
    void endActions() {
        actionsEnd.countDown();
    }

    private Workload application() {
        Workloads.Job fails = _ -> {
            throw new IOException(ERROR);
        };
        return Workloads.byResource(Map.of(
                "Orders", new Idle(),
                "backup", Workloads.periodic(scheduler, Duration.ofMinutes(7), fails),
                "invoices", Workloads.periodicWithCheckpoint(scheduler, Duration.ofMinutes(7), fails),
                "slow", Workloads.periodic(scheduler, Duration.ofHours(1), _ -> actionsEnd.await())));
    }

    private static final class Idle implements Workload {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    private void open(int node, String path) {
        browser.open("about:blank");
        browser.open(pages.get(node) + path);
    }

    private String muster(String words) {
        return Cli.ok(words + " --bootstrap", cluster.bootstrap());
    }

    private String text(String selector) {
        return browser.evaluate("document.querySelector('" + selector + "').innerText");
    }

    private void assertFocused(String label) {
        await().untilAsserted(() ->
                assertThat(browser.evaluate("document.activeElement.innerText")).isEqualTo(label));
    }

    private void assertOnOneLine(String selector) {
        assertThat(browser.evaluate("[...document.querySelectorAll('" + selector
                        + "')].map(name => name.offsetHeight < 30).join()"))
                .contains("true")
                .doesNotContain("false");
    }

    @Test
    void aFailingJobIsFoundByAPartOfItsNameAndLeadsToItsError() throws IOException {
        cluster.create("backup", 2, 1);
        cluster.create("invoices", 1, 1);

        open(1, "jobs");
        browser.sees("#jobs", "backup/1", "invoices/0", ERROR, "in 7 min, or when it moves");
        browser.inspectLayouts("long-error");
        assertOnOneLine("#jobs .name");
        for (String typed : new String[] {"inv", "Backup", "backup/0"}) {
            String found = typed.equals("inv") ? "invoices/0" : "backup/0";
            open(1, "history?resource=" + typed);
            browser.sees(
                    "#history", "Changes of " + (typed.contains("/") ? found : found.split("/", -1)[0]), "created");
            open(1, "jobs?resource=" + typed);
            browser.sees("#jobs tbody", found);
            assertThat(browser.evaluate("document.querySelectorAll('#jobs tbody tr').length"))
                    .isEqualTo(typed.equals("Backup") ? "2" : "1");
        }

        browser.press("backup/0");
        browser.sees("#job", ERROR, " ago, took ", "or when it moves", "muster jobs run backup/0");
        browser.inspectLayouts("failing-job");
        open(1, "history?resource=c");
        browser.sees("#history", "Several resources match: backup, invoices");
        open(1, "history?broker=1.5");
        browser.sees("#history", "'1.5' is no broker id");
    }

    @Test
    void aPausedJobWithoutACheckpointOutlastsItsController() {
        cluster.create("backup", 1, 1);
        await().atMost(Duration.ofSeconds(30)).until(() -> muster("history").contains("Found periodic jobs in backup"));
        muster("resources pause backup");
        int controller = cluster.controller();

        cluster.kill(controller);

        await().atMost(Duration.ofSeconds(45)).until(() -> cluster.controller() != controller);
        assertThat(Answers.await(cluster.admin().listJobs(ListJobsRequest.getDefaultInstance()))
                        .getJobsList())
                .hasSize(1);
        open(controller % 3 + 1, "jobs");
        browser.sees("#jobs", "backup/0 unknown none paused unknown unknown");
        assertThat(muster("jobs list")).containsPattern("backup/0 .*paused +unknown .*unknown");
    }

    @Test
    void aDrainNamesWhatItWaitsForAndIsTheCauseOfItsMoves() throws IOException {
        cluster.create("Orders", 60, 2);
        cluster.create("slow", 1, 1);
        int owner = cluster.leaderOf("slow", 0);
        int moved = IntStream.range(0, 60)
                .filter(p -> cluster.leaderOf("Orders", p) == owner)
                .findFirst()
                .orElseThrow();
        open(1, "jobs");
        browser.sees("#jobs", "running for");

        muster("brokers drain " + owner + " --detach --reason rewiring");

        open(1, "");
        browser.sees("#moves", "no estimate", "Waiting for slow/0: a guarded action or a callback on broker " + owner);
        open(1, "partitions/Orders/" + moved);
        browser.sees("#partition", "Cause: Drain of broker " + owner + ", ordered by ", "rewiring");
        assertThat(muster("partitions explain Orders/" + moved))
                .contains("Cause: Drain of broker " + owner + ", ordered by ");

        open(1, "brokers/" + owner);
        browser.sees("#broker", "draining", "Pause…", "Cancel…");
        assertThat(text("#broker")).doesNotContain("Drain…");
        browser.press("Cancel…");
        browser.type("dialog input", TOKEN);
        browser.press("Dry run");
        browser.sees("dialog", "Nothing has changed yet");
        assertFocused("Dry run");
        browser.press("Apply");
        browser.sees("dialog", "Done");
        assertFocused("Close");
    }

    @Test
    void aPauseIsTheCauseAndTheChartHasItsPeak() throws IOException {
        cluster.create("Orders", 60, 1);
        open(1, "resources/Orders");
        browser.press("Next");
        browser.sees("#partition-list", "Orders/53");
        assertFocused("Next");
        browser.press("Previous");
        browser.sees("#partition-list", "Orders/0");
        assertFocused("Previous");

        muster("resources pause Orders");
        open(1, "partitions/Orders/53");
        browser.sees("#partition", "No leader", "Cause: Pause of Orders, ordered by ");
        muster("resources resume Orders");
        browser.sees("#partition", "Led by", "Cause: Resume of Orders, ordered by ");

        open(1, "");
        browser.sees("#charts", "Dashed lines");
        browser.evaluate(
                "(charts => (charts.samples = [81, 0, 1].map((unserved, i) => ({timeMs: i * 10000, unserved})),"
                        + " clearTimeout(charts.timer), charts.plots.get('unserved').setData([[0, 10000, 20000], [81, 0, 1]])))(document.querySelector('timeline-charts'))");
        browser.sees("#charts", "Unserved: peak 81");
    }

    @Test
    void anOpenTableStaysWithoutAQuorum() throws IOException {
        cluster.create("Orders", 60, 1);
        open(1, "resources/Orders");
        browser.sees("#partition-list", "Orders/49");

        cluster.kill(2);
        cluster.kill(3);

        browser.sees("main", "Quorum lost", "Out of date");
        await().during(Duration.ofSeconds(20))
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(text(".cards")).contains("Orders/49"));
        browser.inspectLayouts("table-without-quorum");
    }

    @Test
    void aLinkSaysThatItNeedsAController() {
        cluster.kill(2);
        cluster.kill(3);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> !cluster.member(1).health().isReady());

        open(1, "jobs");

        browser.sees(".cards", "This view needs a controller");
    }
}
