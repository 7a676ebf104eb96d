package io.muster.bench.peers;

import io.muster.bench.peers.WorkLog.Span;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * How the processes of a cluster served its partitions in one period.
 *
 * @param gapNs the longest time for which no process worked on a partition
 * @param overlapNs the longest time for which two did
 * @param withTwoOwners the number of partitions with an overlap
 */
record Coverage(long gapNs, long overlapNs, int withTwoOwners) {
    static Coverage of(List<WorkLog> logs, int partitions, long fromNs, long toNs) {
        List<Span> spans = logs.stream()
                .flatMap(log -> log.spans().stream())
                .map(span -> new Span(span.partition(), Math.max(span.fromNs(), fromNs), Math.min(span.toNs(), toNs)))
                .filter(span -> span.fromNs() < span.toNs())
                .sorted(Comparator.comparingLong(Span::fromNs))
                .toList();
        long[] coveredNs = new long[partitions];
        Arrays.fill(coveredNs, fromNs);
        long gapNs = 0;
        long overlapNs = 0;
        BitSet withTwoOwners = new BitSet();
        for (Span span : spans) {
            long untilNs = coveredNs[span.partition()];
            gapNs = Math.max(gapNs, span.fromNs() - untilNs);
            if (span.fromNs() < untilNs) {
                withTwoOwners.set(span.partition());
                overlapNs = Math.max(overlapNs, Math.min(untilNs, span.toNs()) - span.fromNs());
            }
            coveredNs[span.partition()] = Math.max(untilNs, span.toNs());
        }
        long openGapNs = toNs - Arrays.stream(coveredNs).min().orElse(toNs);
        return new Coverage(Math.max(gapNs, openGapNs), overlapNs, withTwoOwners.cardinality());
    }
}
