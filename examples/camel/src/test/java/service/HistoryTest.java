package service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private final History history = History.of("10 1 begin a\n20 2 begin a\n30 1 end a\n40 2 end a\n50 1 begin a\n");

    @Test
    void findsTwoNodesAtOnce() {
        assertThat(history.overlaps(List.of())).hasSize(1);
        assertThat(history.overlaps(List.of(new History.Fault(1, 5), new History.Fault(2, 15))))
                .hasSize(1);
    }

    @Test
    void excusesAStepInFlightAtAFault() {
        assertThat(history.overlaps(List.of(new History.Fault(1, 15)))).isEmpty();
    }
}
