package io.muster.it.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Candidacy;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.restart.BrokerRestarter;
import io.muster.client.restart.RestartPlan;
import io.muster.client.restart.RestartReport;
import io.muster.client.restart.RestartScope;
import io.muster.client.restart.RollingRestart;
import io.muster.it.ProcessCluster;
import io.muster.it.compat.Cli;
import io.muster.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Elections as an operator sees them, on real nodes. */
@Tag("applications-4")
class ElectionsClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

    @AutoClose
    private final TestCluster cluster = TestCluster.of(3);

    private static final class TakesAnything implements Workload {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    @BeforeEach
    void bePatient() {
        ProcessCluster.PATIENT.forEach(cluster::set);
    }

    private Candidacy enter(int id, String name) throws InterruptedException {
        Candidacy candidacy = cluster.member(id).enter(name);
        assertThat(candidacy.awaitOwner(TIMEOUT)).isPresent();
        return candidacy;
    }

    private String muster(String words) {
        return Cli.ok(words + " --bootstrap", cluster.bootstrap());
    }

    @Test
    void theCommandsTellAnOwnerFromAWaitingCandidateAndADormantElection() throws Exception {
        cluster.joinAll();
        for (String name : List.of("pair", "sole", "third")) {
            enter(2, name);
        }
        enter(3, "pair");
        Candidacy job = cluster.member(2)
                .enter("job", Workloads.periodicWithCheckpoint(scheduler, Duration.ofMillis(500), ownership -> {}));
        cluster.await("the job has run", () -> muster("jobs list").contains("succeeded"));
        assertThat(muster("jobs list")).containsPattern("job/0 +pause \\S+ +2 ");
        job.close();
        cluster.await("the job is dormant", () -> muster("jobs list").contains("dormant"));

        assertThat(muster("health --wait 30s")).startsWith("HEALTHY").contains("Resource job is dormant");
        assertThat(muster("balance status")).containsPattern("NotPreferred: +0").contains("nothing to do");
        assertThat(muster("brokers can-stop 2")).startsWith("yes");
        assertThat(muster("resources describe pair"))
                .containsPattern("Candidates: +2, 3")
                .doesNotContain("ormant");
        assertThat(muster("resources describe job"))
                .containsPattern("Dormant: +yes")
                .containsPattern("dormant +leaderless, waiting for a candidate");
        assertThat(muster("partitions explain pair/0"))
                .contains(
                        "Broker 2 owns the election.",
                        "Entered: brokers 2, 3.",
                        "Broker 1 has not entered",
                        "waits while broker 2 owns it");
        assertThat(muster("partitions explain job/0"))
                .contains("Service: dormant.", "no running broker has entered its election", "placeholder");
        assertThat(muster("brokers describe 2"))
                .containsPattern("Handles: +only elections")
                .containsPattern("Elections: +pair, sole, third");
        assertThat(muster("brokers describe 1"))
                .containsPattern("Handles: +no application")
                .containsPattern("Elections: +-");
        assertThat(muster("brokers explain 2"))
                .contains("It owns the election pair")
                .doesNotContain("fair share", "preferred leader");
        assertThat(muster("brokers explain 3"))
                .contains("a waiting candidate in the election pair", "no candidate in the election sole");
        assertThat(muster("what-if --lose broker=2"))
                .containsPattern("pair/0 +2 +3")
                .contains("Replicas that move: 1,", "sole/0, third/0 would have no leader");
        assertThat(muster("what-if --add capacity=100")).contains("Replicas that move: 0,", "Leader changes: 0");
    }

    @Test
    void aRestartContinuesThroughTwoCandidatesAndASoleOneThatEntersAgain() throws Exception {
        cluster.joinAll();
        Map<Integer, String> entries = Map.of(1, "sole", 2, "pair", 3, "pair");
        for (int id = 1; id <= 3; id++) {
            enter(id, entries.getOrDefault(id, ""));
        }

        RestartReport report =
                restart(RestartScope.ALL, id -> cluster.member(id).enter(entries.getOrDefault(id, "")));

        assertThat(cluster.leaderOf("sole", 0)).isEqualTo(1);
        assertThat(cluster.leaderOf("pair", 0))
                .as("the candidate that was restarted first")
                .isEqualTo(report.restarted().stream()
                        .filter(id -> id != 1)
                        .findFirst()
                        .orElseThrow());
    }

    @Test
    void aRestartContinuesThroughASoleCandidateThatDoesNotEnterAgain() throws Exception {
        cluster.joinAll(id -> new TakesAnything());
        enter(2, "sole");

        restart(new RestartScope(Set.of(2), Set.of(), 1), id -> {});

        assertThat(muster("health --wait 30s")).contains("Resource sole is dormant");
        assertThat(muster("balance status")).containsPattern("NotReady: +0").contains("nothing to do");
    }

    private RestartReport restart(RestartScope scope, IntConsumer onStart) {
        RestartPlan plan = RestartPlan.of(
                Answers.await(cluster.admin().listBrokers()),
                Answers.await(cluster.admin().describeQuorum()),
                scope);
        BrokerRestarter restarter = (broker, timeout) -> {
            cluster.stop(broker.getId());
            cluster.restart(broker.getId());
            onStart.accept(broker.getId());
        };
        List<String> waits = new ArrayList<>();

        RestartReport report = new RollingRestart(
                        cluster.admin(), restarter, (step, ids, waitsFor) -> waits.add(waitsFor), TIMEOUT)
                .run(plan);

        assertThat(report.end()).as(report.reason()).isEqualTo(RestartReport.End.DONE);
        assertThat(waits).noneMatch(wait -> wait.contains("leaderships still on other brokers"));
        return report;
    }
}
