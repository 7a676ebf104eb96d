package io.muster.controller.decide.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.log.v1.CauseKind;
import io.muster.rpc.v1.PauseBalanceRequest;
import org.junit.jupiter.api.Test;

class PauseBalanceTest {
    private final Decider decider = Decider.cluster(3);

    private String pause(long ms) {
        return decider.run(new PauseBalance(
                        PauseBalanceRequest.newBuilder().setDurationMs(ms).build()))
                .getMessage();
    }

    @Test
    void nothingMovesForEvennessUntilThePauseIsOver() {
        decider.create("orders", 30, 2);
        assertThat(pause(60_000)).isEqualTo("Balance is paused for 60 s");
        decider.join(Decider.record(4));
        decider.settle();
        assertThat(decider.replicas(4)).isZero();
        assertThat(new Balance(100, Decider.DELAY_MS).nextDueMs(decider.image(), decider.wallMs()))
                .isEqualTo(decider.wallMs() + 60_000);
        decider.advance(60_000);
        decider.settle();
        assertThat(decider.replicas(4)).isEqualTo(15);
    }

    @Test
    void lostReplicasAreReplacedAllTheSame() {
        decider.create("orders", 30, 2);
        pause(PauseBalance.MAX_MS);
        decider.fence(3, CauseKind.SESSION_TIMEOUT);
        decider.advance(Decider.DELAY_MS);
        decider.settle();
        assertThat(decider.replicas(3)).isZero();
        assertThat(pause(0)).isEqualTo("Balance was resumed");
        assertThat(pause(0)).isEqualTo("Balance is not paused");
    }

    @Test
    void absurdTimesAreRefused() {
        assertThatThrownBy(() -> pause(-1)).hasMessageContaining("cannot be paused for -1 ms");
        assertThatThrownBy(() -> pause(Long.MAX_VALUE)).hasMessageContaining("at most 30 days");
    }
}
