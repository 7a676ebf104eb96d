package io.muster.agent.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlowAnswersTest {
    private final SlowAnswers slowAnswers = new SlowAnswers();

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
    }
}
