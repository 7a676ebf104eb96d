package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PatienceTest {
    private int brokers = 3;
    private final Patience patience = new Patience(500, 3, () -> CrowdFactor.of(brokers));
    private final SlowAnswers slowAnswers = new SlowAnswers();

    @Test
    void whoAnswersQuicklyIsWaitedForAsLongAsConfigured() {
        patience.answered(3);
        patience.confirmed(20);
        assertThat(patience.answerNs()).isEqualTo(500);
    }

    @Test
    void whoIsFarIsWaitedForLonger() {
        patience.answered(450);
        assertThat(patience.answerNs()).isEqualTo(900);
        patience.confirmed(1_100);
        assertThat(patience.answerNs()).isEqualTo(2_200);
        for (int i = 0; i < 20; i++) {
            patience.confirmed(20);
        }
        assertThat(patience.answerNs()).as("near again").isEqualTo(500);
    }

    @Test
    void oneDeadEndpointAmongOthersMakesNobodyWait() {
        for (int i = 0; i < 100; i++) {
            patience.timedOut();
            patience.answered(1);
            patience.answered(1);
        }
        assertThat(patience.answerNs()).isEqualTo(500);
    }

    @Test
    void whereNobodyAnswersInTimeAllAreFar() {
        for (int i = 0; i < 3; i++) {
            patience.timedOut();
        }
        assertThat(patience.answerNs()).isEqualTo(1_000);
        for (int i = 0; i < 100; i++) {
            patience.timedOut();
        }
        assertThat(patience.answerNs()).as("but not for ever").isEqualTo(4_000);
        patience.confirmed(700);
        assertThat(patience.answerNs()).isEqualTo(1_400);
    }

    @Test
    void sessionsWithoutAConfirmedHeartbeatMakeItWaitLonger() {
        patience.answered(1);
        patience.unconfirmed();
        assertThat(patience.answerNs())
                .as("one may have been with a dead controller")
                .isEqualTo(500);
        patience.answered(1);
        patience.unconfirmed();
        assertThat(patience.answerNs()).isEqualTo(1_000);
    }

    @Test
    void answersThatLeaveNoRoomForALostHeartbeatAreTold() {
        long ms = 1_000_000;
        assertThat(slowAnswers.check(900 * ms, 500 * ms, 2_000 * ms, 0)).isEmpty();
        assertThat(slowAnswers.check(1_100 * ms, 500 * ms, 2_000 * ms, 1))
                .hasValueSatisfying(
                        sentence -> assertThat(sentence).contains("1100 ms", "2000 ms", "broker.session.timeout.ms"));
        assertThat(slowAnswers.check(1_100 * ms, 500 * ms, 2_000 * ms, 2)).isEmpty();
        assertThat(slowAnswers.check(1_100 * ms, 500 * ms, 2_000 * ms, 700_000 * ms))
                .isPresent();
        assertThat(slowAnswers.check(1_100 * ms, 500 * ms, 0, 1_400_000 * ms))
                .as("a fenced broker")
                .isEmpty();
    }

    @Test
    void aBrokerOfALargeClusterWaitsLonger() {
        assertThat(IntStream.of(0, 49, 100, 300, 5000).mapToObj(count -> {
                    brokers = count;
                    return patience.answerNs();
                }))
                .containsExactly(500L, 500L, 2_000L, 4_000L, 4_000L);
    }

    @Test
    void aBrokerOfALargeClusterLetsASlowConnectionAttemptFinish() {
        assertThat(patience.connectNs()).isEqualTo(500);

        brokers = 60;

        assertThat(patience.connectNs()).isEqualTo(4_000);
    }
}
