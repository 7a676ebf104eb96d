package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.Settings;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.StartOperationRequest;
import org.junit.jupiter.api.Test;

class OperationsDutyTest {
    private static final long MS = 1_000_000;

    private final CountingQueue queue = new CountingQueue(AdvanceOperations.class);
    private final OperationsDuty duty = new OperationsDuty(
            new DutyCommands(queue), () -> DutySettings.of(Settings.DEFAULTS), () -> RecentFailures.NONE, 0);
    private final Decider decider = Decider.cluster(3);

    private int roundsWithin(long ms) {
        for (long now = 0; now < ms; now += 5) {
            duty.run(decider.image(), now * MS);
        }
        return queue.rounds;
    }

    private void maintenance() {
        decider.create("orders", 300, 2);
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.MAINTENANCE)
                .addBrokers(1)
                .setDurationMs(60_000)
                .build()));
    }

    /** A round hands over 16 leaderships: a thousand would take a minute if each waited for the interval. */
    @Test
    void theNextHandOversFollowWhenTheLastAreDone() {
        maintenance();
        queue.changes = 16;
        assertThat(roundsWithin(2000)).isGreaterThan(30);
    }

    @Test
    void theNextHandOversWaitWhileTheLastAreUnderWay() {
        maintenance();
        decider.run(new AdvanceOperations());
        queue.changes = 16;
        assertThat(roundsWithin(2000)).isEqualTo(2);
    }

    @Test
    void whoWaitsIsLookedAtOnceInAnInterval() {
        maintenance();
        assertThat(roundsWithin(2000)).isEqualTo(2);
    }

    @Test
    void withoutOperationsNothingIsAsked() {
        queue.changes = 16;
        assertThat(roundsWithin(2000)).isZero();
    }

    @Test
    void theLoopWakesForTheNextHandOvers() {
        maintenance();
        queue.changes = 16;
        duty.run(decider.image(), 0);
        assertThat(duty.nextNs(decider.image())).isEqualTo(BalanceDuty.shortestPauseNs(decider.image()));
    }
}
