package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapRoomTest {
    @Test
    void isInProportionToTheHeap() {
        assertThat(HeapRoom.replicas(512L << 20, true)).isBetween(390_000, 395_000);
        assertThat(HeapRoom.replicas(2048L << 20, false)).isGreaterThan(1_800_000);
    }

    @Test
    void staysInBounds() {
        assertThat(HeapRoom.replicas(64L << 20, false)).isBetween(15_000, 16_000);
        assertThat(HeapRoom.replicas(64L << 20, true)).isBetween(7_000, 8_000);
        assertThat(HeapRoom.replicas(128L << 20, true))
                .as("leaves the node its 100 MB")
                .isEqualTo((28 << 20) / 1_100);
        assertThat(HeapRoom.replicas(Long.MAX_VALUE, false)).isEqualTo(Integer.MAX_VALUE);
    }
}
