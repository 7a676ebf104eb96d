package io.muster.client.feed;

import java.util.ArrayList;
import java.util.List;

/** The voters to follow, in turn. Different brokers begin with different voters. Not thread-safe. */
final class FeedSources {
    /** Voters that were not given but learned; the oldest is forgotten for a further one. */
    private static final int LEARNED_MAX = 16;

    private final List<String> order;
    private final int given;
    private int next;

    FeedSources(List<String> bootstrap, int nodeId) {
        List<String> rotated = new ArrayList<>();
        for (int i = 0; i < bootstrap.size(); i++) {
            rotated.add(bootstrap.get(Math.floorMod(nodeId + i, bootstrap.size())));
        }
        order = rotated;
        given = order.size();
    }

    /** Adds a voter that was not given. It is tried next. */
    void learn(String endpoint) {
        if (order.contains(endpoint)) {
            return;
        }
        if (order.size() - given == LEARNED_MAX) {
            order.remove(given);
        }
        order.add(endpoint);
        next = order.size() - 1;
    }

    /** Makes this voter the next one. */
    void prefer(String endpoint) {
        learn(endpoint);
        next = order.indexOf(endpoint);
    }

    /** The next voter to try. */
    String take() {
        String endpoint = order.get(next);
        next = (next + 1) % order.size();
        return endpoint;
    }

    /** True after the last voter in the list: all have been tried. */
    boolean isRoundOver() {
        return next == 0;
    }
}
