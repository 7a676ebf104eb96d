package io.muster.controller.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.submit.Submitter;
import io.muster.rpc.v1.EntryRef;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LoadReport;
import io.muster.rpc.v1.LossesRecorded;
import io.muster.rpc.v1.LostReplica;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.Released;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReportQueueTest {
    private static final PartitionRefs MUCH = PartitionRefs.newBuilder()
            .setResourceId(1)
            .addAllPartitions(
                    IntStream.range(1 << 21, (1 << 21) + 300_000).boxed().toList())
            .build();

    private final List<CompletableFuture<Object>> asked = new ArrayList<>();
    private final List<String> names = new ArrayList<>();
    private final ReportBudget budget = new ReportBudget();

    private final Submitter slow = new Submitter() {
        @Override
        @SuppressWarnings("unchecked")
        public <R> CompletionStage<R> submit(Command<R> command) {
            CompletableFuture<Object> answer = new CompletableFuture<>();
            asked.add(answer);
            names.add(command.name());
            return (CompletionStage<R>) answer;
        }
    };

    private ReportQueue reports() {
        return new ReportQueue(1, 7, () -> Parking.DEFAULTS, slow, budget, refusal -> {});
    }

    private static boolean tell(ReportQueue reports) {
        boolean taken = reports.add(Heartbeat.newBuilder().addBecameReady(MUCH).build(), List.of());
        reports.bring();
        return taken;
    }

    @Test
    void manyLeavesAndTheirReleasesShareTwoCommands() {
        ReportQueue reports = reports();
        for (int i = 1; i <= 100; i++) {
            Heartbeat heartbeat = Heartbeat.newBuilder()
                    .addLeftElections(EntryRef.newBuilder().setName("role-" + i).setId(i))
                    .addReleased(Released.newBuilder().setResourceId(i))
                    .build();
            assertThat(reports.add(heartbeat, List.of())).isTrue();
        }
        reports.bring();
        asked.get(0).complete(true);
        asked.get(1).complete(true);

        assertThat(asked).hasSize(2);
        assertThat(budget.bytes()).isZero();
    }

    @Test
    void aReleaseDoesNotWaitBehindLoadsThatTheControllerPostpones() {
        ReportQueue reports = reports();
        Heartbeat loads =
                Heartbeat.newBuilder().addLoads(LoadReport.getDefaultInstance()).build();
        reports.add(loads, List.of());
        reports.add(loads, List.of());
        reports.bring();
        reports.add(
                Heartbeat.newBuilder()
                        .addReleased(Released.newBuilder().setResourceId(1))
                        .build(),
                List.of());
        reports.add(
                Heartbeat.newBuilder()
                        .addBecameUnready(PartitionRefs.getDefaultInstance())
                        .build(),
                List.of());
        reports.bring();
        assertThat(names).containsExactly("report-loads", "report-released");

        asked.get(1).complete(true);
        assertThat(names).hasSize(2);
        asked.get(0).complete(true);
        asked.get(2).complete(true);
        asked.get(3).complete(true);
        assertThat(names).containsExactly("report-loads", "report-released", "report-loads", "report-ready");
        assertThat(budget.bytes()).isZero();
    }

    @Test
    void reportsThatWaitAreBoundedInBytes() {
        ReportQueue reports = reports();
        int taken = 0;
        while (tell(reports)) {
            taken++;
            assertThat((long) taken * MUCH.getSerializedSize())
                    .isLessThanOrEqualTo(ReportQueue.MAX_WAITING_BYTES + MUCH.getSerializedSize());
        }
        assertThat(taken).isPositive();
        assertThat(budget.bytes()).isEqualTo((long) taken * MUCH.getSerializedSize());

        asked.get(0).complete(true);
        assertThat(tell(reports)).as("room again").isTrue();
    }

    @Test
    void allSessionsTogetherAreBoundedAndOneThatEndsGivesBackWhatItHad() {
        List<ReportQueue> sessions = new ArrayList<>();
        while (budget.hasRoom()) {
            ReportQueue more = reports();
            sessions.add(more);
            while (tell(more)) {
                assertThat(budget.bytes()).isLessThan(2 * ReportBudget.MAX_BYTES);
            }
        }
        ReportQueue last = reports();
        assertThat(tell(last)).as("one that has none waiting").isTrue();
        assertThat(tell(last)).isFalse();

        sessions.forEach(ReportQueue::close);
        assertThat(tell(last)).isTrue();
        last.close();
        asked.forEach(answer -> answer.complete(true));
        assertThat(budget.bytes()).isZero();
    }

    @Test
    void aLossIsRetriedUntilItIsCommittedAndOnlyThenAcknowledged() {
        ReportQueue reports = reports();
        reports.add(
                Heartbeat.newBuilder()
                        .addLostReplicas(LostReplica.newBuilder().setReportId(4))
                        .build(),
                List.of());
        reports.bring();
        asked.get(0).completeExceptionally(new IllegalStateException("failed"));
        reports.bring();
        assertThat(reports.lossesRecorded()).isNull();

        asked.get(1).complete(90L);

        assertThat(reports.lossesRecorded())
                .isEqualTo(
                        LossesRecorded.newBuilder().setReportId(4).setOffset(90).build());
    }
}
