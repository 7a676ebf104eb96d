package io.muster.bench.peers;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** When one process worked on which partitions, from its own reports. It does not work while it is paused. Thread-safe. */
final class WorkLog {
    private static final long NEVER = Long.MAX_VALUE;

    record Span(int partition, long fromNs, long toNs) {}

    private record Pause(long fromNs, long toNs) {
        Stream<Span> cutFrom(Span span) {
            return Stream.of(
                            new Span(span.partition(), span.fromNs(), Math.min(span.toNs(), fromNs)),
                            new Span(span.partition(), Math.max(span.fromNs(), toNs), span.toNs()))
                    .filter(part -> part.fromNs() < part.toNs());
        }
    }

    private final Map<Integer, Long> workingSinceNs = new HashMap<>();
    private final List<Span> finished = new ArrayList<>();
    private final List<Pause> pauses = new ArrayList<>();
    private long changedNs = Long.MIN_VALUE;
    private long endedNs = NEVER;

    /** These partitions worked in the round at {@code nowNs}. The others worked until the previous round at most. */
    synchronized void round(long previousNs, long nowNs, BitSet worked) {
        workingSinceNs.forEach((partition, sinceNs) -> {
            if (!worked.get(partition)) {
                finished.add(new Span(partition, sinceNs, previousNs));
            }
        });
        workingSinceNs.keySet().removeIf(partition -> !worked.get(partition));
        worked.stream().forEach(partition -> workingSinceNs.putIfAbsent(partition, nowNs));
        changedNs = nowNs;
    }

    synchronized void paused(long fromNs, long toNs) {
        pauses.add(new Pause(fromNs, toNs));
    }

    /** The first call counts. */
    synchronized void ended(long nowNs) {
        endedNs = Math.min(endedNs, nowNs);
    }

    synchronized boolean hasEnded() {
        return endedNs != NEVER;
    }

    /** The time of the last report. */
    synchronized long changedNs() {
        return changedNs;
    }

    /** The partitions of the last report. */
    synchronized BitSet working() {
        BitSet working = new BitSet();
        workingSinceNs.keySet().forEach(working::set);
        return working;
    }

    synchronized List<Span> spans() {
        Stream<Span> open =
                workingSinceNs.entrySet().stream().map(since -> new Span(since.getKey(), since.getValue(), NEVER));
        Stream<Span> spans = Stream.concat(finished.stream(), open).flatMap(new Pause(endedNs, NEVER)::cutFrom);
        for (Pause pause : pauses) {
            spans = spans.flatMap(pause::cutFrom);
        }
        return spans.toList();
    }
}
