package io.muster.bench.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.bench.placement.SkewedLoad.Phase;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Balancing by load keeps the brokers even, and does not flap. */
@Tag("simulator-5")
class SkewedLoadTest {
    private static final Map<Phase, Long> MOVES_MAX =
            Map.of(Phase.START, 90L, Phase.STEADY, 30L, Phase.WAVE, 60L, Phase.SHIFTS, 100L);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void fewPartitionsMoveAndNoBrokerIsFarAboveTheMean(long seed) {
        assertThat(SkewedLoad.play(1, seed)).containsOnlyKeys(Phase.values()).allSatisfy((phase, result) -> {
            assertThat(result.moves()).as("%s", phase).isLessThanOrEqualTo(MOVES_MAX.get(phase));
            assertThat(result.fullest()).as("%s", phase).isLessThanOrEqualTo(1.2);
        });
    }
}
