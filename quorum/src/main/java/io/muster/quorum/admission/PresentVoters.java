package io.muster.quorum.admission;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Who votes now, as the bootstrap servers say. A voter that was away, or is being added, may hear from a leader or candidate that its own log
 * does not name yet. The certificate of that sender proves only that it is a node. A voter that a change in progress adds counts too,
 * because it may be the only one that can win the election that completes the change. Thread-safe.
 */
public final class PresentVoters {
    /** A stranger must not make this voter flood the others with questions. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private final Supplier<List<PeerLog>> question;
    private final LongSupplier ownSince;
    private final LongSupplier nanoClock;
    private final Semaphore asking = new Semaphore(1);
    private volatile long askedNs;

    /** Index of the newest committed configuration in any reply. */
    private long committedSince = -1;

    /** For each Raft id, the index of the newest configuration that names it; never below {@link #committedSince}. */
    private final Map<String, Long> namedAt = new HashMap<>();

    /**
     * @param question asks the bootstrap servers, and returns the replies from this quorum
     * @param ownSince index of the entry that names the voters in this voter's own log
     */
    PresentVoters(Supplier<List<PeerLog>> question, LongSupplier ownSince, LongSupplier nanoClock) {
        this.question = question;
        this.ownSince = ownSince;
        this.nanoClock = nanoClock;
        this.askedNs = nanoClock.getAsLong() - PAUSE_NS;
    }

    /** Keeps the voters of a reply, unless newer ones are known. */
    synchronized void note(PeerLog reply) {
        reply.log()
                .voters()
                .forEach(seat -> namedAt.merge(seat.raftId(), reply.log().votersSince(), Math::max));
        reply.log()
                .newest()
                .raftIds()
                .forEach(id -> namedAt.merge(id, reply.log().newest().since(), Math::max));
        if (!reply.log().voters().isEmpty()) {
            committedSince = Math.max(committedSince, reply.log().votersSince());
        }
        namedAt.values().removeIf(index -> index < committedSince);
    }

    /** Blocks one caller at a time, for a second or two at most; the others get what is known. */
    public boolean include(String raftId) {
        if (!isNamed(raftId) && nanoClock.getAsLong() - askedNs >= PAUSE_NS && asking.tryAcquire()) {
            try {
                question.get().forEach(this::note);
            } finally {
                askedNs = nanoClock.getAsLong();
                asking.release();
            }
        }
        return isNamed(raftId);
    }

    private boolean isNamed(String raftId) {
        long own = ownSince.getAsLong();
        synchronized (this) {
            return namedAt.getOrDefault(raftId, -1L) > own;
        }
    }
}
