package io.muster.config.ports;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    private static List<Integer> take(int count) {
        return Stream.generate(() -> new FreePorts(new Random(1)).next())
                .limit(count)
                .toList();
    }

    @Test
    void instancesNeverReturnTheSamePort() {
        assertThat(take(100)).doesNotHaveDuplicates();
    }

    /** A block is reserved through the operating system, so this also holds for a claim by another process. */
    @Test
    void portsThatAreNotBoundYetAreLeftOutOfOtherBlocks() {
        List<Integer> taken = take(2 * PortBlock.SIZE);
        try (PortBlock other = PortBlock.claim(new Random(1))) {
            assertThat(IntStream.rangeClosed(1, PortBlock.SIZE).map(other::port))
                    .doesNotContainAnyElementsOf(taken);
        }
    }
}
