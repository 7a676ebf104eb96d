package demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LedgerTest {
    private final Ledger ledger = new Ledger();

    private void acknowledge(int broker, int connection, long sentNs, long acknowledgedNs) {
        ledger.add(new Ledger.Entry("m" + sentNs, broker, connection, sentNs, acknowledgedNs));
    }

    @Test
    void aFailoverAndAFailbackAreRight() {
        acknowledge(1, 0, 10, 11);
        acknowledge(1, 0, 20, 21);
        acknowledge(2, 0, 50, 51);
        acknowledge(2, 0, 60, 61);
        acknowledge(1, 1, 70, 71);
        assertEquals(List.of(), ledger.problems(ledger.ids(), ledger.ids()));
        assertEquals(Duration.ofNanos(30), ledger.longestWaitSince(25));
        assertEquals(Duration.ofNanos(10), ledger.longestWaitSince(55));
    }

    @Test
    void aMissingMessageIsFound() {
        acknowledge(1, 0, 10, 11);
        acknowledge(1, 0, 20, 21);
        assertEquals(
                List.of("Acknowledged messages are lost: 1, such as m20."),
                ledger.problems(ledger.ids(), Set.of("m10", "unacknowledged")));
    }

    @Test
    void aFormerPrimaryThatAcknowledgesANewMessageIsFound() {
        acknowledge(1, 0, 10, 11);
        acknowledge(2, 0, 50, 51);
        acknowledge(1, 0, 60, 61);
        assertEquals(
                List.of("The brokers 1 and 2 acknowledged in one period."),
                ledger.problems(ledger.ids(), ledger.ids()));
    }

    @Test
    void anAcknowledgementThatOnlyArrivesLateIsRight() {
        acknowledge(1, 0, 10, 11);
        acknowledge(2, 0, 50, 51);
        acknowledge(1, 0, 20, 61);
        assertEquals(List.of(), ledger.problems(ledger.ids(), ledger.ids()));
    }
}
