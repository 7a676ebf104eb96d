package io.muster.client.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.restart.RestartReport.End;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.PartitionStatus;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.RolloutStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("applications-4")
class RollingRestartTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(300);

    private final List<String> waits = new ArrayList<>();
    private FakeCluster cluster;
    private MusterAdmin admin;

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster();
        admin = MusterAdmin.connect(cluster.address());
    }

    @AfterEach
    void stop() {
        admin.close();
        cluster.close();
    }

    private RestartReport run(Duration timeout, BrokerRestarter restarter) {
        RestartListener listener = (step, brokers, waitsFor) -> {
            waits.add(waitsFor);
            if (!waitsFor.isEmpty()) {
                cluster.unready.clear();
            }
        };
        return new RollingRestart(admin, restarter, listener, timeout).run(cluster.plan(RestartScope.ALL));
    }

    private void restart(BrokerInfo broker) {
        cluster.events.add("restart " + broker.getId());
        cluster.put(broker.getId(), BrokerState.UNFENCED, "second");
    }

    @Test
    void eachBrokerIsInMaintenanceWhileItRestarts() {
        RestartReport report = run(LONG, (broker, limit) -> restart(broker));

        assertThat(report.end()).as(report.reason()).isEqualTo(End.DONE);
        assertThat(report.restarted()).containsExactly(1, 2, 3);
        assertThat(cluster.events)
                .containsExactly(
                        "begin 57 on [1]",
                        "restart 1",
                        "cancel 57",
                        "begin 58 on [2]",
                        "restart 2",
                        "cancel 58",
                        "begin 59 on [3]",
                        "restart 3",
                        "cancel 59");
    }

    private void reportUnserved(int id, ReplicaStatus.State state) {
        cluster.observed.put(
                id,
                PartitionStatus.newBuilder()
                        .setService(PartitionStatus.Service.UNSERVED)
                        .addReplicas(ReplicaStatus.newBuilder().setBrokerId(id).setState(state))
                        .build());
    }

    private void assertStopsAtTheFirstBroker(Runnable fault, String reason) {
        Answers.await(admin.listBrokers()); // connects before the short timeout starts
        RestartReport report = run(SHORT, (broker, limit) -> {
            restart(broker);
            fault.run();
        });

        assertThat(report.reason()).contains(reason);
        assertThat(report.end()).isEqualTo(End.NOT_BACK);
        assertThat(cluster.events).doesNotContain("restart 2");
    }

    @Test
    void stopsAtABrokerThatLeadsButDoesNotServe() {
        assertStopsAtTheFirstBroker(
                () -> reportUnserved(1, ReplicaStatus.State.FAILING),
                "broker 1 does not serve 1 of the partitions that it should lead, such as orders/1");
    }

    @Test
    void stopsAtAReplicaThatOnlyTheLogListsAsReady() {
        assertStopsAtTheFirstBroker(() -> reportUnserved(1, ReplicaStatus.State.PREPARING), "broker 1 is not ready");
    }

    @Test
    void stopsAtABrokerWhoseFailedLeadMovedToAnother() {
        assertStopsAtTheFirstBroker(() -> cluster.failedToLead.add(1), "broker 1 does not serve 1");
    }

    @ParameterizedTest
    @EnumSource(value = NeverServed.Stage.class, mode = EnumSource.Mode.EXCLUDE, names = "UNRECOGNIZED")
    void stopsAtABrokerWhoseFailedPartitionsHaveLeftIt(NeverServed.Stage stage) {
        assertStopsAtTheFirstBroker(
                () -> cluster.neverServes(1, stage), "roker 1 has not served orders since it started");
    }

    @Test
    void stopsAtAGateThatHasFailedItsRetry() {
        assertStopsAtTheFirstBroker(
                () -> cluster.gate(1, RolloutStatus.State.FAILED_AGAIN),
                "Broker 1 has not passed the rollout gate: orders/7 has failed");
    }

    /** Each poll takes longer than the timeout. */
    @ParameterizedTest
    @EnumSource(names = {"WAITING", "FAILED"})
    void waitsForTheGateBeyondItsTimeoutAndThroughAFailover(RolloutStatus.State closed) {
        Answers.await(admin.listBrokers());
        Iterator<Runnable> changes = List.<Runnable>of(
                        () -> {}, () -> cluster.silence(1), () -> cluster.gate(1, RolloutStatus.State.PROVISIONAL))
                .iterator();
        RestartListener listener = (step, brokers, waitsFor) -> {
            if (!waitsFor.isEmpty()) {
                assertThat(cluster.events).doesNotContain("restart 2");
                changes.next().run();
            }
        };
        BrokerRestarter restarter = (broker, limit) -> {
            restart(broker);
            cluster.gate(broker.getId(), broker.getId() == 1 ? closed : RolloutStatus.State.PASSED);
        };

        RestartReport report =
                new RollingRestart(admin, restarter, listener, SHORT).run(cluster.plan(RestartScope.ALL));

        assertThat(report.end()).as(report.reason()).isEqualTo(End.DONE);
        assertThat(changes).isExhausted();
    }

    /** Broker 1 serves all its partitions. The fault occurs while its gate is still closed, which then opens. */
    private RestartReport runWithFaultAtTheGate(Runnable fault) {
        Answers.await(admin.listBrokers());
        RestartListener listener = (step, brokers, waitsFor) -> {
            if (waitsFor.contains("rollout gate")) {
                cluster.gate(1, RolloutStatus.State.PASSED);
                fault.run();
            }
        };
        BrokerRestarter restarter = (broker, limit) -> {
            restart(broker);
            cluster.gate(
                    broker.getId(), broker.getId() == 1 ? RolloutStatus.State.WAITING : RolloutStatus.State.PASSED);
        };
        return new RollingRestart(admin, restarter, listener, SHORT).run(cluster.plan(RestartScope.ALL));
    }

    @Test
    void doesNotWaitAgainForPartitionsThatWereAllServed() {
        RestartReport report = runWithFaultAtTheGate(() -> cluster.failedToLead.add(1));

        assertThat(report.end()).as(report.reason()).isEqualTo(End.DONE);
    }

    @Test
    void doesNotWaitForAPartitionThatFailedElsewhereDuringTheRestart() {
        Answers.await(admin.listBrokers());
        RestartReport report = run(SHORT, (broker, limit) -> {
            restart(broker);
            cluster.gate(broker.getId(), RolloutStatus.State.PASSED);
            cluster.failedToLead.add(broker.getId());
        });

        assertThat(report.end()).as(report.reason()).isEqualTo(End.DONE);
    }

    @Test
    void stopsAtAPartitionThatFailsOnTheNewProcessAlthoughTheGatePasses() {
        Answers.await(admin.listBrokers());
        RestartListener listener = (step, brokers, waitsFor) -> {
            if (step == RestartStep.TAKE_BACK) {
                cluster.gate(1, RolloutStatus.State.PASSED);
                cluster.failedToLead.add(1);
            }
        };
        BrokerRestarter restarter = (broker, limit) -> {
            restart(broker);
            cluster.gate(1, RolloutStatus.State.WAITING);
        };

        RestartReport report =
                new RollingRestart(admin, restarter, listener, SHORT).run(cluster.plan(RestartScope.ALL));

        assertThat(report.reason()).contains("broker 1 does not serve 1");
    }

    @Test
    void stillChecksForFailuresAfterAllWereServed() {
        RestartReport report = runWithFaultAtTheGate(() -> cluster.neverServes(1, NeverServed.Stage.FAILED_AGAIN));

        assertThat(report.reason()).contains("Broker 1 has not served orders");
    }

    @Test
    void aRollbackBeginsWithAFailedGate() {
        cluster.gate(2, RolloutStatus.State.FAILED);

        assertThat(run(LONG, (broker, limit) -> restart(broker)).restarted()).containsExactly(2, 1, 3);
    }

    @Test
    void doesNotWaitForAReplicaThatTheNewProcessCannotRun() {
        RestartReport report = run(LONG, (broker, limit) -> {
            restart(broker);
            cluster.handlesOnly(broker.getId(), "invoices");
            cluster.unready.add(broker.getId());
        });

        assertThat(report.restarted()).containsExactly(1, 2, 3);
    }

    @Test
    void aRollbackBeginsWithTheBrokenBroker() {
        cluster.neverServes(3, NeverServed.Stage.FAILED_AGAIN);

        assertThat(run(LONG, (broker, limit) -> restart(broker)).restarted()).containsExactly(3, 1, 2);
    }

    @Test
    void stopsAtASilentBroker() {
        assertStopsAtTheFirstBroker(() -> cluster.silence(1), "broker 1 is UNFENCED, silent");
    }

    @Test
    void aPartitionThatWasAlreadyUnservedDoesNotStopIt() {
        reportUnserved(1, ReplicaStatus.State.FAILING);

        assertThat(run(LONG, (broker, limit) -> restart(broker)).end()).isEqualTo(End.DONE);
    }

    @Test
    void waitsForReplicasThroughAnElection() {
        RestartReport report = run(LONG, (broker, limit) -> {
            restart(broker);
            if (broker.getId() == 3) {
                cluster.failures.set(2);
                cluster.unready.add(3);
            }
        });

        assertThat(report.end()).as(report.reason()).isEqualTo(End.DONE);
        assertThat(waits).contains("broker 3 is not ready for 1 of its partitions, such as orders/3");
    }

    @Test
    void whatCannotStopIsNotTouched() {
        cluster.objection = "orders/1 would have no leader";

        RestartReport report = run(SHORT, (broker, limit) -> restart(broker));

        assertThat(report.end()).isEqualTo(End.NOT_STOPPED);
        assertThat(report.reason())
                .isEqualTo("Broker 1 could not be stopped within 300 ms: orders/1 would have no leader.");
        assertThat(report.restarted()).isEmpty();
        assertThat(waits).contains("orders/1 would have no leader");
        assertThat(cluster.events).isEmpty();
    }

    @Test
    void aBrokerThatStaysAwayStaysInMaintenance() {
        RestartReport report = run(SHORT, (broker, limit) -> {
            if (broker.getId() == 2) {
                cluster.put(2, BrokerState.FENCED, "first");
            } else {
                restart(broker);
            }
        });

        assertThat(report.end()).isEqualTo(End.NOT_BACK);
        assertThat(report.reason()).isEqualTo("After 300 ms, broker 2 has not restarted.");
        assertThat(report.restarted()).containsExactly(1, 2);
        assertThat(report.missing()).containsExactly(2);
        assertThat(report.maintenance()).map(OperationInfo::getId).hasValue(58L);
        assertThat(cluster.events).doesNotContain("cancel 58");
    }

    @Test
    void afterACommandThatDidNothingTheBrokerWorksOnAndIsToBeRestarted() {
        RestartReport report = run(LONG, (broker, limit) -> {
            throw new IOException("exit code 127");
        });

        assertThat(report.end()).isEqualTo(End.NOT_RESTARTED);
        assertThat(report.reason()).isEqualTo("Broker 1 was not restarted: exit code 127");
        assertThat(report.restarted()).isEmpty();
        assertThat(report.maintenance()).isEmpty();
        assertThat(cluster.events).containsExactly("begin 57 on [1]", "cancel 57");
    }

    @Test
    void anInterruptEndsItBetweenTwoBrokersToo() {
        RestartReport report = run(LONG, (broker, limit) -> {
            restart(broker);
            Thread.currentThread().interrupt();
        });

        assertThat(report.end()).isEqualTo(End.INTERRUPTED);
        assertThat(report.restarted()).containsExactly(1);
        assertThat(report.maintenance()).isEmpty();
        assertThat(cluster.events).endsWith("cancel 57");
    }

    @Test
    void aPlanWithProblemsIsRefused() {
        cluster.put(2, BrokerState.FENCED, "first");

        assertThatThrownBy(() -> run(LONG, (broker, limit) -> restart(broker)))
                .hasMessageContaining("Broker 2 is FENCED");
        assertThat(cluster.events).isEmpty();
        assertThat(cluster.plan(new RestartScope(Set.of(), Set.of(2), 1)).problems())
                .isEmpty();
    }
}
