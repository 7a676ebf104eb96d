package io.muster.agent.core;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.config.Settings;
import io.muster.log.v1.BrokerInventoryRecord;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.Inventory;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourceCopies;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.Heartbeat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The agent's part in first writes, empty logs, missing files and forgotten copies. */
class DataEvidenceTest {
    private static final int ME = AgentRig.ME;

    /** Makes the calls that are due, and lists those that reach an application with this position. */
    private static List<String> work(AgentRig rig, Supplier<LogPosition> position) throws Exception {
        List<String> calls = new ArrayList<>();
        Workload workload = new Workload() {
            @Override
            public void replicasChanged(ReplicaView view) {
                calls.add("view");
            }

            @Override
            public LogPosition position(Partition partition) {
                return position.get();
            }

            @Override
            public void lead(Ownership ownership) {}

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        };
        while (!rig.calls.isEmpty()) {
            Callback call = rig.calls.get(0);
            if (call instanceof Callback.ReplicasChanged changed) {
                changed.view().tell(workload);
            } else {
                calls.add(call.kind().name());
            }
            rig.returns(call, null);
        }
        return calls;
    }

    private static List<CopyReport> reports(AgentRig rig) {
        rig.passWithLease(600);
        return rig.heartbeats().stream()
                .flatMap(heartbeat -> heartbeat.getCopies().getReportsList().stream())
                .toList();
    }

    private static AgentRig openingWrittenLog() {
        AgentRig rig = new AgentRig().replicating(ME);
        rig.apply(rig.log.change("log", edit -> edit.written(true)));
        return rig;
    }

    @Test
    void theFirstWriteIsReportedUntilTheImageShowsIt() {
        AgentRig rig = new AgentRig().replicating(ME);
        rig.apply(rig.log.change("log", edit -> edit.ready(2, false)));
        rig.finishCalls();
        rig.owned().readySet().track(0, 0, Duration.ofSeconds(2)).appended(1);
        rig.core.ownershipChanged(rig.changed.get(0), rig.nowNs);

        rig.apply(rig.log.change("log", edit -> edit.leader(NONE).releasing(ME)));
        rig.finishCalls();
        assertThat(rig.heartbeatsDuring(1500))
                .as("even after a revoke")
                .anyMatch(heartbeat -> heartbeat.getWrittenCount() == 1);

        rig.apply(rig.log.change("log", edit -> edit.written(true)));
        assertThat(rig.heartbeatsDuring(1500)).allMatch(heartbeat -> heartbeat.getWrittenCount() == 0);
    }

    @Test
    void anUnacknowledgedWriteIsNotReported() {
        AgentRig rig = new AgentRig().replicating(ME);

        rig.finishCalls();
        rig.owned().readySet().track(0, 0, Duration.ofSeconds(20)).appended(1);
        rig.core.ownershipChanged(rig.changed.get(0), rig.nowNs);

        assertThat(rig.heartbeatsDuring(1500)).allMatch(heartbeat -> heartbeat.getWrittenCount() == 0);
    }

    @Test
    void anEmptyLogOfAWrittenPartitionNeitherLeadsNorFollowsUntilTheImageShowsIt() throws Exception {
        AgentRig rig = openingWrittenLog();
        assertThat(work(rig, () -> new LogPosition(0, 0))).containsExactly("PREPARE");
        assertThat(reports(rig)).singleElement().matches(CopyReport::getAwaitsCorrection);

        rig.apply(rig.log.change("log", edit -> edit.leader(2).ready(ME, false)));
        assertThat(work(rig, () -> new LogPosition(0, 0))).containsExactly("view");
        rig.apply(rig.log.change("log", edit -> edit.ready(ME, true)));
        assertThat(work(rig, () -> new LogPosition(0, 0)))
                .as("only an unused log is checked")
                .containsExactly("view");
    }

