package cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** What the sinks of all nodes have printed. Thread-safe. */
final class Changes {
    private final ObjectMapper json = new ObjectMapper();
    private final Map<String, BitSet> ids = new HashMap<>();
    private final Map<String, Integer> lastNodes = new HashMap<>();
    private int repeated;
    private int fromSnapshots;

    synchronized void add(int node, String line) throws IOException {
        JsonNode change = json.readTree(line);
        String table = change.at("/source/table").asText();
        int id = change.at("/after/id").asInt();
        repeated += of(table).get(id) ? 1 : 0;
        fromSnapshots += change.get("op").asText().equals("r") ? 1 : 0;
        of(table).set(id);
        lastNodes.put(table, node);
    }

    private BitSet of(String table) {
        return ids.computeIfAbsent(table, unused -> new BitSet());
    }

    /** The first missing id of each table that lacks one, up to its size. */
    synchronized Map<String, Integer> missing(Map<String, Integer> sizes) {
        Map<String, Integer> missing = new TreeMap<>();
        sizes.forEach((table, size) -> {
            if (of(table).nextClearBit(1) <= size) {
                missing.put(table, of(table).nextClearBit(1));
            }
        });
        return missing;
    }

    synchronized boolean hasReached(String table, int id) {
        return of(table).length() > id;
    }

    /** The node that delivered the table's latest change. */
    synchronized int lastNode(String table) {
        return lastNodes.get(table);
    }

    synchronized int repeated() {
        return repeated;
    }

    synchronized int fromSnapshots() {
        return fromSnapshots;
    }
}
