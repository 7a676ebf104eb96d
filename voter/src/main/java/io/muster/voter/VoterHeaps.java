package io.muster.voter;

import io.muster.controller.decide.MetadataQuota;
import io.muster.rpc.v1.VoterHeap;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The heap sizes of the voters, which set the metadata quota. Voters pass them on to each other and store them, so a voter that is down
 * still counts, also after a failover or a restart. Thread-safe; only {@link #save} blocks.
 */
final class VoterHeaps {

    private final int self;
    private final Map<Integer, VoterHeap> heaps = new ConcurrentSkipListMap<>();
    private final TripleFile file;

    VoterHeaps(int self, long heapBytes, long startNumber, Path file) {
        this.self = self;
        this.file = new TripleFile(file);
        this.file.read(
                line -> heaps.put(line.node(), heap(line.first(), line.second())),
                "the other voters will report their heaps again");
        heaps.put(self, heap(heapBytes, startNumber));
    }

    private static VoterHeap heap(long bytes, long startNumber) {
        return VoterHeap.newBuilder()
                .setMaxBytes(bytes)
                .setStartNumber(startNumber)
                .build();
    }

    Map<Integer, VoterHeap> all() {
        return Map.copyOf(heaps);
    }

    /** A voter's report about itself always counts; its report about another voter only if that is from a later start. */
    void learn(int reporter, Map<Integer, VoterHeap> reported) {
        reported.forEach((id, heap) -> {
            if (id != self && heap.getMaxBytes() > 0) {
                heaps.merge(
                        id,
                        heap,
                        (old, next) -> id == reporter || next.getStartNumber() > old.getStartNumber() ? next : old);
            }
        });
    }

    /** A voter that has never reported its heap, because its version is older, does not count. */
    MetadataQuota quota(Collection<Integer> voters) {
        return heaps.entrySet().stream()
                .filter(entry -> entry.getKey() == self || voters.contains(entry.getKey()))
                .map(entry -> MetadataQuota.ofHeap(entry.getValue().getMaxBytes(), entry.getKey()))
                .min(Comparator.comparingLong(MetadataQuota::bytes))
                .orElseThrow();
    }

    /** Writes the file if it is out of date. */
    void save() {
        file.save(heaps.entrySet().stream()
                .filter(entry -> entry.getKey() != self)
                .map(entry -> new TripleFile.Line(
                        entry.getKey(),
                        entry.getValue().getMaxBytes(),
                        entry.getValue().getStartNumber())));
    }
}
