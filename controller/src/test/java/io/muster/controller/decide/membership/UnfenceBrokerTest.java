package io.muster.controller.decide.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.log.v1.CauseKind;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The only broker returns, and gets its partitions in several pieces. */
class UnfenceBrokerTest {
    private static final int PARTITIONS = 90;

    private final Decider decider = Decider.cluster(1);
    private final Command<Boolean> rest;

    UnfenceBrokerTest() {
        decider.create("orders", PARTITIONS, 1);
        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        decider.pieceBytes(40);
        rest = Objects.requireNonNull(decider.runOnePiece(new UnfenceBroker(1, decider.epoch(1), "it is ready")));
    }

    @Test
    void theRestGrantsAllPartitions() {
        assertThat(decider.run(rest)).isTrue();
        assertThat(decider.image().work(1).leaders()).isEqualTo(PARTITIONS);
    }

    @ParameterizedTest
    @EnumSource(names = {"PROOF_OF_DEATH", "SESSION_TIMEOUT", "GRAY_FAILURE", "GRACEFUL_STOP"})
    void theRestDoesNotUndoALaterFence(CauseKind kind) {
        decider.fence(1, kind);

        assertThat(decider.run(rest)).isFalse();
        assertThat(decider.broker(1).isFenced()).isTrue();
    }
}
