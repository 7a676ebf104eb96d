package io.muster.controller.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.WaitsFor;
import org.junit.jupiter.api.Test;

class WaitReasonsTest {
    private final Decider decider = Decider.cluster(2);

    private PartitionInfo only() {
        return View.assignment(decider.image(), decider.partition("r", 0)).build();
    }

    private void create(StateKind state) {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("r")
                .setPartitions(1)
                .setReplicas(2)
                .setStateKind(state)
                .build()));
        assertThat(only().getWaitsFor()).isEqualTo(WaitsFor.WAITS_FOR_NOTHING);
    }

    @Test
    void durableWorkNamesTheLastReadyReplica() {
        create(StateKind.STATE_DURABLE);
        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        decider.fence(2, CauseKind.SESSION_TIMEOUT);
        assertThat(only().getWaitsFor()).isEqualTo(WaitsFor.READY_REPLICA);
        assertThat(only().getWaitsForBrokersList()).containsExactly(2);

        PartitionState waiting = decider.partition("r", 0)
                .edit()
                .ready(2, false)
                .missing(2, true)
                .build();
        assertThat(View.assignment(decider.image(), waiting).getMissingFilesList())
                .containsExactly(2);
    }

    @Test
    void theWorkOfAFencedBrokerWaitsForItsLease() {
        create(StateKind.STATE_NONE);
        int owner = only().getLeader();
        decider.fence(owner, CauseKind.OPERATOR);
        assertThat(only().getWaitsFor()).isEqualTo(WaitsFor.END_OF_LEASE);
        assertThat(only().getWaitsForBrokersList()).containsExactly(owner);
    }

    @Test
    void statelessWorkWithoutAnyBrokerWaitsForOneToJoin() {
        create(StateKind.STATE_NONE);
        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        decider.fence(2, CauseKind.SESSION_TIMEOUT);
        assertThat(only().getWaitsFor()).isEqualTo(WaitsFor.NEW_HOST);
    }
}
