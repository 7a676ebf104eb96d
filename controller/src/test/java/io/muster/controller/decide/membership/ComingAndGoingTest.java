package io.muster.controller.decide.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.AssignNodeIdRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Automatic ids, and brokers that are forgotten. */
class ComingAndGoingTest {
    private static final long AFTER_MS = 1_000;

    private final Decider decider = Decider.cluster(3);

    private int forget(Integer... silent) {
        return decider.run(new ForgetBrokers(List.of(silent), AFTER_MS));
    }

    private int assign(Integer... voters) {
        return decider.run(new AssignNodeId(
                        AssignNodeIdRequest.newBuilder()
                                .setClusterId(decider.image().clusterId())
                                .build(),
                        Set.of(voters)))
                .getNodeId();
    }

    private void stop(int id) {
        decider.fence(id, CauseKind.GRACEFUL_STOP);
        decider.advance(AFTER_MS);
    }

    @Test
    void onlyABrokerThatIsFencedAndSilentForLongIsForgotten() {
        stop(1);
        decider.fence(2, CauseKind.GRACEFUL_STOP);

        assertThat(forget(2, 3)).isZero();
        assertThat(forget(1, 2, 3)).isEqualTo(1);
        assertThat(decider.image().broker(1)).isEmpty();
        decider.join(Decider.record(1));
        assertThat(decider.broker(1).isUnfenced()).isTrue();
    }

    @Test
    void aBrokerWithTheOnlyCopyIsKept() {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("data")
                .setPartitions(3)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .build()));
        stop(1);
        decider.advance(2 * Decider.DELAY_MS);
        decider.settle();

        assertThat(forget(1)).isZero();
    }

    @Test
    void anOperatorsOrdersAreKept() {
        decider.run(new SetCordon(
                SetBrokerCordonRequest.newBuilder().setId(1).setCordoned(true).build()));
        decider.run(new SetFence(
                SetBrokerFenceRequest.newBuilder().setId(2).setFenced(true).build()));
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.MAINTENANCE)
                .addBrokers(3)
                .setDurationMs(60_000)
                .build()));
        stop(1);
        stop(3);

        assertThat(forget(1, 2, 3)).isZero();
    }

    @Test
    void assignedIdsRiseSkipTakenOnesAndSurviveASnapshot() {
        decider.join(Decider.record(100_001));

        assertThat(assign()).isEqualTo(100_000);
        assertThat(assign(100_002)).isEqualTo(100_003);
        assertThat(decider.reloaded().lastAssignedNodeId()).isEqualTo(100_003);
        assertThat(Generation.begin(1, decider.image(), "copy").lastAssignedNodeId())
                .isEqualTo(110_003);
        assertThat(decider.reloaded().logId())
                .isPositive()
                .isEqualTo(decider.image().logId());
    }

    @Test
    void aRestoreSkipsIdsBeforeTheFirstAssignmentAndAcrossTheWrap() {
        assertThat(assignAfterRestores(1)).isEqualTo(110_000);

        assertThat(assign()).isEqualTo(100_000);
        assertThat(assignAfterRestores(91)).isEqualTo(110_000);
    }

    private int assignAfterRestores(int restores) {
        MetadataImage image = decider.image();
        for (int generation = 1; generation <= restores; generation++) {
            image = Generation.begin(generation, image, image.clusterId());
        }
        var request =
                AssignNodeIdRequest.newBuilder().setClusterId(image.clusterId()).build();
        return Decider.from(image, decider.wallMs(), 1 << 20)
                .run(new AssignNodeId(request, Set.of()))
                .getNodeId();
    }
}
