package io.muster.metadata.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FeatureTest {
    @Test
    void everyLevelOfARunningClusterBringsSomething() {
        assertThat(Arrays.stream(Feature.values()).map(Feature::level))
                .containsAll(IntStream.rangeClosed(LogCodec.OLDEST_RUNNING_LEVEL, LogCodec.NEWEST_LEVEL)
                        .boxed()
                        .toList());
    }
}
