package io.muster.voter;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.MetadataImage;
import org.junit.jupiter.api.Test;

class FailoverWarmUpTest {
    @Test
    void electsASuccessorOfTheDeadBroker() {
        MetadataImage image = FailoverWarmUp.run();

        assertThat(image.broker(1).orElseThrow().isFenced()).isTrue();
        assertThat(image.work(1).replicas()).isEqualTo(2);
        assertThat(image.work(2).leaders()).isEqualTo(2);
    }
}
