package io.muster.controller.decide.resource;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterRoomTest {
    @Test
    void theResourceAboveTheLimitIsRefusedWithAdvice() {
        assertThat(ClusterRoom.problemWithOneMore(ClusterRoom.MAX_RESOURCES - 1))
                .isEmpty();
        assertThat(ClusterRoom.problemWithOneMore(ClusterRoom.MAX_RESOURCES).orElseThrow())
                .contains("its limit is 200000", "delete resources");
    }
}
