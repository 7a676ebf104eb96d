package io.muster.quorum.admission;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Who votes now, as the bootstrap servers say. A voter that was away, or is being added, may hear from a leader or candidate that its own log
 * does not name yet. The certificate of that sender proves only that it is a node. Thread-safe.
 */
public final class PresentVoters {
    /** A stranger must not make this voter flood the others with questions. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private final Supplier<Optional<PeerLog>> question;
    private final LongSupplier ownSince;
    private final LongSupplier nanoClock;
    private final Semaphore asking = new Semaphore(1);
    private volatile @Nullable PeerLog newest;
    private volatile long askedNs;

    /**
     * @param question asks the bootstrap servers, and returns the reply with the newest voters
     * @param ownSince index of the entry that names the voters in this voter's own log
     */
    PresentVoters(Supplier<Optional<PeerLog>> question, LongSupplier ownSince, LongSupplier nanoClock) {
        this.question = question;
        this.ownSince = ownSince;
        this.nanoClock = nanoClock;
        this.askedNs = nanoClock.getAsLong() - PAUSE_NS;
    }

    /** Keeps a reply, unless a newer one is known. */
    synchronized void note(PeerLog reply) {
        if (newest == null || reply.votersSince() > newest.votersSince()) {
            newest = reply;
        }
    }

    /** Blocks one caller at a time, for a second or two at most; the others get what is known. */
    public boolean include(String raftId) {
        if (!isNamed(raftId) && nanoClock.getAsLong() - askedNs >= PAUSE_NS && asking.tryAcquire()) {
            try {
                question.get().ifPresent(this::note);
            } finally {
                askedNs = nanoClock.getAsLong();
                asking.release();
            }
        }
        return isNamed(raftId);
    }

    private boolean isNamed(String raftId) {
        PeerLog known = newest;
        return known != null && known.names(raftId) && known.votersSince() > ownSince.getAsLong();
    }
}
