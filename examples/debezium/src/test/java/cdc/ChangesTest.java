package cdc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChangesTest {
    @Test
    void findsALostRowARepeatedOneAndASnapshot() throws IOException {
        Changes changes = new Changes();
        changes.add(1, line("r", 1));
        changes.add(1, line("c", 3));
        changes.add(2, line("c", 3));

        assertEquals(Map.of("orders", 2, "payments", 1), changes.missing(Map.of("orders", 3, "payments", 1)));
        assertEquals(Map.of(), changes.missing(Map.of("orders", 1)));
        assertEquals(1, changes.repeated());
        assertEquals(1, changes.fromSnapshots());
    }

    private static String line(String operation, int id) {
        return "{\"after\":{\"id\":" + id + "},\"source\":{\"table\":\"orders\"},\"op\":\"" + operation + "\"}";
    }
}
