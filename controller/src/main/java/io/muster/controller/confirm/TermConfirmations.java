package io.muster.controller.confirm;

import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.VoterView;
import io.muster.rpc.v1.PromiseReport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Bounds the staleness of the controller's image without an append, like the read-only queries of the Raft dissertation (section 6.4). If a
 * majority answers a request in this controller's term, no successor was elected before that request was sent. Thread-safe.
 */
public final class TermConfirmations {
    private record Confirmation(long logId, long generation, long term, long askedNs) {}

    /** By Raft id. */
    private final Map<String, Confirmation> latest = new ConcurrentHashMap<>();

    /** @param askedNs a time before the request for this report was sent */
    public void add(PromiseReport report, long askedNs) {
        latest.merge(
                report.getRaftId(),
                new Confirmation(
                        report.getLogId(), Generation.of(report.getAppliedOffset()), report.getTerm(), askedNs),
                (old, next) -> next.askedNs - old.askedNs >= 0 ? next : old);
    }

    /**
     * The time since a majority of each voter set was in the term; {@link Long#MAX_VALUE} if unknown.
     *
     * @param term a term in which this voter led at {@code nowNs} or later
     */
    public long ageNs(VoterView view, long term, long nowNs) {
        long ageNs = 0;
        for (List<String> voters : view.voterSets()) {
            long[] ages = voters.stream()
                    .mapToLong(id -> id.equals(view.raftId()) ? 0 : ageNs(id, view.image(), term, nowNs))
                    .sorted()
                    .toArray();
            ageNs = Math.max(ageNs, ages[ages.length / 2]);
        }
        return ageNs;
    }

    private long ageNs(String voter, MetadataImage image, long term, long nowNs) {
        Confirmation last = latest.get(voter);
        return last != null
                        && last.term == term
                        && last.logId == image.logId()
                        && last.generation == Generation.of(image.nextOffset())
                ? nowNs - last.askedNs
                : Long.MAX_VALUE;
    }
}
