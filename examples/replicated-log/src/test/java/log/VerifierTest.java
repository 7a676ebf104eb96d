package log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Three messages were acknowledged. The planted logs have lost some of them. */
class VerifierTest {
    private static final List<Verifier.Acknowledged> ACKNOWLEDGED = List.of(
            new Verifier.Acknowledged(new Client.Stored(0, 0), "a"),
            new Verifier.Acknowledged(new Client.Stored(1, 0), "b"),
            new Verifier.Acknowledged(new Client.Stored(0, 2), "c"));

    @Test
    void aRetriedMessageMayBeStoredTwice() throws Exception {
        assertEquals(0, lost(List.of("a", "c", "c"), List.of("b")));
    }

    @Test
    void findsATruncatedLog() throws Exception {
        assertEquals(1, lost(List.of("a", "c"), List.of("b")));
        assertEquals(3, lost(List.of(), List.of()));
    }

    @Test
    void findsAnOverwrittenMessage() throws Exception {
        assertEquals(1, lost(List.of("a", "c", "c"), List.of("x")));
    }

    private static int lost(List<String> first, List<String> second) throws Exception {
        return Verifier.countLost(
                ACKNOWLEDGED,
                (partition, offset) -> (partition == 0 ? first : second)
                        .stream().skip(offset).limit(1).toList(),
                Duration.ZERO);
    }
}
