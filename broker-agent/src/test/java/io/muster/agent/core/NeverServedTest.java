package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.NeverServed.Stage;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The evidence that a process keeps about a resource that it has never served. */
class NeverServedTest {
    private static final int ME = AgentRig.ME;

    private final AgentRig rig = new AgentRig();

    @BeforeEach
    void grant() {
        rig.active().apply(rig.log.register(2, "other"));
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
    }

    private void failLead(int times) {
        for (int i = 0; i < times; i++) {
            for (int step = 0; step < 300 && rig.calls.isEmpty(); step++) {
                rig.passWithLease(100);
            }
            assertThat(rig.callKinds()).containsExactly(CallbackKind.LEAD);
            rig.returns(rig.call(), new IllegalStateException("wrong password"));
        }
    }

    private List<NeverServed> reported() {
        return rig.vitals().getNeverServedList();
    }

    private void anotherBrokerServes() {
        long id = reported().get(0).getResourceId();
        rig.apply(rig.log.change("orders", edit -> edit.leader(PartitionState.NONE)));
        rig.pass(600);
        rig.renew(rig.renewal(rig.heartbeat().getSequence()).addServedElsewhere(id));
    }

    private void grantAgain() {
        rig.apply(rig.log.change("orders", edit -> edit.leader(ME)));
    }

    @Test
    void failuresAloneLeaveTheNodeReady() {
        failLead(2);
        assertThat(reported()).isEmpty();

        failLead(3);
        assertThat(reported()).singleElement().satisfies(resource -> {
            assertThat(resource.getStage()).isEqualTo(Stage.FAILED);
            assertThat(resource.getReason()).contains("wrong password");
            assertThat(resource.getWantsRetry()).isFalse();
        });
        assertThat(rig.core.serviceProblem()).isEmpty();
    }

    @Test
    void anOutageThatEndsBetweenTwoLeadersLeavesTheNodeReady() {
        failLead(3);
        anotherBrokerServes();
        assertThat(reported()).singleElement().matches(NeverServed::getWantsRetry);
        assertThat(rig.core.serviceProblem()).isEmpty();

        grantAgain();
        rig.returnAll();
        assertThat(reported()).isEmpty();
    }

    @Test
    void aFailedRetryMakesTheNodeUnreadyUntilItServes() {
        failLead(3);
        anotherBrokerServes();
        grantAgain();
        failLead(3);
        assertThat(rig.core.serviceProblem()).contains("has not served orders", "wrong password");
        assertThat(reported()).singleElement().matches(resource -> !resource.getWantsRetry());

        rig.apply(rig.log.change("orders", edit -> edit.leader(PartitionState.NONE)));
        rig.passWithLease(60_000);
        assertThat(reported()).singleElement().matches(NeverServed::getWantsRetry);

        rig.apply(rig.log.create("payments", StateKind.STATE_NONE, 1, ME, ME));
        rig.finishCalls();
        assertThat(rig.core.serviceProblem()).as("it serves another resource").isEmpty();
        assertThat(reported()).singleElement().extracting(NeverServed::getStage).isEqualTo(Stage.FAILED_AGAIN);
    }

    @Test
    void eachFailedRetryDoublesTheBackoff() {
        failLead(3);
        anotherBrokerServes();
        for (int minutes : new int[] {1, 2, 4}) {
            grantAgain();
            failLead(3);
            rig.apply(rig.log.change("orders", edit -> edit.leader(PartitionState.NONE)));
            rig.passWithLease(minutes * 60_000 - 10_000);
            assertThat(reported()).singleElement().matches(resource -> !resource.getWantsRetry());
            rig.passWithLease(10_000);
            assertThat(reported()).singleElement().matches(NeverServed::getWantsRetry);
        }
    }

    @Test
    void aProcessThatHasServedTheResourceIsNeverReported() {
        rig.returnAll();
        OwnershipHandle ownership = (OwnershipHandle) rig.owned();
        ownership.giveUp("the database is down");
        rig.core.ownershipChanged(ownership, rig.nowNs);
        rig.passWithLease(100);
        rig.returnAll();
        failLead(2);

        assertThat(reported()).isEmpty();
    }

    @Test
    void aDeletedResourceIsForgotten() {
        failLead(3);
        long id = reported().get(0).getResourceId();
        rig.apply(rig.log.change("orders", edit -> edit.leader(PartitionState.NONE)));
        rig.pass(600);
        rig.renew(rig.renewal(rig.heartbeat().getSequence()).addDeletedResources(id));

        assertThat(reported()).isEmpty();
    }
}
