package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.JobFigures;
import io.muster.agent.core.port.JobUpdate;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.agent.core.report.JobReports;
import io.muster.agent.core.rollout.FailingJobs;
import io.muster.rpc.v1.JobOrder;
import io.muster.rpc.v1.JobReport;
import io.muster.rpc.v1.JobState;
import io.muster.rpc.v1.StatusUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class JobReportsTest {
    private static final JobState IDLE = JobState.newBuilder()
            .setSchedule("pause 1s")
            .setLastSuccessMs(1_900_000_000_000L)
            .build();
    private static final JobState FAILING =
            IDLE.toBuilder().setFailures(1).setFailing(true).build();

    private final Map<String, Supplier<JobFigures>> meters = new HashMap<>();
    private final List<Integer> ordered = new ArrayList<>();
    private long nowNs;

    private final JobReports reports = new JobReports(
            () -> nowNs,
            Runnable::run,
            new AgentListener() {
                @Override
                public void jobsBegan(String resource, Supplier<JobFigures> figures) {
                    meters.put(resource, figures);
                }

                @Override
                public void jobsEnded(String resource) {
                    meters.remove(resource);
                }
            },
            new FailingJobs());

    private List<OwnershipHandle> lead(int partitions) {
        List<OwnershipHandle> owned = new AgentRig()
                .leading(partitions, AgentRig.ME).core.ownerships().stream()
                        .map(OwnershipHandle.class::cast)
                        .toList();
        owned.forEach(ownership -> change(ownership, IDLE));
        return owned;
    }

    private void change(OwnershipHandle ownership, JobState state) {
        reports.changed(
                ownership,
                new JobUpdate(
                        this,
                        state,
                        true,
                        state.getFailures(),
                        true,
                        Duration.ofSeconds(10),
                        () -> ordered.add(ownership.partition().number())));
    }

    private StatusUpdate heartbeat() {
        StatusUpdate.Builder update = StatusUpdate.newBuilder();
        reports.fill(update);
        return update.build();
    }

    @Test
    void aJobThatHasRunIsReportedBeforeOneThatHasNot() {
        OwnershipHandle ownership = (OwnershipHandle)
                new AgentRig().leading(1, AgentRig.ME).core.ownerships().getFirst();
        JobState daily = JobState.newBuilder().setSchedule("pause 24h").build();
        reports.changed(ownership, new JobUpdate("daily", daily, false, 0, true, null, () -> {}));
        assertThat(heartbeat().getJobs(0).getHasRun()).isFalse();

        change(ownership, IDLE);

        assertThat(heartbeat().getJobsList()).singleElement().satisfies(report -> {
            assertThat(report.getHasRun()).isTrue();
            assertThat(report.getState()).isEqualTo(IDLE);
        });
    }

    @Test
    void heartbeatsStaySmallAndAFailureOvertakesBusyJobs() {
        List<OwnershipHandle> owned = lead(5_000);
        Set<Integer> reported = new HashSet<>();
        for (int beat = 1; reported.size() < owned.size(); beat++) {
            StatusUpdate update = heartbeat();
            update.getJobsList().forEach(job -> reported.add(job.getPartition()));
            assertThat(update.getSerializedSize()).isLessThan(100_000);
            assertThat(update.getOmitsJobs()).isEqualTo(reported.size() < owned.size());
            assertThat(beat).isLessThan(10);
        }
        assertThat(heartbeat().getJobsList()).isEmpty();

        owned.forEach(ownership ->
                change(ownership, IDLE.toBuilder().setLastStartMs(1).build()));
        change(owned.get(4_999), FAILING);

        StatusUpdate update = heartbeat();
        assertThat(update.getJobs(0).getState()).isEqualTo(FAILING);
        assertThat(update.getSerializedSize()).isLessThan(12_000);
        assertThat(update.getOmitsJobs()).isFalse();
    }

    @Test
    void aNewSessionGetsEveryJobAndTheLastRunOutlastsTheRelease() {
        List<OwnershipHandle> owned = lead(2);
        heartbeat();
        reports.repeatAll();
        assertThat(heartbeat().getJobsList()).hasSize(2);

        OwnershipHandle leaving = owned.get(0);
        leaving.refuseActions();
        change(leaving, FAILING);
        reports.released(leaving, ReleaseOutcome.HANDED_OVER, 0);
        change(leaving, IDLE);

        assertThat(heartbeat().getJobsList()).map(JobReport::getState).containsExactly(FAILING);
        assertThat(reports.failingCount()).isZero();
    }

    @Test
    void anOrderIsObeyedOnceAndOnlyByTheOwnershipsBeforeIt() {
        OwnershipHandle first = lead(3).get(0);
        JobOrder.Builder order =
                JobOrder.newBuilder().setResourceId(first.partition().resourceId());

        reports.ordered(List.of(order.setOffset(first.epoch()).build()));
        assertThat(ordered).isEmpty();
        JobOrder one = order.setOffset(1_000).setPartition(1).build();
        reports.ordered(List.of(one));
        reports.ordered(List.of());
        reports.ordered(List.of(one));
        assertThat(ordered).containsExactly(1);
        assertThat(heartbeat().getTakenJobOrdersList()).containsExactly(1_000L);
        reports.ordered(List.of(order.setOffset(999).clearPartition().build()));
        assertThat(ordered).containsExactlyInAnyOrder(1, 0, 1, 2);
    }

    @Test
    void aResourceHasMetersWhileOneOfItsJobsIsLed() {
        List<OwnershipHandle> owned = lead(2);
        Supplier<JobFigures> figures = Objects.requireNonNull(meters.get("orders"));
        assertThat(figures.get()).isEqualTo(new JobFigures(IDLE.getLastSuccessMs(), 0, 0));

        nowNs += Duration.ofSeconds(25).toNanos();
        change(owned.get(0), FAILING.toBuilder().setLastSuccessMs(5).build());
        assertThat(figures.get())
                .isEqualTo(new JobFigures(5, 1, Duration.ofSeconds(15).toNanos()));
        assertThat(reports.failingCount()).isOne();

        reports.released(owned.get(0), ReleaseOutcome.HANDED_OVER, 0);
        assertThat(meters).hasSize(1);
        reports.released(owned.get(1), ReleaseOutcome.HANDED_OVER, 0);
        assertThat(meters).isEmpty();
    }
}
