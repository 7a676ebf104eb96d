package io.muster.controller.lease;

import io.muster.rpc.v1.PromiseReport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the voters that keep reporting but apply nothing, as with a stalled disk. Thread-safe. */
public final class VoterProgress {
    private record Stall(int voter, long offset, long firstNs, long lastNs) {}

    /** By Raft id. */
    private final Map<String, Stall> behind = new ConcurrentHashMap<>();

    /** @param committedOffset the controller's applied offset before it asked for this report */
    public void add(ReceivedReport received, long committedOffset) {
        PromiseReport report = received.report();
        if (report.getRaftId().isEmpty() || report.getAppliedOffset() >= committedOffset) {
            behind.remove(report.getRaftId());
            return;
        }
        behind.merge(
                report.getRaftId(),
                new Stall(report.getVoterId(), report.getAppliedOffset(), received.atNs(), received.atNs()),
                (old, now) -> old.offset() == now.offset()
                        ? new Stall(now.voter(), now.offset(), old.firstNs(), now.lastNs())
                        : now);
    }

    /** The node ids of the voters that have been behind without progress for {@code timeoutNs}, and have reported within that time. */
    public List<Integer> stalled(long timeoutNs, long nowNs) {
        return behind.values().stream()
                .filter(stall -> stall.lastNs() - stall.firstNs() >= timeoutNs && nowNs - stall.lastNs() < timeoutNs)
                .map(Stall::voter)
                .sorted()
                .toList();
    }
}
