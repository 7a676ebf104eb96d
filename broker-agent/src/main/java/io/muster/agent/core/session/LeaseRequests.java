package io.muster.agent.core.session;

import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.DataStamp;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.AgentOutputs;
import io.muster.metadata.image.Generation;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.VoterSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks every voter to renew the lease, and finds the answers that form a majority (ADR 12, rules 5 to 7). The requests also carry the
 * {@link DataStamp}, and the answer to the {@linkplain QuorumEnd notice of an exiting voter}. Thread-safe.
 *
 * <p>Requests are sent outside the lock. Sending wakes an I/O thread, which often preempts the sender. If that thread then waited for the
 * lock, it would delay the renewals of all members of the JVM.
 */
public final class LeaseRequests {
    /** Limits the memory for requests that no majority answers. */
    private static final int MAX_PENDING = 256;

    /**
     * A request that a majority has granted.
     *
     * @param offset the highest offset that these voters had applied
     */
    public record Renewal(long sentAtNs, long lengthNs, long offset) {}

    /** @param answers by Raft id */
    private record Pending(long sentAtNs, Map<String, LeasePromise> answers) {}

    private final AgentOutputs outputs;
    private final DataStamp stamp;
    private final LeaseRequest.Builder request;
    private final NavigableMap<Long, Pending> pending = new TreeMap<>();
    private final QuorumEnd exits = new QuorumEnd();
    private long logId;
    private long lastSentNs = Nanos.NEVER;
    private @Nullable Renewal newest;
    private boolean isSending;
    /** How long the newest renewal took. */
    private long roundTripNs;
    /** When each voter last made a promise, by node id. */
    private final Map<Integer, Long> promisedNs = new HashMap<>();

    public LeaseRequests(AgentSettings settings, AgentOutputs outputs) {
        this.outputs = outputs;
        this.stamp = settings.data().stamp();
        this.request = LeaseRequest.newBuilder()
                .setBrokerId(settings.nodeId())
                .setIncarnation(settings.incarnation())
                .setHasReleased(false);
    }

    /** Starts over for another registration. Answers to earlier requests no longer count. */
    public void start(long brokerEpoch, long registeredLogId, long nowNs) {
        stamp.registered();
        LeaseRequest first;
        synchronized (this) {
            request.setBrokerEpoch(brokerEpoch);
            logId = registeredLogId;
            pending.clear();
            newest = null;
            isSending = true;
            first = nextRequest(nowNs);
        }
        outputs.requestLease(first);
    }

    public synchronized void stop() {
        isSending = false;
        pending.clear();
    }

    /** When the next request is due. The interval comes from the session, so it may be stale after the lease has changed. */
    public synchronized long nextNs(long intervalNs) {
        return isSending ? Math.max(regularNs(intervalNs), heldUntilNs(intervalNs)) : Nanos.NEVER;
    }

    private long regularNs(long intervalNs) {
        return lastSentNs + (newest == null ? intervalNs : Math.min(intervalNs, newest.lengthNs() / 2));
    }

    /**
     * A routine request waits behind one that no majority has granted yet, because it would only lengthen the same queue. The next lease
     * still follows without a gap if the round trip grows to the longest supported one, or if the unanswered request is lost at the last round trip.
     */
    private long heldUntilNs(long intervalNs) {
        if (newest == null || pending.isEmpty()) {
            return Long.MIN_VALUE;
        }
        return Math.min(
                lastSentNs + 2 * intervalNs - intervalNs / 4,
                newest.sentAtNs() + newest.lengthNs() - roundTripNs - intervalNs);
    }

    /** True if a request would be due, but waits behind the previous one. */
    public synchronized boolean isHeld(long intervalNs, long nowNs) {
        return isSending && nowNs >= regularNs(intervalNs) - intervalNs / 2 && nowNs < heldUntilNs(intervalNs);
    }

    public void sendIfDue(long intervalNs, long nowNs) {
        sendIf(() -> nowNs >= nextNs(intervalNs), nowNs);
    }

    /** Sends the next request if it is due within half an interval, unless it is held for longer than {@code earlyNs}. */
    public void sendEarly(long intervalNs, long earlyNs, long nowNs) {
        sendIf(
                () -> nowNs + intervalNs / 2 >= regularNs(intervalNs) && nowNs + earlyNs >= heldUntilNs(intervalNs),
                nowNs);
    }

