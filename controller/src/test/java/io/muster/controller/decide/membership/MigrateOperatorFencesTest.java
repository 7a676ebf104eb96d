package io.muster.controller.decide.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.LogEntry;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class MigrateOperatorFencesTest {
    @AutoClose
    private final Rig rig = new Rig().lead();

    /** Writes a fence as commit 2e2b2144 did: a reason and no duty. */
    private record EarlierFence(int id, long epoch, String reason) implements Command<Boolean> {
        @Override
        public String name() {
            return "earlier-fence";
        }

        @Override
        public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
            return new Decision<>(
                    Decision.cause(CauseKind.OPERATOR, "operator", reason),
                    List.of(StateRecords.of(id, epoch, BrokerState.FENCED, reason)),
                    offset -> true);
        }
    }

    @Test
    void earlierFenceHoldsAfterTheUpgradeUntilAnOperatorRemovesIt() {
        rig.ask(new EarlierFence(2, rig.join(2), "Held by an operator: bad disk"));
        rig.ask(new EarlierFence(3, rig.join(3), "Its session timed out"));

        restartController();
        rig.client(2);
        rig.client(3);

        assertThat(rig.brokerState(2).isFenced()).isTrue();
        assertThat(rig.brokerState(2).reason()).contains("bad disk");
        assertThat(rig.brokerState(3).isUnfenced()).isTrue();

        rig.ask(new SetFence(SetBrokerFenceRequest.newBuilder().setId(2).build()));
        restartController();
        rig.client(2);

        assertThat(rig.brokerState(2).isUnfenced()).isTrue();
    }

    @Test
    void migrationIsRetriedIfItsBatchIsLost() {
        rig.ask(new EarlierFence(2, rig.join(2), "Held by an operator: bad disk"));
        rig.quorum.depose(1, "test");
        rig.settle();
        rig.quorum.lead(1);
        rig.quorum.settle();
        // Another batch takes the offset for which the migration is decided.
        long epoch = rig.quorum.term();
        rig.log.append(LogEntry.newBuilder()
                .setFormatLevel(1)
                .setControllerEpoch(epoch)
                .addBatches(Batch.newBuilder()
                        .setControllerEpoch(epoch)
                        .setBaseOffset(rig.log.image().nextOffset())
                        .setCause(Decision.cause(CauseKind.OPERATOR, "test", "stray")))
                .build());
        rig.settle();
        assertThat(rig.quorum.committed())
                .as("a barrier ended the speculation")
                .anyMatch(slot -> slot.term() == epoch && slot.entry().getBarrierId() != 0);

        rig.client(2);

        assertThat(rig.brokerState(2).isFencedByOperator()).isTrue();
    }

    private void restartController() {
        rig.quorum.depose(1, "test");
        rig.settle();
        rig.lead();
    }
}
