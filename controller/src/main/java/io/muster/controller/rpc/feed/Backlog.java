package io.muster.controller.rpc.feed;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Bytes handed to watchers that have not taken them yet. What one may have is small; this bounds what all have together. On
 * the feed's thread only.
 */
final class Backlog {
    private final long maxBytes;
    /** The one that has taken nothing for longest comes first. */
    private final Map<Watcher, Integer> waiting = new LinkedHashMap<>();

    private long bytes;

    Backlog(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** {@code watcher} was given so much and has not taken all of it. */
    void grows(Watcher watcher, int more) {
        waiting.merge(watcher, more, Integer::sum);
        bytes += more;
    }

    /** {@code watcher} has taken what it was given, or is gone. */
    void taken(Watcher watcher) {
        Integer had = waiting.remove(watcher);
        bytes -= had == null ? 0 : had;
    }

    /** The watcher that has to go, if they have too much together. */
    Optional<Watcher> tooMuch() {
        return bytes <= maxBytes ? Optional.empty() : waiting.keySet().stream().findFirst();
    }
}
