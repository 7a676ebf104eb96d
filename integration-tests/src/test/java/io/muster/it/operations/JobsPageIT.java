package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Workloads;
import io.muster.config.ports.FreePorts;
import io.muster.it.Browser;
import io.muster.it.ProcessCluster;
import io.muster.it.compat.Cli;
import io.muster.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The status page's view of periodic jobs. */
@Tag("operations-3")
class JobsPageIT {
    private static final String ERROR = "<img src=x onerror=alert(1)> <b>mail</b> is down";

    private final CountDownLatch repaired = new CountDownLatch(1);

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(3);

    @AutoClose
    private final Browser browser = new Browser();

    @AutoClose
    private final TestCluster cluster = TestCluster.of(1);

    @Test
    void fromTheVerdictToTheExceptionAndBack() throws IOException {
        String http = "127.0.0.1:" + new FreePorts(new Random()).next();
        ProcessCluster.PATIENT.forEach(cluster::set);
        cluster.set("http.listener", http)
                .joinAll(id -> Workloads.byResource(Map.of(
                        "backup", Workloads.periodic(scheduler, Duration.ofHours(6), ownership -> repaired.await()),
                        "cleanup", Workloads.periodicWithCheckpoint(scheduler, Duration.ofHours(3), ownership -> {}),
                        "billing",
                                Workloads.periodicWithCheckpoint(scheduler, Duration.ofHours(24), ownership -> {
                                    if (repaired.getCount() > 0) {
                                        throw new IOException(ERROR);
                                    }
                                }))));
        cluster.create("backup", 1, 1);
        cluster.create("billing", 1, 1);
        cluster.create("cleanup", 60, 1);

        browser.open("http://" + http + "/#/resources");
        browser.sees("#resources", "billing job failing", "cleanup healthy");
        browser.sees("#verdict", "Needs attention", ERROR);
        browser.press("Runbook");
        browser.sees("#runbook", "muster jobs run");
        browser.press("Show jobs");
        browser.sees("#jobs", "billing/0 pause 24h 1 idle", "failed java.io.IOException: " + ERROR, "in 24 h");
        assertThat(rows()).isEqualTo("1");
        browser.press("Jobs");
        browser.sees("#jobs", "backup/0 pause 6h 1 running for", "cleanup/47 pause 3h 1 idle", "succeeded in 3 h");
        assertThat(rows()).isEqualTo("50");
        assertThat(browser.evaluate("document.querySelectorAll('main img, #jobs b').length"))
                .isEqualTo("0");
        browser.inspectLayouts("jobs");
        browser.press("Next");
        browser.sees("#jobs", "cleanup/59");

        repaired.countDown();
        Cli.ok("jobs run billing --bootstrap", cluster.bootstrap());
        Cli.ok("resources pause backup --bootstrap", cluster.bootstrap());
        browser.press("Jobs");
        browser.sees("#verdict", "Healthy");
        browser.sees("#jobs", "backup/0 pause 6h none paused", "succeeded in 24 h");
    }

    private String rows() {
        return browser.evaluate("document.querySelectorAll('#jobs tbody tr').length");
    }
}
