package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.OptionalReleases;
import io.muster.rpc.v1.PartitionRefs;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Balancing waits for a guarded action, until the move is cancelled or something fails. */
class AgentOptionalMoveTest {
    private final AgentRig rig = new AgentRig().leading(1, ME, 2);
    private final Ownership ownership = rig.owned();

    private void controllerSays(boolean isOptional) {
        OptionalReleases.Builder answer =
                OptionalReleases.newBuilder().setOffset(rig.log.image().nextOffset());
        if (isOptional) {
            answer.addPartitions(PartitionRefs.newBuilder()
                    .setResourceId(ownership.partition().resourceId())
                    .addPartitions(0));
        }
        rig.optionalReleases = answer.build();
    }

    private void revoke() {
        rig.apply(rig.log.change("orders", edit -> edit.leader(NONE).releasing(ME)));
    }

    private Ownership.Hold waitingMove() {
        Ownership.Hold action = ownership.hold();
        revoke();
        controllerSays(true);
        assertThat(acknowledgesWithin(10_000)).isFalse();
        rig.returnAll();
        assertThat(rig.heartbeatsDuring(60_000))
                .allMatch(heartbeat -> heartbeat.getReleasedCount() == 0 && heartbeat.getBecameUnreadyCount() == 0);
        return action;
    }

    private boolean acknowledgesWithin(long ms) {
        return rig.heartbeatsDuring(ms).stream().anyMatch(heartbeat -> heartbeat.getReleasedCount() > 0);
    }

    private void drain() {
        revoke();
        controllerSays(true);
        OptionalReleases listed = Objects.requireNonNull(rig.optionalReleases);
        rig.optionalReleases = listed.toBuilder()
                .clearPartitions()
                .addAllDraining(listed.getPartitionsList())
                .build();
    }

    @Test
    void aDrainWaitsBeyondTheActionLimitAndKeepsTheLease() {
        ownership.hold();
        drain();
        rig.passWithLease(600);
        rig.returnAll();

        assertThat(acknowledgesWithin(400_000)).isFalse();
        assertThat(rig.core.hasLease()).isTrue();
    }

    @Test
    void aFailureEndsTheWaitOfADrain() {
        ownership.hold();
        drain();
        rig.core.failReplica(ownership.partition(), false, "its job hangs", rig.nowNs);
        assertThat(acknowledgesWithin(3_100)).isTrue();
    }

    @Test
    void theAgeOfAHungActionIsReportedUntilItEnds() {
        Ownership.Hold hung = ownership.hold();
        rig.passWithLease(40_000);
        assertThat(rig.core.oldestActionNs() / 1_000_000).isBetween(39_000L, 40_000L);
        assertThat(rig.heartbeat().getLongActionAgesMs(0)).isBetween(38_500L, 40_000L);

        hung.close();
        rig.passWithLease(1_000);
        assertThat(rig.core.oldestActionNs()).isZero();
    }

    @Test
    void itEndsWithTheAction() {
        waitingMove().close();
        rig.core.ownershipChanged(rig.changed.get(0), rig.nowNs);

        assertThat(acknowledgesWithin(100)).isTrue();
        assertThat(rig.outcomes).containsExactly(ReleaseOutcome.HANDED_OVER);
    }

    /** A controller of 0.6.0 cancels a move that has waited for long. */
    @Test
    void afterItsCancellationTheNextLeadWaitsForTheAction() {
        Ownership.Hold action = waitingMove();

        rig.apply(rig.log.change("orders", edit -> edit.releasing(NONE).leader(ME)));

        assertThat(rig.heartbeatsDuring(30_000))
                .allMatch(heartbeat -> heartbeat.getLongActionsCount() == 1 && heartbeat.getFailedLeadsCount() == 0);
        assertThat(rig.calls).isEmpty();
        action.close();
        rig.core.ownershipChanged(rig.changed.getFirst(), rig.nowNs);
        assertThat(rig.finishCalls()).containsExactly(CallbackKind.LEAD);
        assertThat(rig.owned().epoch()).isGreaterThan(ownership.epoch());
    }

    @Test
    void itKeepsWaitingWhenItBecomesRequired() {
        waitingMove();
        controllerSays(false);

        assertThat(acknowledgesWithin(60_000)).isFalse();
    }

    @Test
    void itGetsADeadlineWhenTheReplicaFails() {
        waitingMove();
        rig.core.failReplica(ownership.partition(), false, "its job hangs", rig.nowNs);

        assertThat(acknowledgesWithin(3_000)).isTrue();
    }

    @Test
    void anAnswerFromBeforeTheRevokeOverridesNothing() {
        controllerSays(false);
        ownership.hold();
        revoke();

        assertThat(acknowledgesWithin(10_000)).isFalse();
    }

    @Test
    void oneLongActionIsReportedAndOverlappingShortOnesAreNot() {
        Ownership.Hold running = ownership.hold();
        for (int i = 0; i < 50; i++) {
            Ownership.Hold next = ownership.hold();
            running.close();
            running = next;
            rig.passWithLease(100);
        }
        assertThat(rig.heartbeats()).allMatch(heartbeat -> heartbeat.getLongActionsCount() == 0);

        rig.passWithLease(2_500);
        assertThat(rig.heartbeat().getLongActions(0).getPartitionsList()).containsExactly(0);

        running.close();
        List<Heartbeat> later = rig.heartbeatsDuring(1_000);
        assertThat(later.get(later.size() - 1).getLongActionsList()).isEmpty();
    }
}
