package io.muster.client.feed;

import java.util.List;
import java.util.function.Supplier;

/** The voters to follow, in turn. Different brokers begin with different voters. Not thread-safe. */
final class FeedSources {
    private final Supplier<List<String>> voters;
    private int next;
    private int takenInRound;
    private String preferred = "";

    /** @param voters the current ones; never empty */
    FeedSources(Supplier<List<String>> voters, int nodeId) {
        this.voters = voters;
        this.next = nodeId;
    }

    /** Makes this voter the next one. */
    void prefer(String endpoint) {
        preferred = endpoint;
    }

    /** The next voter to try. */
    String take() {
        List<String> all = voters.get();
        String endpoint = preferred.isEmpty() ? all.get(Math.floorMod(next++, all.size())) : preferred;
        preferred = "";
        takenInRound = (takenInRound + 1) % all.size();
        return endpoint;
    }

    /** True after the last voter of a round: all have been tried. */
    boolean isRoundOver() {
        return takenInRound == 0;
    }
}
