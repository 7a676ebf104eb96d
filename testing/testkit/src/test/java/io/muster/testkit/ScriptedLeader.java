package io.muster.testkit;

import io.muster.agent.Follower;
import io.muster.agent.Ownership;
import io.muster.agent.ReplicationTracker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullUnmarked;

/** Replaces the tracker of one ownership, so that a test changes the ready set itself. */
@NullUnmarked
final class ScriptedLeader implements ReplicationTracker {
    final Ownership ownership;
    final Map<Integer, Follower> followers = new HashMap<>();
    /** For planted bugs: replicas that are taken to have every write. */
    final Set<Integer> excused = new HashSet<>();
    /** For a planted bug. */
    boolean ignoresMinimum;

    long end;
    long acknowledged;
    private final Map<Integer, Long> positions = new HashMap<>();

    ScriptedLeader(Ownership ownership, long end) {
        this.ownership = ownership;
        this.end = end;
    }

    boolean isCaughtUp(int follower) {
        return positions.get(follower) == end;
    }

    @Override
    public void appended(long newEnd) {
        end = newEnd;
    }

    @Override
    public boolean replicated(Follower follower, long position) {
        followers.put(follower.nodeId(), follower);
        positions.put(follower.nodeId(), position);
        return true;
    }

    @Override
    public long highWatermark() {
        Set<Integer> haveIt = new HashSet<>(excused);
        haveIt.add(ownership.nodeId());
        positions.keySet().stream().filter(this::isCaughtUp).forEach(haveIt::add);
        if (ownership.readySet().mayAcknowledge(haveIt)
                || (ignoresMinimum && haveIt.containsAll(ownership.readySet().required()))) {
            acknowledged = end;
        }
        return acknowledged;
    }

    @Override
    public CompletionStage<Void> committed(long position) {
        throw new UnsupportedOperationException("the simulated log polls the high watermark");
    }
}
