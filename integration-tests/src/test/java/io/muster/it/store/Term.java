package io.muster.it.store;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The latest leadership that has begun for a partition.
 *
 * @param epoch its leader epoch
 * @param leader the broker
 * @param joinedNanos the followers that have copied in this term and were not yet seen in the ready set, and when they copied
 */
record Term(long epoch, int leader, Map<Integer, Long> joinedNanos) {
    static final Term NONE = new Term(-1, -1, Map.of());

    Term withJoined(Map<Integer, Long> followers) {
        return new Term(epoch, leader, followers);
    }

    String format() {
        return epoch + " " + leader
                + joinedNanos.entrySet().stream()
                        .map(joined -> " " + joined.getKey() + " " + joined.getValue())
                        .collect(Collectors.joining());
    }

    static Term parse(String text) {
        String[] words = text.split(" ", -1);
        Map<Integer, Long> joined = new HashMap<>();
        for (int i = 2; i < words.length; i += 2) {
            joined.put(Integer.parseInt(words[i]), Long.parseLong(words[i + 1]));
        }
        return new Term(Long.parseLong(words[0]), Integer.parseInt(words[1]), joined);
    }
}
