package io.muster.quorum.leadership;

import io.muster.task.PauseDetector;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Detects a leader's disk that is too slow to lead: an entry waits for it too long, although enough other voters for a
 * majority already have that entry on disk. This distinguishes one slow or hung disk from disks that are all slow, and
 * from a slow machine. Checked many times a second. Not thread-safe.
 */
public final class DiskWatch {
    private static final int MAX_MARKS = 1000;

    private final long patienceNs;
    private final PauseDetector pauses;
    /** Log indexes that are not on this disk yet, and when each was first seen. */
    private final Deque<Mark> waiting = new ArrayDeque<>();

    private record Mark(long index, long seenNs) {}

    /**
     * @param patienceNs how long an entry may wait for this disk while the others have stored it
     * @param lookGapNs if there was no check for this long, this process was paused and the disk is not to blame
     */
    public DiskWatch(long patienceNs, long lookGapNs) {
        this.patienceNs = patienceNs;
        this.pauses = new PauseDetector(lookGapNs);
    }

    /**
     * True if this disk is too far behind the others.
     *
     * @param flushedIndex last log index that is on this disk
     * @param lastIndex last log index
     * @param othersIndex last log index that enough other voters for a majority have on disk; -1 for none
     * @param nowNs monotonic time
     */
    public boolean isBehind(long flushedIndex, long lastIndex, long othersIndex, long nowNs) {
        if (pauses.tick(nowNs)) {
            waiting.clear();
        }
        while (!waiting.isEmpty() && waiting.getFirst().index() <= flushedIndex) {
            waiting.removeFirst();
        }
        if (lastIndex > flushedIndex
                && waiting.size() < MAX_MARKS
                && (waiting.isEmpty() || waiting.getLast().index() < lastIndex)) {
            waiting.addLast(new Mark(lastIndex, nowNs));
        }
        Mark oldest = waiting.peekFirst();
        return oldest != null && nowNs - oldest.seenNs() >= patienceNs && othersIndex >= oldest.index();
    }

    /** Resets the state when a new leadership begins. */
    public void forget() {
        waiting.clear();
    }
}
