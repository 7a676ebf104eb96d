package io.muster.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership.Hold;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FakeOwnershipTest {
    private final FakeOwnership ownership = FakeOwnership.of("orders", 3, 7);

    @Test
    void canBeGivenUp() {
        FakeOwnership ownership = FakeOwnership.of("orders", 3, 7).withProperties(Map.of("retention", "7d"));
        assertThat(ownership.resource().properties()).containsEntry("retention", "7d");
        ownership.giveUp("its disk is damaged");
        assertThat(ownership.isValid()).isFalse();
        assertThat(ownership.givenUpFor()).isEqualTo("its disk is damaged");
    }

    @Test
    void guardsUntilTheTestEndsIt() throws Exception {
        assertThat(ownership.partition()).hasToString("orders/3");
        assertThat(ownership.guard(ownership::running)).isEqualTo(1);
        assertThat(ownership.guardAndConfirm(() -> "paid")).isEqualTo("paid");
        assertThat(ownership.validUntilNanos() - System.nanoTime()).isPositive();

        ownership.end();
        assertThat(ownership.isValid()).isFalse();
        assertThat(ownership.validUntilNanos() - System.nanoTime()).isNegative();
        assertThatThrownBy(() -> ownership.guard(() -> "paid"))
                .isInstanceOf(NotOwnerException.class)
                .hasMessage("Not the owner of orders/3 at epoch 7: the test has ended it");
        assertThat(ownership.running()).isZero();
    }

    @Test
    void anActionThatOutlastsItIsNotConfirmed() {
        assertThatThrownBy(() -> ownership.guardAndConfirm(() -> {
                    ownership.end();
                    return "paid";
                }))
                .isInstanceOf(NotOwnerException.class);
    }

    @Test
    void aHoldThatIsForgottenShows() {
        Hold hold = ownership.hold();
        assertThat(ownership.running()).isEqualTo(1);
        hold.close();
        hold.close();
        assertThat(ownership.running()).isZero();
    }

    @Test
    void aSuspendedOwnershipRefusesUntilItResumesAndAnEndedOneStaysEnded() throws Exception {
        FakeOwnership suspended = FakeOwnership.of("orders", 0, 1);
        suspended.suspend();
        assertThat(suspended.isSuspended()).isTrue();
        assertThat(suspended.awaitValid(Duration.ofMillis(1))).isFalse();

        suspended.resume();
        assertThat(suspended.guard(() -> 1)).isOne();

        suspended.suspend();
        suspended.end();
        suspended.resume();
        assertThat(suspended.awaitValid(Duration.ofDays(1))).isFalse();
    }
}
