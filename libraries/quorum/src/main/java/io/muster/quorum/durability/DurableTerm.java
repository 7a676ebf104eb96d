package io.muster.quorum.durability;

import io.muster.error.MusterException;
import io.muster.metadata.storage.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes a voter's term and vote durable before other voters learn of them, and records them in its mark.
 *
 * <p>Ratis 3.3.0 writes term and vote to a temporary file, fsyncs it and renames it, but never fsyncs the directory:
 * after a power cut, the old term and vote may be back. Then the voter may vote a second time in the same term (we have
 * seen two leaders in one term), or follow the leader of an older term again and truncate entries that it acknowledged
 * to the newer one. Raft requires a durable term before any reply. So the directory is fsynced before every vote, and
 * before every reply in a term above the last durable one. That is one more fsync for each term and vote.
 *
 * <p>The reply to the first append of a new leader still carries the previous term, so the leader's term is the one to
 * make durable. Thread-safe.
 */
final class DurableTerm {
    private final Path current;
    private final CommittedMark mark;
    private final AtomicLong heard = new AtomicLong(-1);
    private volatile long synced = -1;

    /** @param current the directory of Ratis's term and vote */
    DurableTerm(Path current, CommittedMark mark) {
        this.current = current;
        this.mark = mark;
    }

    /** A leader of this term sent a message: every later reply may be in this term. */
    void heard(long leaderTerm) {
        heard.accumulateAndGet(leaderTerm, Math::max);
    }

    /** Called before a reply in {@code term}, or in the term of a leader that was heard. */
    void beforeReply(long term) {
        if (Math.max(term, heard.get()) > synced) {
            sync();
        }
    }

    /** Called before a vote is sent. */
    synchronized void sync() {
        try {
            long term = -1;
            boolean voted = false;
            RaftMeta meta = RaftMeta.read(current).orElse(null);
            if (meta != null) {
                term = meta.term();
                voted = !meta.votedFor().isEmpty();
            }
            DurableFiles.syncDirectory(current);
            mark.synced(term, voted);
            synced = Math.max(synced, term);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot fsync the Raft term and vote in " + current, e);
        } catch (MusterException e) {
            throw new UncheckedIOException(
                    "cannot fsync the Raft term and vote in " + current, new IOException(e.getMessage(), e));
        }
    }
}
