package io.muster.quorum.leadership;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The voters whose processes have announced their exit. Thread-safe. */
public final class ExitNotices {
    /** An exiting voter repeats its notice every five seconds. The expiry covers a restart of which this voter is not told. */
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(15);

    private final Map<String, Notice> byRaftId = new HashMap<>();

    private String own = "";

    private record Notice(String run, long atNs) {}

    /**
     * Takes a message from a voter. One from a new process cancels the notice of the previous process.
     *
     * @param run the id of the sender's process
     */
    public synchronized void heard(String raftId, String run, boolean isExiting, long nowNs) {
        byRaftId.values().removeIf(notice -> nowNs - notice.atNs() >= VALID_NS);
        if (isExiting) {
            byRaftId.put(raftId, new Notice(run, nowNs));
        } else {
            byRaftId.computeIfPresent(raftId, (id, notice) -> notice.run().equals(run) ? notice : null);
        }
    }

    /** Notes that the voter in this process is exiting. */
    public synchronized void ownProcessExits(String raftId) {
        own = raftId;
    }

    /** True if the newest known process of this voter has announced its exit. */
    public synchronized boolean isExiting(String raftId, long nowNs) {
        Notice notice = byRaftId.get(raftId);
        return raftId.equals(own) || (notice != null && nowNs - notice.atNs() < VALID_NS);
    }
}
