package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.SavedCheckpoints.Count;
import org.junit.jupiter.api.Test;

class SavedCheckpointsTest {
    @Test
    void findsOnlyTheOwnerThatLacksAnAcknowledgedSave() {
        SavedCheckpoints checkpoints = SavedCheckpoints.of("""
                checkpoint resumed 0 1 0
                checkpoint saved 0 1 7
                checkpoint resumed 1 2 0
                checkpoint resumed 0 2 8
                checkpoint saved 0 2 9
                checkpoint resumed 0 3 8
                """);

        assertThat(checkpoints.resumedBehind()).containsExactly(new Count(0, 3, 8));
    }
}
