package io.muster.quorum.leadership;

import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;

/**
 * Finds the followers that answer this leader, but take none of the committed entries that they lack. Their applied offset may not show
 * that: a follower with another history can even be ahead. One thread samples, and any may ask.
 */
public final class StuckFollowers {
    private static final long STUCK_NS = TimeUnit.MILLISECONDS.toNanos(VoterStatus.SILENT_MS);

    /** A follower that is silent for longer is reported as that. */
    private static final long ANSWERS_MS = VoterStatus.SILENT_MS / 2;

    private record Lag(long term, long matchIndex, long sinceNs) {}

    private final RaftServer.Division division;
    private Map<Integer, Lag> behind = Map.of();
    private volatile List<Integer> stuck = List.of();

    public StuckFollowers(RaftServer.Division division) {
        this.division = division;
    }

    /** Call it about once a second. */
    public void sample() {
        long nowNs = System.nanoTime();
        long term = division.getInfo().getCurrentTerm();
        long committed = division.getRaftLog().getLastCommittedIndex();
        Map<Integer, Lag> now = new HashMap<>();
        for (Follower follower : Follower.allOf(division.getInfo())) {
            if (follower.matchIndex() < committed && follower.silentMs() >= 0 && follower.silentMs() < ANSWERS_MS) {
                Lag last = behind.get(follower.nodeId());
                boolean isUnchanged = last != null && last.term() == term && last.matchIndex() == follower.matchIndex();
                now.put(follower.nodeId(), isUnchanged ? last : new Lag(term, follower.matchIndex(), nowNs));
            }
        }
        behind = now;
        stuck = now.entrySet().stream()
                .filter(entry -> nowNs - entry.getValue().sinceNs() >= STUCK_NS)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Their node ids, in order. */
    public List<Integer> nodeIds() {
        return stuck;
    }
}
