package io.muster.agent.core;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Partition;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.port.CallbackKind;
import io.muster.config.Settings;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LastSeenState;
import io.muster.rpc.v1.RefusalCode;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CopyInventoryTest {
    private static final int ME = AgentRig.ME;
    private static final LocalData EMPTY = new LocalData("data", List.of());
    private static final List<Partition> STORED = List.of(new Partition("log", 3, 0));

    /** An earlier process of this broker has led the replicated partition. */
    private static AgentRig stopped(LocalData data) {
        AgentRig rig = new AgentRig(Settings.DEFAULTS, data);
        rig.log.register(ME, "earlier");
        rig.log.setState(ME, BrokerState.UNFENCED);
        rig.log.failures =
                FailurePolicy.newBuilder().setReplicated(true).setMinReady(1).build();
        rig.log.create("log", StateKind.STATE_DURABLE, 1, ME, ME);
        rig.log.change("log", edit -> edit.leader(NONE), rig.log.state(ME, BrokerState.FENCED));
        return rig;
    }

    private static AgentRig register(AgentRig rig) {
        rig.core.start(rig.nowNs);
        rig.connect();
        rig.log.register(ME, "inc-1");
        rig.feedAll();
        rig.registered(rig.log.epoch(ME));
        rig.pass(10);
        return rig;
    }

    private static List<CopyReport> reports(AgentRig rig) {
        return rig.heartbeats().stream()
                .flatMap(heartbeat -> heartbeat.getCopies().getReportsList().stream())
                .toList();
    }

    @Test
    void aMissingReplicaIsNeitherPreparedNorOfferedUntilTheLogShowsTheLoss() {
        AgentRig rig = register(stopped(EMPTY));
        rig.passWithLease(1500);
        assertThat(rig.calls).isEmpty();
        assertThat(rig.heartbeats()).noneMatch(Heartbeat::getWantsUnfenced);
        assertThat(reports(rig)).singleElement().matches(CopyReport::getAwaitsCorrection);

        rig.refuse(RefusalCode.NOT_CONTROLLER, "deposed", "");
        rig.renewAfterReconnect();
        assertThat(reports(rig)).as("once per session").hasSize(2);

        rig.apply(rig.log.change("log", edit -> edit.ready(ME, false)));
        rig.pass(10);
        assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
        assertThat(rig.heartbeat().getWantsUnfenced()).isTrue();
    }

    @Test
    void nothingWaitsIfTheReplicaIsStoredOrNothingIsDeclared() {
        for (AgentRig rig : List.of(stopped(new LocalData("data", STORED)), stopped(LocalData.UNKNOWN))) {
            assertThat(register(rig).heartbeat().getWantsUnfenced()).isTrue();
            assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
        }
    }

    @Test
    void aRestartedBrokerOpensARestoredReplicaToReportItsPosition() {
        AgentRig rig = stopped(new LocalData("data", STORED));
        rig.log.restore(rig.log.image());
        register(rig).returnAll();
        rig.returnAll();
        rig.pass(10);
        assertThat(rig.heartbeat().getPositionsCount()).isOne();
        assertThat(reports(rig))
                .singleElement()
                .matches(report -> report.getPresence() == Presence.STORED && !report.hasLastSeen());
    }

    @Test
    void aRunningBrokerReportsACopyThatTheRestoreHasForgotten() {
        AgentRig rig = new AgentRig().active();
        rig.apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.apply(rig.log.create("d", StateKind.STATE_DURABLE, 1, 2, 2));
        MetadataImage backup = rig.log.image();
        rig.apply(rig.log.change("d", edit -> edit.addReplica(ME)));
        rig.returnAll();
        rig.apply(rig.log.change("d", edit -> edit.ready(ME, true)));
        long lostOffset = rig.log.image().nextOffset();

        rig.log.restore(backup);
        rig.feedAll();
        rig.pass(10);
        assertThat(rig.calls).isEmpty();
        assertThat(reports(rig))
                .extracting(CopyReport::getLastSeen)
                .containsExactly(LastSeenState.newBuilder()
                        .setOffset(lostOffset)
                        .setComplete(true)
                        .addReplicas(2)
                        .addReplicas(ME)
                        .build());
    }

    @Test
    void dataOfAnotherLogIsNeitherDroppedNorPrepared() {
        AgentRig rig = register(stopped(new LocalData(
                "data",
                List.of(STORED.get(0), new Partition("old", 1, 0)),
                LocalData.Listing.COMPLETE,
                true,
                OptionalLong.of(42),
                id -> {})));
        assertThat(rig.sent.get(0).getRegister().getLogId()).isEqualTo(42);
        assertThat(rig.core.failure()).hasMessageContaining("metadata log 42");
        assertThat(rig.calls).isEmpty();
    }

    @Test
    void noCallIsMadeUnlessTheLogIdIsStored() {
        AgentRig rig = register(stopped(
                new LocalData("data", STORED, LocalData.Listing.COMPLETE, true, OptionalLong.empty(), id -> {
                    throw new MusterException(ErrorCode.FAILED_PRECONDITION, "disk full");
                })));
        assertThat(rig.core.failure()).hasMessageContaining("disk full");
        assertThat(rig.calls).isEmpty();
    }

    @Test
    void orphansOfAnotherLogDirAreKept() {
        AgentRig rig = register(stopped(new LocalData(
                "data",
                List.of(STORED.get(0), new Partition("old", 1, 0)),
                LocalData.Listing.COMPLETE,
                false,
                OptionalLong.empty(),
                id -> {})));
        assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
    }
}
