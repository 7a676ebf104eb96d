package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.Generation;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionStatus;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.ReplicaStatus.State;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LocalOnlyCopiesTest {
    private static final long RESOURCE_ID = 5;
    private static final long OFFSET = 20;
    private static final Set<Integer> STAYING = Set.of(2);

    private final LocalOnlyCopies copies = new LocalOnlyCopies(1);

    /** A partition that is ready on brokers 1 and 2. */
    private static PartitionInfo.Builder partition(State onBroker2) {
        return PartitionInfo.newBuilder()
                .setLeaderEpoch(10)
                .addAllReplicas(List.of(1, 2))
                .addAllReady(List.of(1, 2))
                .setObserved(PartitionStatus.newBuilder()
                        .addReplicas(ReplicaStatus.newBuilder().setBrokerId(2).setState(onBroker2)));
    }

    private boolean mayBeOnlyHere(PartitionInfo.Builder partition, long offset, Set<Integer> staying) {
        return copies.mayBeOnlyHere(partition.build(), RESOURCE_ID, offset, staying);
    }

    @Test
    void aCopyMustBeReadyAndOnABrokerThatStays() {
        assertThat(mayBeOnlyHere(partition(State.STANDBY), OFFSET, STAYING)).isFalse();
        assertThat(mayBeOnlyHere(partition(State.STANDBY), OFFSET, Set.of())).isTrue();
        assertThat(mayBeOnlyHere(partition(State.STANDBY).clearReady(), OFFSET, STAYING))
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            value = State.class,
            names = {"UNKNOWN", "PREPARING", "FAILING", "STUCK"})
    void aReadyReplicaIsNoCopyUnlessItsBrokerConfirmsIt(State state) {
        assertThat(mayBeOnlyHere(partition(state), OFFSET, STAYING)).isTrue();
    }

    @Test
    void afterARestoreAnyBrokerMayHaveTheDataUntilThePartitionIsLed() {
        long restored = Generation.firstOffset(Generation.FIRST + 1);
        PartitionInfo.Builder elsewhere =
                partition(State.STANDBY).clearReplicas().addReplicas(2);

        assertThat(mayBeOnlyHere(elsewhere, restored + 9, STAYING)).isTrue();
        assertThat(mayBeOnlyHere(elsewhere.setLeaderEpoch(restored + 1), restored + 9, STAYING))
                .isFalse();
    }
}
