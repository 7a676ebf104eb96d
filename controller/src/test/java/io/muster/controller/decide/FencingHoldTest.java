package io.muster.controller.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.membership.ForgetBrokers;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.log.v1.CauseKind;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FencingHoldTest {
    private Decider decider = Decider.cluster(5);

    private FencingHold hold() {
        return FencingHold.of(decider.reloaded(), FencingLimits.DEFAULTS, decider.wallMs());
    }

    private void lose(int... ids) {
        for (int id : ids) {
            decider.fence(id, CauseKind.SESSION_TIMEOUT);
        }
    }

    @ParameterizedTest
    @CsvSource({"1,1,false", "2,2,false", "3,2,false", "3,3,true", "4,2,false", "4,3,true", "10,5,false", "10,6,true"})
    void startsAboveHalfOfFourOrMoreAndAtAllOfThreeOrMore(int brokers, int lost, boolean isHeld) {
        decider = Decider.cluster(brokers);
        Set<Integer> silent = IntStream.rangeClosed(1, lost).boxed().collect(Collectors.toSet());
        assertThat(FencingHold.of(decider.image(), FencingLimits.DEFAULTS, silent, silent, decider.wallMs())
                        .isActive())
                .isEqualTo(isHeld);
        silent.forEach(this::lose);
        assertThat(hold().isActive()).isEqualTo(isHeld);
    }

    @Test
    void aCascadeCountsAsOneFailureUntilAWindowPassesWithoutALoss() {
        for (int id = 1; id <= 4; id++) {
            lose(id);
            decider.advance(9_000);
        }
        assertThat(hold().extent()).isEqualTo("4 of 5 brokers");
        decider.advance(1_000);
        assertThat(hold()).isEqualTo(FencingHold.NONE);
        lose(5);
        assertThat(hold()).as("the earlier losses no longer count").isEqualTo(FencingHold.NONE);
    }

    @Test
    void brokersThatAreBackOrWereFencedOnPurposeDoNotCount() {
        lose(1, 2, 3);
        decider.run(new UnfenceBroker(1, decider.epoch(1), "it is back"));
        decider.fence(4, CauseKind.OPERATOR);
        assertThat(hold()).isEqualTo(FencingHold.NONE);
    }

    @Test
    void aRackHasItsOwnThresholdThatIsOffByDefault() {
        IntStream.of(6, 7, 8).forEach(id -> decider.join(Decider.record(id, "a", 100, "process-" + id)));
        lose(6, 7, 8);
        assertThat(hold()).isEqualTo(FencingHold.NONE);
        assertThat(FencingHold.of(decider.image(), new FencingLimits(0.5, 0.5, 10_000), decider.wallMs())
                        .extent())
                .isEqualTo("3 of 3 brokers of rack a");
    }

    @Test
    void noBrokerIsForgottenDuringAHold() {
        lose(1, 2, 3);
        decider.advance(2_000);
        ForgetBrokers forget = new ForgetBrokers(List.of(1, 2, 3), 1_000);
        decider.hold(hold());
        assertThat(decider.run(forget)).isZero();
        decider.advance(8_000);
        decider.hold(hold());
        assertThat(decider.run(forget)).isEqualTo(3);
    }
}