    /** The image waits for the log of this broker, which has restarted. */
    private static AgentRig restarted(LocalData data, UnaryOperator<PartitionEdit> last) {
        AgentRig rig = new AgentRig(Settings.DEFAULTS, data);
        rig.log.register(ME, "earlier");
        rig.log.setState(ME, BrokerState.UNFENCED);
        rig.log.failures =
                FailurePolicy.newBuilder().setReplicated(true).setMinReady(1).build();
        rig.log.create("log", StateKind.STATE_DURABLE, 1, ME, ME);
        rig.log.change(
                "log",
                edit -> last.apply(edit.leader(NONE).ready(ME, false).written(true)),
                rig.log.state(ME, BrokerState.FENCED));
        return rig.active();
    }

    @Test
    void anUncleanStopExplainsAnEmptyLogOnlyIfItIsListed() throws Exception {
        AgentRig unlisted = restarted(LocalData.UNKNOWN, edit -> edit.unflushed(ME, true));
        assertThat(work(unlisted, () -> new LogPosition(0, 0))).containsExactly("PREPARE");
        assertThat(reports(unlisted)).singleElement().matches(CopyReport::getAwaitsCorrection);

        Partition log =
                new Partition("log", unlisted.log.at("log", 0).resource().id(), 0);
        AgentRig listed = restarted(new LocalData("data", List.of(log)), edit -> edit.unflushed(ME, true));
        assertThat(work(listed, () -> new LogPosition(0, 0))).containsExactly("PREPARE", "view");
        assertThat(reports(listed)).isEmpty();
    }