    private void sendIf(BooleanSupplier isDue, long nowNs) {
        LeaseRequest due;
        synchronized (this) {
            if (!isSending || !isDue.getAsBoolean()) {
                return;
            }
            due = nextRequest(nowNs);
        }
        outputs.requestLease(due);
    }

    /** True if that voter has made a promise since then. */
    public synchronized boolean hasPromised(int voter, long sinceNs) {
        return promisedNs.getOrDefault(voter, Long.MIN_VALUE) >= sinceNs;
    }

    /** Sends a request now if the voters lack the data stamp: a broker that stops may not get to the next one. */
    public void sendNewStamp(long nowNs) {
        sendIf(() -> stamp.value().orElse(0) != request.getDataStamp(), nowNs);
    }

    /** Notes whether the voter is exiting. Returns true if that has changed {@link #quorumEnds}. */
    public synchronized boolean noteExit(LeasePromise answer, long nowNs) {
        boolean before = quorumEnds();
        if (answer.getLogId() == logId) {
            exits.answered(answer, nowNs);
        }
        return quorumEnds() != before;
    }

    /** See {@link QuorumEnd}. */
    public boolean quorumEnds() {
        return exits.quorumEnds();
    }

    /** Whether this broker has finished its last saves before the quorum ends. An exiting voter waits for that, so it is sent at once. */
    public void hasReleased(boolean hasReleased, long nowNs) {
        boolean isNew;
        synchronized (this) {
            isNew = hasReleased && !request.getHasReleased();
            request.setHasReleased(hasReleased);
        }
        sendIf(() -> isNew, nowNs);
    }

    private LeaseRequest nextRequest(long nowNs) {
        request.setSequence(request.getSequence() + 1)
                .setDataStamp(stamp.value().orElse(0))
                .clearLeaseAgeMs();
        if (newest != null && nowNs - newest.sentAtNs() < newest.lengthNs()) {
            request.setLeaseAgeMs((nowNs - newest.sentAtNs()) / 1_000_000);
        }
        if (pending.size() == MAX_PENDING) {
            pending.pollFirstEntry();
        }
        pending.put(request.getSequence(), new Pending(nowNs, new HashMap<>()));
        lastSentNs = nowNs;
        return request.build();
    }

    /**
     * Counts one voter's answer.
     *
     * @param generation the generation of the quorum that this broker follows
     * @param onRenewal called if the answer completes a majority, before {@link #start} can invalidate it
     */
    public synchronized void count(LeasePromise answer, long generation, long nowNs, Consumer<Renewal> onRenewal) {
        if (answer.getLeaseMs() > 0) {
            promisedNs.put(answer.getVoterId(), nowNs);
        }
        Pending asked = pending.get(answer.getSequence());
        if (asked == null
                || answer.getLeaseMs() <= 0
                || answer.getVoterSetsCount() == 0
                || answer.getLogId() != logId) {
            return;
        }
        asked.answers().put(answer.getRaftId(), answer);
        Collection<LeasePromise> group = largestGroup(asked.answers(), generation);
        if (group.isEmpty()) {
            return;
        }
        long leaseMs = Long.MAX_VALUE;
        long offset = 0;
        for (LeasePromise promise : group) {
            leaseMs = Math.min(leaseMs, promise.getLeaseMs());
            offset = Math.max(offset, promise.getAppliedOffset());
        }
        pending.headMap(answer.getSequence(), true).clear();
        newest = new Renewal(asked.sentAtNs(), Nanos.ofMillis(leaseMs), offset);
        roundTripNs = nowNs - asked.sentAtNs();
        onRenewal.accept(newest);
    }

    /** Drops answers until the rest include a majority of every voter set that any of them names. */
    private static Collection<LeasePromise> largestGroup(Map<String, LeasePromise> answers, long generation) {
        Map<String, LeasePromise> group = new HashMap<>(answers);
        group.values().removeIf(answer -> Generation.of(answer.getAppliedOffset()) != generation);
        boolean hasShrunk = true;
        while (hasShrunk) {
            hasShrunk = group.values().removeIf(answer -> !hasMajorities(answer, group.keySet()));
        }
        return group.values();
    }

    static boolean hasMajorities(LeasePromise answer, Set<String> group) {
        for (VoterSet voters : answer.getVoterSetsList()) {
            int present = 0;
            for (String raftId : voters.getRaftIdsList()) {
                present += group.contains(raftId) ? 1 : 0;
            }
            if (2 * present <= voters.getRaftIdsCount()) {
                return false;
            }
        }
        return true;
    }
}
