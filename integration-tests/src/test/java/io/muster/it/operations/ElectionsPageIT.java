package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Candidacy;
import io.muster.agent.work.NoWorkload;
import io.muster.config.ports.FreePorts;
import io.muster.it.Browser;
import io.muster.it.ProcessCluster;
import io.muster.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The status page's view of elections. */
@Tag("operations-3")
class ElectionsPageIT {
    @AutoClose
    private final Browser browser = new Browser();

    @AutoClose
    private final TestCluster cluster = TestCluster.of(2);

    @Test
    void electionsOnOneBrokerAndADormantOneAreNoProblem() throws InterruptedException {
        FreePorts ports = new FreePorts(new Random());
        String http = "127.0.0.1:" + ports.next();
        ProcessCluster.PATIENT.forEach(cluster::set);
        cluster.set("http.listener", http).join(1, new NoWorkload());
        cluster.set("http.listener", "127.0.0.1:" + ports.next()).join(2, new NoWorkload());
        for (String name : List.of("pair", "second", "third", "fourth")) {
            cluster.member(1).enter(name);
            cluster.leaderOf(name, 0);
        }
        cluster.member(2).enter("pair");
        try (Candidacy gone = cluster.member(1).enter("gone")) {
            assertThat(gone.awaitOwnership(Duration.ofSeconds(30))).isPresent();
        }

        browser.open("http://" + http + "/#/");
        browser.sees("#verdict", "Healthy");
        browser.sees("#load", "Even apart from elections");
        browser.open("http://" + http + "/#/resources");
        browser.sees("#resources", "gone dormant 1", "pair healthy");
        assertThat(browser.evaluate("document.querySelectorAll('#resources .warn').length"))
                .isEqualTo("0");
        browser.open("http://" + http + "/#/resources/pair");
        browser.sees("#resource", "Candidates 1 (owner), 2");
        browser.sees("#properties", "muster.election true");
        browser.open("http://" + http + "/#/resources/gone");
        browser.sees("#partition-list", "gone/0 dormant");
        browser.press("gone/0");
        browser.sees("#partition", "Waits for: a candidate");
    }
}
