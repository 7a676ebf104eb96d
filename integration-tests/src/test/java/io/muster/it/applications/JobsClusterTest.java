package io.muster.it.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.it.ProcessCluster;
import io.muster.it.compat.Cli;
import io.muster.rpc.v1.JobInfo;
import io.muster.rpc.v1.JobState;
import io.muster.rpc.v1.ListJobsReply;
import io.muster.rpc.v1.ListJobsRequest;
import io.muster.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Periodic jobs as an operator sees them, on real nodes. */
@Tag("applications-4")
class JobsClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(45);
    private static final String ERROR = "java.io.IOException: smtp://REDACTED@mail  [2J is down";

    private final AtomicBoolean isDown = new AtomicBoolean();
    private final AtomicBoolean isEndless = new AtomicBoolean();
    private final List<String> runs = new CopyOnWriteArrayList<>();
    private final Semaphore mayEnd = new Semaphore(Integer.MAX_VALUE);

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(4);

    @AutoClose
    private final TestCluster cluster = TestCluster.of(3);

    private final Workloads.Job job = ownership -> {
        runs.add(ownership.partition().toString());
        while (isEndless.get()) {
            ownership.guard(() -> {
                Thread.sleep(50);
                return null;
            });
        }
        mayEnd.acquire();
        if (isDown.get()) {
            throw new IOException("smtp://app:s3c@mail\n\u001b[2J is down");
        }
    };

    /** Its first run is due at once. */
    private record Every(Duration interval) implements Workloads.Schedule {
        @Override
        public Instant first(Instant since) {
            return since;
        }

        @Override
        public Instant next(Workloads.Run last) {
            return last.start().plus(interval);
        }
    }

    private void start(int partitions, Duration interval) {
        ProcessCluster.PATIENT.forEach(cluster::set);
        cluster.joinAll(id -> Workloads.byResource(Map.of(
                "mail", Workloads.periodicWithCheckpoint(scheduler, new Every(interval), job),
                "unsaved", Workloads.periodic(scheduler, Duration.ofHours(1), job),
                "plain", new NoJob())));
        Cli.ok("balance pause --for 1h --bootstrap", cluster.bootstrap());
        cluster.create("mail", ResourceSpec.of(partitions, 3));
    }

    private static final class NoJob implements Workload {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    private Cli muster(String words) {
        return Cli.run(words + " --bootstrap", cluster.bootstrap());
    }

    private ListJobsReply list(ListJobsRequest.Builder request) {
        return Answers.await(cluster.admin().listJobs(request.build()));
    }

    private JobInfo awaitJob(String resource, Predicate<JobInfo> holds) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> list(ListJobsRequest.newBuilder().setResource(resource))
                                .getJobsList(),
                        jobs -> !jobs.isEmpty() && jobs.stream().allMatch(holds))
                .get(0);
    }

    private static boolean hasSucceeded(JobInfo job) {
        return job.getActivity() == JobInfo.Activity.IDLE && job.getState().getOutcome() == JobState.Outcome.SUCCEEDED;
    }

    private void assertFailsUntil(String resource, Predicate<JobInfo> holds) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> {
            List<JobInfo> failing =
                    list(ListJobsRequest.newBuilder().setFailing(true)).getJobsList();
            assertThat(failing).map(JobInfo::getResource).containsExactly(resource);
            return holds.test(failing.get(0));
        });
    }

    @Test
    void threeRunsThatAreCutShortAreAWarningUntilARunEnds() {
        isEndless.set(true);
        start(1, Duration.ofDays(1));
        for (int run = 1; run <= 3; run++) {
            int owner = awaitJob("mail", job -> job.getActivity() == JobInfo.Activity.RUNNING)
                    .getOwner();
            assertThat(muster("health").out()).doesNotContain("cut short");
            int target = owner % 3 + 1;
            assertThat(muster("partitions move mail/0 --to " + target).code()).isZero();
            awaitJob("mail", job -> job.getOwner() == target);
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(muster("health").out()).contains("mail/0", "cut short"));

        isEndless.set(false);
        awaitJob("mail", JobsClusterTest::hasSucceeded);
        assertThat(muster("health").out()).doesNotContain("cut short");
    }

    @Test
    void aFailedRunIsAWarningThroughAMoveAndAFailoverUntilAnOperatorsRunSucceeds() {
        isDown.set(true);
        start(1, Duration.ofDays(1));
        JobInfo failed = awaitJob("mail", job -> job.getState().getFailing());

        Cli health = muster("health");
        assertThat(health.code()).isEqualTo(4);
        assertThat(health.out()).contains("mail/0: " + ERROR, "muster jobs list --failing");
        assertThat(muster("jobs list").out()).hasLineCount(2).contains("custom", "idle", "failed", ERROR);
        assertThat(muster("jobs list -o json").out()).contains(ERROR).doesNotContain("s3c", "u001b");
        assertThat(muster("resources describe mail").out()).containsPattern("FailingJobs: +1");
        assertThat(muster("health --wait 30s").code()).isZero();

        int controller = cluster.controller();
        int target = failed.getOwner() == controller ? controller % 3 + 1 : controller;
        assertThat(muster("partitions move mail/0 --to " + target).code()).isZero();
        assertFailsUntil("mail", job -> job.getOwner() == target && job.getActivity() == JobInfo.Activity.IDLE);
        assertThat(muster("brokers can-stop " + controller + " --wait 30s").code())
                .isZero();
        cluster.stop(controller);
        assertFailsUntil("mail", job -> job.getActivity() == JobInfo.Activity.IDLE);
        cluster.restart(controller);
        assertThat(awaitJob("mail", job -> job.getActivity() == JobInfo.Activity.IDLE)
                        .getState())
                .isEqualTo(failed.getState());

        muster("resources pause mail");
        JobInfo paused = awaitJob("mail", job -> job.getOwner() < 0);
        assertThat(paused.getActivity()).isEqualTo(JobInfo.Activity.PAUSED);
        assertThat(paused.getState().getError()).isEqualTo(ERROR);
        assertThat(muster("health").out()).doesNotContain("periodic job");
        assertThat(muster("jobs run mail").err()).contains("it is paused", "resources resume mail");
        muster("resources resume mail");
        assertFailsUntil("mail", job -> job.getActivity() == JobInfo.Activity.IDLE);

        isDown.set(false);
        assertThat(muster("jobs run mail").out()).contains("requested for mail/0 on broker");
        JobInfo repaired = awaitJob("mail", JobsClusterTest::hasSucceeded);
        assertThat(repaired.getState().getNextRunMs())
                .isEqualTo(failed.getState().getNextRunMs());
        assertThat(muster("health").out()).doesNotContain("periodic job");
        assertThat(muster("history").out()).contains("One run of the job was requested");
        assertThat(runs).hasSize(2);
    }

    @Test
    void theFailureOfAJobThatSavesNothingLastsUntilItsNextOwnerSucceeds() {
        start(1, Duration.ofDays(1));
        awaitJob("mail", JobsClusterTest::hasSucceeded);
        isDown.set(true);
        cluster.create("unsaved", 1, 3);
        int target = awaitJob("unsaved", job -> job.getState().getFailing()).getOwner() % 3 + 1;
        isDown.set(false);
        mayEnd.drainPermits();

        assertThat(muster("partitions move unsaved/0 --to " + target).code()).isZero();

        assertFailsUntil("unsaved", job -> job.getOwner() == target && job.getActivity() == JobInfo.Activity.RUNNING);
        mayEnd.release();
        assertThat(awaitJob("unsaved", JobsClusterTest::hasSucceeded).getState().getFailing())
                .isFalse();
    }

    @Test
    void anOperatorsRunOverlapsNoneAndATickDuringItFollows() {
        mayEnd.drainPermits();
        start(1, Duration.ofSeconds(4));
        awaitJob("mail", job -> job.getActivity() == JobInfo.Activity.RUNNING);

        assertThat(muster("jobs run mail/0").code()).isZero();
        assertThat(runs).hasSize(1);
        mayEnd.release();
        long dueMs = awaitJob("mail", job -> job.getState().getLastStartMs() > 0 && runs.size() == 2)
                .getState()
                .getNextRunMs();
        await().atMost(TIMEOUT).until(() -> System.currentTimeMillis() > dueMs + 200);
        assertThat(runs).hasSize(2);
        mayEnd.release();

        await().atMost(TIMEOUT).until(() -> runs.size() == 3);
        assertThat(awaitJob("mail", job -> job.getState().getRunningSinceMs() > dueMs)
                        .getState()
                        .getNextRunMs())
                .isEqualTo(dueMs);
        mayEnd.release(1_000);
    }

    @Test
    void aFailingJobIsSeenBesideAnotherOfItsPartitionAndARequestRunsBoth() {
        isDown.set(true);
        Workload poller = Workloads.periodic(scheduler, Duration.ofMillis(100), ownership -> {});
        Workload daily = Workloads.periodic(scheduler, Duration.ofDays(1), job);
        ProcessCluster.PATIENT.forEach(cluster::set);
        cluster.joinAll(id -> new Both(poller, daily));
        cluster.create("mail", 1, 1);
        awaitJob("mail", job -> job.getState().getFailing());

        isDown.set(false);
        assertThat(muster("jobs run mail").code()).isZero();

        awaitJob("mail", job -> !job.getState().getFailing());
        assertThat(runs).hasSize(2);
    }

    private record Both(Workload first, Workload second) implements Workload {
        @Override
        public void lead(Ownership ownership) throws Exception {
            first.lead(ownership);
            second.lead(ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) throws Exception {
            first.release(ownership, timeLeft);
            second.release(ownership, timeLeft);
        }
    }

    @Test
    void manyPartitionsAreListedInPagesAndEachRunsOnceForARequest() {
        start(300, Duration.ofDays(1));
        cluster.create("plain", 2, 1);
        awaitJob("mail", JobsClusterTest::hasSucceeded);
        runs.clear();

        assertThat(muster("jobs list").out()).hasLineCount(301);
        ListJobsReply page = list(ListJobsRequest.newBuilder().setSkip(10).setLimit(2));
        assertThat(page.getJobsList()).map(JobInfo::getPartition).containsExactly(10, 11);
        assertThat(page.getHasMore()).isTrue();
        assertThat(list(ListJobsRequest.newBuilder().setAfter(page.getJobs(1))).getJobsList())
                .hasSize(288);
        assertThat(muster("jobs run plain").err()).contains("no owner has reported a periodic job");
        assertThat(muster("jobs run mail/300").err()).contains("has partitions 0 to 299");
        assertThat(muster("jobs run mail --dry-run").out()).contains("300 partitions of mail");

        assertThat(muster("jobs run mail --request-id once").code()).isZero();
        await().atMost(TIMEOUT).until(() -> runs.size() >= 300);
        assertThat(muster("jobs run mail --request-id once").out()).contains("300 partitions of mail");
        assertThat(muster("jobs run mail/7").code()).isZero();

        await().atMost(TIMEOUT).until(() -> runs.size() > 300);
        assertThat(runs).hasSize(301).endsWith("mail/7");
    }
}