    @Test
    void anAwaitedLogIsAskedAgainUntilItHasEntries() throws Exception {
        AgentRig rig = restarted(LocalData.UNKNOWN, edit -> edit.missing(ME, true));
        work(rig, () -> new LogPosition(0, 0));
        rig.passWithLease(2500);
        assertThat(work(rig, () -> new LogPosition(3, 7))).containsExactly("view");

        assertThat(rig.heartbeatsDuring(5000))
                .flatMap(Heartbeat::getPositionsList)
                .last()
                .matches(end -> end.getPosition() == 7);
        assertThat(rig.calls).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogIdShowsThatDataOfAnotherLogDirBelongsToThisLog(boolean hasLogId) {
        OptionalLong logId = hasLogId ? OptionalLong.of(0) : OptionalLong.empty();
        AgentRig rig = new AgentRig(
                Settings.DEFAULTS,
                new LocalData(
                        "data",
                        List.of(new Partition("gone", 0, 0)),
                        LocalData.Listing.COMPLETE,
                        false,
                        logId,
                        id -> {}));

        assertThat(rig.active().heartbeats())
                .filteredOn(Heartbeat::hasCopies)
                .isNotEmpty()
                .allMatch(heartbeat -> heartbeat.getCopies().getOtherLogDir() != hasLogId);
    }

    @Test
    void aLogWithEntriesOrWithoutAKnownPositionLeads() throws Exception {
        List<Supplier<LogPosition>> positions = List.of(() -> new LogPosition(3, 1), () -> null, () -> {
            throw new IllegalStateException("no view yet");
        });
        for (Supplier<LogPosition> position : positions) {
            assertThat(work(openingWrittenLog(), position)).containsExactly("PREPARE", "view", "LEAD");
        }
    }

    @Test
    void withoutPositionsNoPrepareCreatesTheFilesThatThePartitionWaitsFor() {
        AgentRig rig = new AgentRig(Settings.DEFAULTS, new LocalData("data", List.of()));
        rig.log.register(ME, "earlier");
        rig.log.setState(ME, BrokerState.UNFENCED);
        rig.log.create("d", StateKind.STATE_DURABLE, 1, ME, ME);
        rig.log.change(
                "d",
                edit -> edit.leader(NONE).ready(ME, false).missing(ME, true),
                rig.log.state(ME, BrokerState.FENCED));
        assertThat(rig.active().calls).isEmpty();

        rig.apply(rig.log.change("d", edit -> edit.ready(ME, true).leader(ME)));
        assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
    }

    /** This broker has got a copy of "d/0" after the backup. Broker 2 leads it since the restore. */
    private static AgentRig withForgottenCopy() {
        return withForgottenCopy(new AgentRig().active());
    }

    private static AgentRig withForgottenCopy(AgentRig rig) {
        rig.apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.apply(rig.log.create("d", StateKind.STATE_DURABLE, 1, 2, 2));
        MetadataImage backup = rig.log.image();
        rig.apply(rig.log.change("d", edit -> edit.addReplica(ME)));
        rig.finishCalls();
        rig.log.restore(backup);
        rig.feedAll();
        assertThat(reports(rig))
                .singleElement()
                .matches(report -> report.getResource().equals("d"));

        rig.apply(rig.log.change("d", edit -> edit.leader(2), rig.log.state(2, BrokerState.UNFENCED)));
        recordForgotten(rig, rig.log.at("d", 0).resource().id());
        return rig;
    }

    private static void recordForgotten(AgentRig rig, long resourceId) {
        Inventory.Builder inventory = Inventory.newBuilder()
                .setGeneration(Generation.of(rig.log.image().nextOffset()))
                .addForgotten(ResourceCopies.newBuilder()
                        .setResource("d")
                        .setResourceId(resourceId)
                        .addPartitions(0));
        rig.apply(rig.log.append(
                Record.newBuilder()
                        .setBrokerInventory(BrokerInventoryRecord.newBuilder()
                                .setBrokerId(ME)
                                .setBrokerEpoch(rig.log.epoch(ME))
                                .setInventory(inventory))
                        .build(),
                rig.log.state(ME, BrokerState.UNFENCED)));
    }

    @Test
    void aMoveNeitherOverwritesNorDropsAForgottenCopy() {
        AgentRig rig = withForgottenCopy();
        rig.apply(rig.log.change("d", edit -> edit.addReplica(ME)));
        assertThat(rig.heartbeatsDuring(5000))
                .as("it asks for another target")
                .anyMatch(heartbeat -> heartbeat.getBecameUnreadyCount() == 1);

        rig.apply(rig.log.change("d", edit -> edit.dropReplica(ME)));
        assertThat(reports(rig)).allMatch(report -> report.getResource().equals("d"));
        assertThat(rig.calls).isEmpty();
    }

    @Test
    void aForgottenLogThatIsStillOpenFollowsNoLeaderUntilItIsElected() {
        AgentRig rig = new AgentRig().active();
        rig.log.failures =
                FailurePolicy.newBuilder().setReplicated(true).setMinReady(1).build();
        withForgottenCopy(rig);

        rig.apply(rig.log.change("d", edit -> edit.addReplica(ME)));

        assertThat(rig.calls).isEmpty();
        assertThat(rig.heartbeatsDuring(5000))
                .as("it asks for another target")
                .anyMatch(heartbeat -> heartbeat.getBecameUnreadyCount() == 1);

        rig.apply(rig.log.change("d", edit -> edit.ready(ME, true).leader(ME)));
        rig.finishCalls();
        assertThat(rig.owned().partition().resource()).isEqualTo("d");
    }

    @Test
    void aNewResourceOfTheSameNameDoesNotOverwriteAForgottenCopy() {
        AgentRig rig = withForgottenCopy();
        rig.apply(rig.log.delete("d"));
        rig.apply(rig.log.create("d", StateKind.STATE_DURABLE, 2, 2, 2, ME));

        assertThat(rig.calls).singleElement().matches(call -> call.partition().number() == 1);
    }

    @Test
    void deletingAnotherResourceOfTheSameNameDoesNotDropAForgottenCopy() {
        AgentRig rig = new AgentRig().active();

        rig.apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.apply(rig.log.create("d", StateKind.STATE_DURABLE, 2, 2, 2, ME));
        rig.finishCalls();
        recordForgotten(rig, rig.log.at("d", 0).resource().id() + 1000);

        rig.apply(rig.log.delete("d"));

        assertThat(rig.callKinds()).containsExactly(CallbackKind.DROP);
        assertThat(rig.call().partition().number()).isEqualTo(1);
    }

    @Test
    void anOperatorMayElectAForgottenCopy() {
        AgentRig rig = withForgottenCopy();
        rig.apply(
                rig.log.change("d", edit -> edit.addReplica(ME).ready(ME, true).leader(ME)));

        assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
    }
}
