package io.muster.controller.decide.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OwnLeaveTest {
    private final Decider decider = Decider.cluster(3);
    private final Set<Integer> stopped = new HashSet<>();

    @BeforeEach
    void createDurablePartitions() {
        decider.reports(
                new Evidence() {
                    @Override
                    public boolean isResponding(int broker) {
                        return !stopped.contains(broker);
                    }

                    @Override
                    public boolean confirmsCopy(PartitionState partition, int broker) {
                        return isResponding(broker);
                    }
                },
                CopyReports.ASSUMED);
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(6)
                .setReplicas(2)
                .setStateKind(StateKind.STATE_DURABLE)
                .build()));
        decider.settle();
    }

    private void start(OperationKind kind, int id, boolean byBroker) {
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(kind)
                .addBrokers(id)
                .setAsFarAsPossible(true)
                .setOptions(ChangeOptions.newBuilder().setByBroker(byBroker))
                .build()));
    }

    private void leave(int... ids) {
        for (int id : ids) {
            start(OperationKind.DECOMMISSION, id, true);
        }
        decider.settle();
    }

    private void stop(int id) {
        stopped.add(id);
        decider.fence(id, CauseKind.GRACEFUL_STOP);
    }

    private void restart(int id) {
        stopped.remove(id);
        decider.join(Decider.record(id).toBuilder()
                .setIncarnation("next")
                .setStartNumber(100)
                .build());
        decider.settle();
    }

    @Test
    void anEmptyBrokerIsForgottenOnlyOnceItHasStoppedAndMayReturn() {
        leave(1);
        assertThat(decider.replicas(1)).isZero();
        decider.fence(1, CauseKind.GRAY_FAILURE);
        decider.settle();
        assertThat(decider.image().broker(1)).isPresent();

        stop(1);
        decider.settle();
        assertThat(decider.reloaded().broker(1)).isEmpty();

        restart(1);
        assertThat(decider.replicas(1)).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBrokerThatIsKilledMidwayReturnsOrIsForgotten(boolean returns) {
        start(OperationKind.DECOMMISSION, 1, true);
        decider.balance();
        stopped.add(1);
        decider.kill(1);
        if (returns) {
            restart(1);
        }
        decider.settle();

        assertThat(decider.image().operations().open()).isEmpty();
        assertThat(decider.image().broker(1).isPresent()).isEqualTo(returns);
        assertThat(decider.replicas(2)).isEqualTo(returns ? 4 : 6);
    }

    @Test
    void theLastBrokerGetsEveryPartitionAndTheRestStays() {
        leave(1, 2);

        assertThat(decider.partitions()).allMatch(state -> state.isReady(3));
        for (int id : List.of(1, 2)) {
            assertThat(OperationProgress.of(
                                    decider.image(),
                                    decider.image().operations().openOn(id).orElseThrow(),
                                    decider.context())
                            .getStaying())
                    .isEqualTo(decider.replicas(id));
        }
    }

    @Test
    void whenAllLeaveTheCopiesAreKeptForARestart() {
        leave(1, 2, 3);
        List.of(1, 2, 3).forEach(this::stop);
        decider.settle();
        assertThat(decider.image().brokerCount()).isEqualTo(3);

        List.of(1, 2, 3).forEach(this::restart);
        assertThat(decider.partitions()).allMatch(state -> state.readyCount() == 2 && state.leader() > 0);
    }

    @Test
    void aLeaveReplacesTheOwnDrainButNotAnOperators() {
        start(OperationKind.DRAIN_LEADERS, 2, false);
        assertThatThrownBy(() -> leave(2)).hasMessageContaining("is part of operation");
        decider.cancelOperations();

        start(OperationKind.DRAIN_LEADERS, 1, true);
        leave(1);
        assertThat(decider.reloaded().operations().open()).singleElement().matches(OwnDrain::isLeave);
    }

    @Test
    void aBrokerCannotShedAnOperatorsCordonByLeaving() {
        decider.run(new SetCordon(
                SetBrokerCordonRequest.newBuilder().setId(1).setCordoned(true).build()));
        leave(1);
        stop(1);
        decider.settle();

        assertThat(decider.image().operations().open()).isEmpty();
        assertThat(decider.broker(1).isCordonedByOperator()).isTrue();
    }
}
