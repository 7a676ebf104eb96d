package demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The checker finds each planted bug. */
class HistoryTest {
    private final History history = new History();

    private void restore(int id) {
        history.readTaskManager("INFO SumJob - The sum starts from checkpoint " + id);
    }

    private void complete(int id) {
        history.readTaskManager("INFO SumJob - The sum is safe in checkpoint " + id);
    }

    @BeforeEach
    void runUntilAFault() {
        restore(0);
        complete(1);
        complete(2);
        history.begin("a fault");
    }

    @Test
    void acceptsACheckpointThatTheJobHadNotHeardOf() {
        restore(3);
        complete(5);
        assertEquals(List.of(), history.problems());
    }

    @Test
    void findsAnOlderCheckpoint() {
        restore(1);
        assertEquals(
                List.of("After a fault, the job restored checkpoint 1 although 2 was complete."), history.problems());
    }

    @Test
    void findsASecondRestore() {
        restore(2);
        complete(3);
        restore(3);
        assertEquals(List.of("After a fault, the job started 2 times."), history.problems());
    }

    @Test
    void findsAMissingRestore() {
        assertEquals(List.of("After a fault, the job started 0 times."), history.problems());
    }

    @Test
    void findsARepeatedId() {
        restore(2);
        complete(2);
        assertEquals(List.of("After a fault, checkpoint 2 followed 2."), history.problems());
    }
}
